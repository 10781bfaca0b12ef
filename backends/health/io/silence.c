#include "backends/health/io/silence.h"

#include <stdlib.h>
#include <sys/queue.h>

#define MS UINT64_C(1000000)

/*
 * Linux's rate limit lets a machine send one ICMP "port unreachable" error a second. The extra 200
 * ms allow for network delay.
 */
#define RATE (1200 * MS)

/*
 * If a machine sends an ICMP error for another port within this time after a datagram, its rate
 * limit may have suppressed the error for that datagram.
 */
#define WAY (250 * MS)

/*
 * The interval between retries of a machine's closed UDP ports. These retries use up only half of
 * the machine's ICMP rate limit, so that the lack of an error for its other ports is still
 * meaningful.
 */
#define TURN (2 * RATE)

#define BUCKETS 1024

/* A machine that has reported a closed port. */
struct machine {
    union socket_address address;
    uint64_t told; /* when the machine last reported a closed port */
    uint64_t free; /* The earliest time that is not yet reserved for retrying a closed port. */
    struct machine *next;
};

struct silences {
    struct machine *machines[BUCKETS];
    LIST_HEAD(, silence) asked; /* the recently probed ports, newest first */
};

struct silences *silences_new(void)
{
    return xcalloc(1, sizeof(struct silences));
}

void silences_free(struct silences *all)
{
    for (size_t i = 0; i < BUCKETS; i++)
        for (struct machine *next, *machine = all->machines[i]; machine; machine = next) {
            next = machine->next;
            free(machine);
        }
    free(all);
}

static struct machine **bucket_of(struct silences *all, const union socket_address *address)
{
    const struct ip_address ip = ip_of_socket(&address->any);
    uint32_t hash = 2166136261;
    for (size_t i = 0; i < ip.length / 8U; i++)
        hash = (hash ^ ip.octets[i]) * 16777619;
    return &all->machines[hash % BUCKETS];
}

/*
 * Look up a machine in the hash table. On the way, evict the other machines in its bucket that have
 * sent no ICMP error for a while.
 */
static struct machine *find(struct silences *all, const union socket_address *address, uint64_t now)
{
    struct machine **at = bucket_of(all, address), *found = NULL;
    while (*at) {
        struct machine *machine = *at;
        if (check_address_same(&machine->address, address)) {
            found = machine;
        } else if (now > machine->told + TURN && now > machine->free + TURN) {
            *at = machine->next;
            free(machine);
            continue;
        }
        at = &machine->next;
    }
    return found;
}

void silences_refused(struct silences *all, const union socket_address *address)
{
    uint64_t now = uv_hrtime();
    struct machine *machine = find(all, address, now);
    if (!machine) {
        struct machine **bucket = bucket_of(all, address);
        machine = xmalloc(sizeof(*machine));
        *machine = (struct machine){.address = *address, .next = *bucket};
        *bucket = machine;
    }
    machine->told = now;
    for (struct silence *one = LIST_FIRST(&all->asked); one && now < one->sent + WAY;
         one = LIST_NEXT(one, link))
        one->doubtful = one->doubtful || check_address_same(one->address, address);
}

bool silence_may_ask(struct silence *silence, uint64_t *wait)
{
    uint64_t now = uv_hrtime();
    struct machine *machine = silence->refused ? find(silence->all, silence->address, now) : NULL;
    if (!machine || (silence->turn && now >= silence->turn)) {
        silence->turn = 0;
        return true;
    }
    if (!silence->turn) {
        uint64_t first = machine->told + RATE;
        silence->turn = machine->free > first ? machine->free : first;
        machine->free = silence->turn + TURN;
    }
    if (silence->turn <= now) {
        silence->turn = 0;
        return true;
    }
    *wait = (silence->turn - now) / MS + 1;
    return false;
}

void silence_forget(struct silence *silence)
{
    if (silence->link.le_prev)
        LIST_REMOVE(silence, link);
    silence->link.le_prev = NULL;
}

void silence_sent(struct silence *silence)
{
    struct silences *all = silence->all;
    uint64_t now = uv_hrtime();
    const struct machine *machine = find(all, silence->address, now);
    silence_forget(silence);
    silence->sent = now;
    silence->since = silence->since ? silence->since : now;
    silence->doubtful = machine && now < machine->told + RATE;
    LIST_INSERT_HEAD(&all->asked, silence, link);
}

void silence_broken(struct silence *silence, bool refused)
{
    silence_forget(silence);
    silence->refused = refused;
    silence->since = 0;
}

bool silence_counts(const struct silence *silence, uint64_t *wait)
{
    uint64_t passed = (uv_hrtime() - silence->since) / MS;
    *wait = passed < SILENCE_LEAST_MS ? SILENCE_LEAST_MS - passed : 0;
    return !*wait && !silence->doubtful;
}
