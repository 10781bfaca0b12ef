#include "backends/ipvs/state.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/farm.h"
#include "backends/ipvs/announce/state.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/director/ramp.h"
#include "backends/ipvs/director_state.h"
#include "backends/ipvs/filter/state.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/group_sum.h"
#include "backends/ipvs/model/policy.h"

#define FEW 16 /* services up to which they are asked for one by one */

/* One reading of a director's table, and where it goes. */
struct reading {
    const struct state_request *request;
    struct ipvs_engine *engine;
    bool known;                     /* Whether the kernel could be read. */
    struct ipvs_reading *shared;    /* All that it has, or NULL. */
    struct ipvs_table table;        /* What of it was asked for, if there is nothing to share. */
    struct ipvs_index own;          /* Of table. */
    const struct ipvs_index *index; /* Of either. */
    uint64_t begun;                 /* When, by uv_hrtime(). */
    bool group;                     /* What is filled in is the sum over a group. */
    struct agent *agent;
};

struct statistics_leaf {
    const char *path;
    size_t offset; /* in struct ipvs_statistics */
};

/* From the last one of the model to the first: libyang finds their place faster so. */
static const struct statistics_leaf statistics_leaves[] = {
    {"statistics/out-byte-rate", offsetof(struct ipvs_statistics, out_byte_rate)},
    {"statistics/in-byte-rate", offsetof(struct ipvs_statistics, in_byte_rate)},
    {"statistics/out-packet-rate", offsetof(struct ipvs_statistics, out_packet_rate)},
    {"statistics/in-packet-rate", offsetof(struct ipvs_statistics, in_packet_rate)},
    {"statistics/connection-rate", offsetof(struct ipvs_statistics, connection_rate)},
    {"statistics/out-bytes", offsetof(struct ipvs_statistics, out_bytes)},
    {"statistics/in-bytes", offsetof(struct ipvs_statistics, in_bytes)},
    {"statistics/out-packets", offsetof(struct ipvs_statistics, out_packets)},
    {"statistics/in-packets", offsetof(struct ipvs_statistics, in_packets)},
    {"statistics/connections", offsetof(struct ipvs_statistics, connections)},
};

/* @param destination NULL: they are the service's own. */
static void add_statistics(const struct reading *reading, struct lyd_node *node,
                           const struct ipvs_service_id *service,
                           const struct ipvs_destination_id *destination,
                           const struct ipvs_statistics *statistics)
{
    const struct ipvs_seen seen = {statistics, reading->begun, reading->group};
    int64_t since = ipvs_start_times_get(reading->engine->since, service, destination, &seen);
    for (size_t i = 0; i < COUNT(statistics_leaves); i++) {
        const struct statistics_leaf *leaf = &statistics_leaves[i];
        uint64_t value;
        memcpy(&value, (const char *)statistics + leaf->offset, sizeof value);
        state_add_number(node, leaf->path, value);
    }
    state_add_time(node, "statistics/discontinuity-time", since);
}

static void add_destination(const struct reading *reading, struct lyd_node *real,
                            const struct ipvs_service *service,
                            const struct ipvs_destination *destination)
{
    state_add_number(
        real, "effective-weight",
        ipvs_ramp_unscale(reading->engine->directors->ramps, real, destination->weight));
    state_add(real, "effective-forwarding-method", ipvs_method_name(destination->method));
    state_add_number(real, "statistics/active-connections", destination->active);
    state_add_number(real, "statistics/inactive-connections", destination->inactive);
    state_add_number(real, "statistics/persistent-connections", destination->persistent);
    add_statistics(reading, real, &service->id, &destination->id, &destination->statistics);
}

/* A virtual server's farm, which is read only if the kernel's table leaves a question. */
struct lacking {
    struct farm farm;
    size_t next; /* The nodes that get state have the farm's order, but may be fewer. */
};

/* Return the place that who_serves() gives a real or sorry server of the state's copy. */
static enum farm_place find_place(const struct reading *reading, const struct entry *entry,
                                  const struct lyd_node *node, struct lacking *lacking)
{
    const struct lyd_node *own = edit_twin(node, entry->node);
    if (!lacking->farm.count) {
        farm_read(reading->agent, entry->node, leaf_value(entry->node, "name"), &lacking->farm);
        who_serves(&lacking->farm);
    }
    for (size_t tried = 0; tried < lacking->farm.count; tried++) {
        const struct farm_server *server =
            &lacking->farm.servers[lacking->next++ % lacking->farm.count];
        if (server->node == own)
            return server->place;
    }
    return FARM_ACTIVE;
}

static void fill_real(const struct reading *reading, const struct entry *entry,
                      struct lyd_node *real, bool enabled, const struct ipvs_service *service,
                      struct lacking *lacking)
{
    struct ipvs_destination_id id;
    const struct ipvs_destination *destination = NULL;
    uint32_t number = entry_row_number(entry, real);

