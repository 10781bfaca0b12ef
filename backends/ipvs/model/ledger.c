#include "backends/ipvs/model/ledger.h"

#include <stdlib.h>
#include <string.h>

#include "base/alloc.h"

#define LEAST_ROOM 64 /* the smallest table size; all sizes are powers of two */

/* The record of one service or destination. A key of 0 marks a free slot. */
struct line {
    uint64_t key, settings;
    uint32_t last_weight; /* Of a destination with weight 0: its weight before, or 0 if unknown. */
};

/* The last weight of a destination that was added with the weight 0. */
#define NEVER_WEIGHTED UINT32_MAX

/* A hash table with linear probing, at most two thirds full. */
struct ipvs_ledger {
    struct line *lines; /* Owned. */
    size_t count, room;
};

/* -- Digests ---------------------------------------------------------------------------------- */

/* Mix `value` into a hash, with the finaliser of SplitMix64. */
static uint64_t mix(uint64_t digest, uint64_t value)
{
    digest = (digest ^ value) + UINT64_C(0x9e3779b97f4a7c15);
    digest = (digest ^ (digest >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    digest = (digest ^ (digest >> 27)) * UINT64_C(0x94d049bb133111eb);
    return digest ^ (digest >> 31);
}

static uint64_t mix_octets(uint64_t digest, const void *octets, size_t size)
{
    uint64_t word;
    for (const char *at = octets; size; at += sizeof word) {
        size_t part = size < sizeof word ? size : sizeof word;
        word = 0;
        memcpy(&word, at, part);
        digest = mix(digest, word);
        size -= part;
    }
    return digest;
}

static uint64_t mix_text(uint64_t digest, const char *text)
{
    return mix_octets(mix(digest, strlen(text)), text, strlen(text));
}

/* Hash the identity of a destination, or of the service itself if `destination` is NULL. */
static uint64_t key_of(const struct ipvs_service_id *service,
                       const struct ipvs_destination_id *destination)
{
    const struct ipvs_service_id id = ipvs_service_key(service);
    uint64_t key = mix((uint64_t)id.family << 48 | (uint64_t)id.protocol << 32 | id.port, id.mark);
    key = mix_octets(key, id.address, sizeof id.address);
    if (destination)
        key = mix_octets(mix(key, (uint64_t)destination->family << 16 | destination->port),
                         destination->address, sizeof destination->address);
    return key ? key : 1;
}

/* Hash the settings that ipvs_service_same() and ipvs_destination_same() compare. */
static uint64_t service_settings(const struct ipvs_service *service)
{
    uint64_t digest = mix_text(mix_text(0, service->scheduler), service->engine);
    digest = mix(digest, service->flags & IPVS_SERVICE_FLAGS);
    return mix(digest, (uint64_t)service->timeout << 32 | service->netmask);
}

static uint64_t destination_settings(const struct ipvs_destination *destination)
{
    uint64_t digest = mix(destination->method, destination->weight);
    digest =
        mix(digest, (uint64_t)destination->upper_threshold << 32 | destination->lower_threshold);
    if (destination->method != IP_VS_CONN_F_TUNNEL)
        return digest;
    return mix(digest, (uint64_t)destination->tunnel_type << 32 |
                           (uint64_t)destination->tunnel_port << 16 | destination->tunnel_flags);
}

/* -- The table -------------------------------------------------------------------------------- */

/* Return the slot that has a key, or the free slot where it belongs. The table must not be full. */
static struct line *line_of(const struct ipvs_ledger *ledger, uint64_t key)
{
    size_t at = key & (ledger->room - 1);
    while (ledger->lines[at].key && ledger->lines[at].key != key)
        at = (at + 1) & (ledger->room - 1);
    return &ledger->lines[at];
}

/* Return the recorded hash of the settings for a key, or NULL if there is no record. */
static const uint64_t *find(const struct ipvs_ledger *ledger, uint64_t key)
{
    const struct line *line = ledger->room ? line_of(ledger, key) : NULL;
    return line && line->key ? &line->settings : NULL;
}

static void make_room(struct ipvs_ledger *ledger)
{
    if (ledger->count * 3 < ledger->room * 2)
        return;
    struct ipvs_ledger larger = {.room = ledger->room ? ledger->room * 2 : LEAST_ROOM};
    larger.lines = xcalloc(larger.room, sizeof *larger.lines);
    for (size_t i = 0; i < ledger->room; i++)
        if (ledger->lines[i].key)
            *line_of(&larger, ledger->lines[i].key) = ledger->lines[i];
    larger.count = ledger->count;
    free(ledger->lines);
    *ledger = larger;
}

static struct line *put(struct ipvs_ledger *ledger, uint64_t key, uint64_t settings)
{
    make_room(ledger);
    struct line *line = line_of(ledger, key);
    ledger->count += !line->key;
    line->key = key;
    line->settings = settings;
    return line;
}

/* Remove a key, and shift back the entries that linear probing would otherwise not find. */
static void drop(struct ipvs_ledger *ledger, uint64_t key)
{
    if (!find(ledger, key))
        return;
    size_t mask = ledger->room - 1, hole = (size_t)(line_of(ledger, key) - ledger->lines);
    for (size_t at = (hole + 1) & mask; ledger->lines[at].key; at = (at + 1) & mask) {
        size_t home = ledger->lines[at].key & mask;
        if (((at - home) & mask) < ((at - hole) & mask))
            continue;
        ledger->lines[hole] = ledger->lines[at];
        hole = at;
    }
    ledger->lines[hole] = (struct line){0};
    ledger->count--;
}

/* Recording what the agent has left in the kernel. */

struct ipvs_ledger *ipvs_ledger_new(void)
{
    return xcalloc(1, sizeof(struct ipvs_ledger));
}

void ipvs_ledger_free(struct ipvs_ledger *ledger)
{
    if (ledger)
        free(ledger->lines);
    free(ledger);
}

void ipvs_ledger_clear(struct ipvs_ledger *ledger)
{
    free(ledger->lines);
    *ledger = (struct ipvs_ledger){0};
}

bool ipvs_ledger_is_empty(const struct ipvs_ledger *ledger)
{
    return !ledger->count;
}

void ipvs_ledger_know(struct ipvs_ledger *ledger, const struct ipvs_table *table)
{
    for (size_t i = 0; i < table->count; i++) {
        const struct ipvs_service *service = &table->services[i];
        put(ledger, key_of(&service->id, NULL), service_settings(service));
        for (size_t d = 0; d < service->count; d++)
            put(ledger, key_of(&service->id, &service->destinations[d].id),
                destination_settings(&service->destinations[d]));
    }
}

static uint64_t key_in(const struct ipvs_operation *operation)
{
    return key_of(operation->id,
                  ipvs_on_destination(operation) ? ipvs_destination_of(operation) : NULL);
}

/*
 * Hash the settings that the service or destination has after an operation. The operation must not
 * be a deletion.
 */
static uint64_t settings_after(const struct ipvs_operation *operation)
{
    return ipvs_on_destination(operation) ? destination_settings(operation->destination)
                                          : service_settings(operation->service);
}

void ipvs_ledger_note(struct ipvs_ledger *ledger, const struct ipvs_operation *operation)
{
    const struct ipvs_service *old = operation->old_service;
    uint64_t key = key_in(operation);
    if (operation->result != 0) {
        if (operation->verb == IPVS_ADD)
            drop(ledger, key);
        return;
    }
    if (operation->verb != IPVS_DELETE) {
        struct line *line = put(ledger, key, settings_after(operation));
        const struct ipvs_destination *was = operation->old_destination;
        if (!was || was->weight)
            line->last_weight = was ? was->weight : NEVER_WEIGHTED;
        return;
    }
    drop(ledger, key);
    for (size_t i = 0; !ipvs_on_destination(operation) && i < old->count; i++)
        drop(ledger, key_of(operation->id, &old->destinations[i].id));
}

bool ipvs_ledger_lacks_last_weight(struct ipvs_ledger *ledger,
                                   const struct ipvs_service_id *service,
                                   const struct ipvs_destination *destination, uint32_t weight)
{
    const uint64_t key = key_of(service, &destination->id), *left = find(ledger, key);
    if (!left || *left != destination_settings(destination))
        return false;
    struct line *line = line_of(ledger, key);
    if (!line->last_weight)
        line->last_weight = weight;
    return line->last_weight != weight;
}

bool ipvs_ledger_undoes(const struct ipvs_ledger *ledger, const struct ipvs_operation *operation)
{
    const uint64_t *left = find(ledger, key_in(operation));
    switch (operation->verb) {
    /*
     * Adding an object that is already recorded means that somebody else has deleted it. A deleted
     * service counts as one change, not once more for each of its destinations.
     */
    case IPVS_ADD:
        return left && (!ipvs_on_destination(operation) || operation->old_service);
    case IPVS_DELETE:
        return !left;
    case IPVS_EDIT:
        break;
    }
    return !left || *left != (ipvs_on_destination(operation)
                                  ? destination_settings(operation->old_destination)
                                  : service_settings(operation->old_service));
}

bool ipvs_ledger_only_undoes(const struct ipvs_ledger *ledger,
                             const struct ipvs_operation *operation)
{
    const uint64_t *left = find(ledger, key_in(operation));
    if (!ipvs_ledger_undoes(ledger, operation))
        return false;
    return operation->verb == IPVS_DELETE ? !left : left && *left == settings_after(operation);
}
