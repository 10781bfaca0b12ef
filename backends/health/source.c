#include "backends/health/source.h"

#include <stdio.h>
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "backends/health/engine.h"
#include "base/array.h"
#include "view/agent_phrases.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define INSTANCES "/noria-vrrp:vrrp/instance"

/*
 * The minimum interval between look-ups of a check's source address while the check gets replies.
 * Each look-up has to open a socket.
 */
#define NOTE_AGAIN (60 * HEALTH_SECOND)

/*
 * One item of a linked list. It caches, for one source address of health checks, the real servers
 * that have the same address as a virtual IP address. The cache lets thousands of failing checks
 * share one pass over the virtual servers.
 */
struct health_sources {
    struct health_sources *next;
    struct ip_address address;
    uint64_t revision;          /* Revision of the configuration that was read. */
    struct ip_address *holders; /* The real servers that have 'address' too. Owned. */
    size_t count, room;
};

static bool is_placed_by_vrrp(const struct schema *schema, const struct snapshot *running,
                              struct ip_address address)
{
    struct ip_address placed;
    EACH_ENTRY(schema, running, INSTANCES, instance)
        EACH_VRRP_ADDRESS(instance->node, entry)
            if (ip_parse(leaf_value(entry, "address"), &placed) && ip_equal(placed, address))
                return true;
    return false;
}

/*
 * Return whether a virtual server, or an entry of its YANG list "member", serves an address.
 * @param marked Whether a virtual server that is defined by a firewall mark, and so has no address,
 *     counts as a match.
 */
static bool serves(const struct lyd_node *server, struct ip_address address, bool marked)
{
    struct address_range range;
    CHILDREN(server, "member", member)
        if (serves(member, address, marked))
            return true;
    if (address_range_of_service(server, &range))
        return address_range_has(&range, address);
    return marked && leaf_value(server, "firewall-mark");
}

/* Add the dr and tun servers of one of a virtual server's lists to source->holders. */
static void add_holders(struct health_sources *source, const struct lyd_node *server,
                        const char *list)
{
    CHILDREN(server, list, real) {
        const struct lyd_node *chooser = leaf_value(real, "forwarding-method") ? real : server;
        if (!leaf_is(chooser, "forwarding-method", "dr") &&
            !leaf_is(chooser, "forwarding-method", "tun"))
            continue;
        array_grow(&source->holders, source->count, &source->room, sizeof(*source->holders));
        ip_parse(leaf_value(real, "address"), &source->holders[source->count++]);
    }
}

/* Build the cache item for one source address. */
static struct health_sources *read_source(const struct schema *schema,
                                          const struct snapshot *running, struct ip_address address)
{
    struct health_sources *source = xcalloc(1, sizeof(*source));
    source->address = address;
    source->revision = running->revision;
    const bool marked = is_placed_by_vrrp(schema, running, address);
    EACH_ENTRY(schema, running, SERVERS, entry)
        if (serves(entry->node, address, marked)) {
            add_holders(source, entry->node, "real-server");
            add_holders(source, entry->node, "sorry-server");
        }
    return source;
}

static const struct health_sources *find_source(struct health_engine *engine,
                                                struct ip_address address)
{
    struct snapshot *running = agent_running(engine->backend->agent);
    struct health_sources **at = &engine->sources;
    if (!running)
        return NULL;
    if (*at && (*at)->revision != running->revision) {
        health_sources_free(*at);
        *at = NULL;
    }
    while (*at && !ip_equal((*at)->address, address))
        at = &(*at)->next;
    if (!*at)
        *at = read_source(engine->backend->schema, running, address);
    snapshot_unref(running);
    return *at;
}

static bool is_held_by_server(struct health_engine *engine, const struct check_target *target,
                              struct ip_address address)
{
    const struct ip_address server = ip_of_socket(&check_destination(target)->any);
    const struct health_sources *source =
        ip_equal(server, address) ? NULL : find_source(engine, address);
    for (size_t i = 0; source && i < source->count; i++)
        if (ip_equal(source->holders[i], server))
            return true;
    return false;
}

/*
 * Return whether a run of a check got no reply. That includes a UDP check that passes on silence.
 * For commands, pings and checks that use a library, a timeout is the only sign.
 */
static bool is_unanswered(const struct check_job *job, const struct probe_result *result)
{
    const bool timed_out = result->latency >= job->timeout * HEALTH_MS / 10 * 9;
    if (result->ending == CHECK_PASSED)
        return timed_out && result->silence == PROBE_SILENT;
    return result->silence == PROBE_SILENT ||
           (timed_out && (job->checker->portless || job->checker->straight));
}

static void note_answer(const struct check_job *job, struct answered_source *answered)
{
    const uint64_t now = uv_hrtime();
    if (answered->noted_at && now - answered->noted_at < NOTE_AGAIN)
        return;
    answered->noted_at = now;
    if (!check_find_source(job->target, &answered->address))
        answered->address.any.sa_family = AF_UNSPEC;
}

/*
 * Return advice for the operator on how to make the check use another source address. With IPv4,
 * adding an address is not enough, because the first address in a subnet remains the source.
 */
static const char *advise(const struct check_target *target, const union socket_address *source)
{
    if (check_address_same(source, &target->source))
        return "change bind-address of the check";
    return source->any.sa_family == AF_INET6
               ? "give this node its own address in the subnet"
               : "make that a /32, then give this node its own address in the subnet";
}

void health_source_excuse(struct health_engine *engine, const struct check_job *job,
                          struct answered_source *answered, struct probe_result *result,
                          char error[CHECK_ERROR_SIZE])
{
    union socket_address source;
    char text[INET6_ADDRSTRLEN];
    if (result->ending == CHECK_UNABLE)
        return;
    if (!is_unanswered(job, result)) {
        if (result->ending == CHECK_PASSED || result->silence == PROBE_REFUSED)
            note_answer(job, answered);
        return;
    }
    answered->noted_at = 0;
    if (!check_find_source(job->target, &source) ||
        !is_held_by_server(engine, job->target, ip_of_socket(&source.any)))
        return;
    check_address_text(&source, text);
    if (!check_address_same(&source, &answered->address)) {
        result->ending = CHECK_UNABLE;
        const size_t length =
            (size_t)snprintf(error, CHECK_ERROR_SIZE,
                             "it " PHRASE_SHARED_SOURCE " which the real server has too: ", text);
        snprintf(error + length, CHECK_ERROR_SIZE - length, "%s", advise(job->target, &source));
        result->error = error;
    } else if (result->error) {
        snprintf(error, CHECK_ERROR_SIZE, "%.75s (it starts from the virtual address %s)",
                 result->error, text);
        result->error = error;
    }
}

void health_sources_free(struct health_sources *sources)
{
    for (struct health_sources *next; sources; sources = next) {
        next = sources->next;
        free(sources->holders);
        free(sources);
    }
}