    if (service && ipvs_desired_destination_id(real, &service->id, &id))
        destination = ipvs_service_find(service, &id);
    const char *status = !enabled || !ipvs_desired_enabled(real) ? "disabled"
                         : !reading->known                       ? "unknown"
                         : destination ? (destination->weight ? "active" : "drained")
                         : find_place(reading, entry, real, lacking) < FARM_PAUSED ? "withdrawn"
                                                                                   : "absent";
    if (number)
        state_add_number(real, "number", number);
    state_add(real, "oper-status", status);
    if (enabled && destination && steering_takes_part(real) &&
        !reading->request->choices[entry->unit->rank].shallow)
        add_destination(reading, real, service, destination);
}

/* Whether a sorry server is in the place of the real servers, and not there with weight 0. */
static void fill_sorry(const struct reading *reading, const struct entry *entry,
                       struct lyd_node *sorry, const struct ipvs_service *service,
                       struct lacking *lacking)
{
    struct ipvs_destination_id id;
    const struct ipvs_destination *held = NULL;
    const uint32_t number = entry_row_number(entry, sorry);
    if (service && ipvs_desired_destination_id(sorry, &service->id, &id))
        held = ipvs_service_find(service, &id);
    if (number)
        state_add_number(sorry, "number", number);
    state_add_flag(sorry, "in-use",
                   held && held->weight &&
                       find_place(reading, entry, sorry, lacking) == FARM_ACTIVE);
    if (held && !reading->request->choices[entry->unit->rank].shallow)
        state_add_number(sorry, "active-connections", held->active);
}

/* Add the state of each member of a group. */
static void fill_members(const struct reading *reading, struct lyd_node *node)
{
    const struct lyd_node *member = ipvs_group_member(lyd_child(node));
    for (; member; member = ipvs_group_member(member->next)) {
        struct lyd_node *own = (struct lyd_node *)member;
        struct ipvs_group_sum sum;
        ipvs_group_sum_member(member, reading->index, &sum);
        state_add_number(own, "services", sum.present);
        if (sum.present)
            add_statistics(reading, own, &sum.service.id, NULL, &sum.service.statistics);
        ipvs_group_sum_clear(&sum);
    }
}

static void fill_service(const struct reading *reading, const struct entry *entry,
                         struct lyd_node *node, bool enabled, const struct ipvs_service *service);

static void fill_group(const struct reading *reading, const struct entry *entry,
                       struct lyd_node *node, bool enabled)
{
    struct ipvs_group_sum sum;
    struct reading whole = *reading;
    whole.group = true;
    ipvs_group_sum(entry->node, reading->index, &sum);
    bool complete = enabled && sum.present && sum.present == sum.wanted;
    fill_service(&whole, entry, node, enabled, complete ? &sum.service : NULL);
    if (enabled && reading->known)
        fill_members(reading, node);
    ipvs_group_sum_clear(&sum);
}

static void fill_virtual(const struct reading *reading, const struct entry *entry,
                         struct lyd_node *node)
{
    struct ipvs_service_id id;
    const struct ipvs_service *service = NULL;
    bool enabled = steering_serves(reading->agent, entry->node);

    if (ipvs_group_member(lyd_child(entry->node))) {
        fill_group(reading, entry, node, enabled);
        return;
    }
    if (enabled && reading->known && ipvs_desired_service_id(entry->node, &id))
        service = ipvs_index_find(reading->index, &id);
    fill_service(reading, entry, node, enabled, service);
}

static const char *placed_name(const struct reading *reading, const struct entry *entry,
                               bool enabled)
{
    static const char *const names[] = {"placed",  "present", "elsewhere", "elsewhere",
                                        "waiting", "failed",  "unknown"};
    if (!enabled)
        return "disabled";
    if (!ipvs_engine_is_up(reading->engine))
        return "unknown";
    return names[ipvs_placement_state(reading->engine->placement, entry->node)];
}

/* A service, or the sum of those of a group; NULL if it is not there, or not all of it. */
static void fill_service(const struct reading *reading, const struct entry *entry,
                         struct lyd_node *node, bool enabled, const struct ipvs_service *service)
{
    const char *status = !enabled                              ? "disabled"
                         : !reading->known                     ? "unknown"
                         : !service                            ? "absent"
                         : ipvs_service_takes_clients(service) ? "active"
                                                               : "no-real-server";
    if (entry->number)
        state_add_number(node, "number", entry->number);
    state_add(node, "oper-status", status);
    if (service)
        add_statistics(reading, node, &service->id, NULL, &service->statistics);
    if (child_node(entry->node, "bind-address"))
        state_add(node, "bind-address/oper-status", placed_name(reading, entry, enabled));
    ipvs_announce_server_state(reading->engine, node, status);
    struct lacking lacking = {0};
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (!child->schema)
            continue;
        if (strcmp(child->schema->name, "real-server") == 0)
            fill_real(reading, entry, child, enabled, service, &lacking);
        else if (strcmp(child->schema->name, "sorry-server") == 0)
            fill_sorry(reading, entry, child, service, &lacking);
    }
    farm_clear(&lacking.farm);
}

static bool is_virtual(const struct entry *entry)
{
    return entry->unit->list && strcmp(entry->unit->list->name, "virtual-server") == 0;
}

/* Whether an entry is a virtual server of the director that is read. */
static bool is_read(const struct reading *reading, const struct entry *entry)
{
    return is_virtual(entry) &&
           strcmp(ipvs_desired_director(entry->node), reading->engine->name) == 0;
}

/* The services that the entries name, if they are few; a group may name many. */
static bool name_few(const struct reading *reading, struct ipvs_service_id few[FEW], size_t *count)
{
    const struct state_request *request = reading->request;
    *count = 0;
    for (size_t i = 0; i < request->count && *count <= FEW; i++) {
        struct ipvs_ids ids;
        if (!is_read(reading, request->entries[i]) ||
            !steering_serves(reading->agent, request->entries[i]->node))
            continue;
        ipvs_ids_of(request->entries[i]->node, &ids, NULL);
        if (*count + ids.count <= FEW && ids.count)
            memcpy(few + *count, ids.list, ids.count * sizeof *few);
        *count += ids.count;
        ipvs_ids_clear(&ids);
    }
    return *count <= FEW;
}

static int read_few(struct reading *reading, const struct ipvs_service_id *ids, size_t count)
{
    struct ipvs_table *table = &reading->table;
    struct ipvs_lease lease;
    int error = ipvs_pool_take(reading->engine->pool, &lease);
    if (error)
        return error;
    error = ipvs_read_some(lease.sock, ids, count, table);
    for (size_t i = 0; i < table->count && !error; i++) {
        error = ipvs_read_destinations(lease.sock, &table->services[i]);
        ipvs_service_sort(&table->services[i]);
    }
    ipvs_pool_give(reading->engine->pool, &lease, error);
    if (!error)
        ipvs_index_make(table, &reading->own);
    return error;
}

/* Few services are looked for in what others have read lately, or asked for alone. */
static int read_kernel(struct reading *reading)
{
    struct ipvs_engine *engine = reading->engine;
    const struct ipvs_policy policy =
        ipvs_policy_of(engine->backend->schema, reading->request->running, engine->name);
    const uint64_t asked = reading->request->begun;
    struct ipvs_service_id ids[FEW];
    size_t count;
    int error = 0;
    bool few = name_few(reading, ids, &count);
    reading->begun = uv_hrtime();
    if (few)
        reading->shared = ipvs_cache_peek(engine->cache, asked, policy.statistics_age);
    else
        error = ipvs_cache_read(engine->cache, asked, policy.statistics_age, &reading->shared);
    if (few && !reading->shared)
        error = read_few(reading, ids, count);
    if (reading->shared) {
        reading->index = &reading->shared->index;
        reading->begun = reading->shared->time;
    }
    return error;
}

/* Add the state of one director's virtual servers. */
static void fill_director(const struct state_request *request, struct ipvs_engine *engine)
{
    struct reading reading = {
        .request = request, .engine = engine, .agent = engine->backend->agent};
    reading.index = &reading.own;

    /* While it is down it is not asked: that would load, or try to load, a module each time. */
    if (ipvs_engine_is_up(engine)) {
        int error = read_kernel(&reading);
        reading.known = error == 0;
        if (error)
            log_warning(AREA_IPVS,
                        "the state of the virtual servers of director %s cannot be read: %s",
                        engine->name, ipvs_explain_down(error));
    }
    for (size_t i = 0; i < request->count; i++)
        if (is_read(&reading, request->entries[i]))
            fill_virtual(&reading, request->entries[i], request->nodes[i]);
    ipvs_reading_unref(reading.shared);
    ipvs_index_clear(&reading.own);
    ipvs_table_clear(&reading.table);
}

static bool wants_any(const struct state_request *request, const struct ipvs_engine *engine)
{
    const struct reading reading = {.engine = (struct ipvs_engine *)engine};
    for (size_t i = 0; i < request->count; i++)
        if (is_read(&reading, request->entries[i]))
            return true;
    return false;
}

enum outcome ipvs_operational(struct backend *backend, const struct state_request *request,
                              struct error *err)
{
    size_t count;
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &count);
    enum outcome outcome = ipvs_directors_state(engines, count, request, err);
    for (size_t i = 0; i < count && outcome == DONE; i++)
        if (wants_any(request, engines[i]))
            fill_director(request, engines[i]);
    ipvs_directors_give(engines, count);
    if (outcome == DONE)
        ipvs_filter_state(backend, request);
    return outcome;
}
