#include "agent/readiness/assess.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/published.h"
#include "agent/node/vrrp_addresses.h"
#include "agent/readiness/fault_names.h"
#include "agent/readiness/gateways.h"
#include "agent/readiness/judge.h"
#include "agent/readiness/report_format.h"
#include "base/ip_address.h"
#include "base/string_match.h"

#define SYNC_GROUPS "/noria-vrrp:vrrp/sync-group"
#define SERVERS_TOP "/noria-virtual-server:virtual-servers"
#define SERVERS SERVERS_TOP "/virtual-server"
#define DIRECTORS_TOP "/noria-director:directors"
#define DIRECTORS DIRECTORS_TOP "/director"

#define PATH_SIZE 256

/* The faulty virtual servers of a VRRP instance, as in struct service_faults. */
struct server_faults {
    json_int_t count, bits, binding;
    unsigned beside;
};

/*
 * The faults and operator overrides that keep an object from being ready for one kind of service.
 * All pointers are borrowed.
 */
struct obstacles {
    enum readiness readiness;
    enum readiness binding; /* the same without the advisory conditions */
    const struct condition *worst, *order;
    const struct condition *outage; /* a critical fault, which need not affect readiness */
    const struct condition *start;  /* a check that has not passed since the start */
    json_int_t failing, starting;   /* see "failing" and "starts" in report_format.h */
    const struct fault_names *names;
    unsigned faulty; /* how many objects are not ready */
    /*
     * For a VRRP instance: `down` has the faults that make the instance "not ready". `unready` has
     * those faults, and also the ones that make it "not ready yet".
     */
    struct server_faults down, unready;
    bool is_dead;    /* no client is served */
    bool is_mute;    /* some critical fault is worse than a sorry page */
    bool is_fragile; /* see condition_kind.fragile */
    bool has_server; /* at least one of the instance's virtual servers is not down */
};

/*
 * A list entry or top-level container of the configuration that has faults or other conditions that
 * affect readiness.
 */
struct object {
    struct hash_link link;
    struct obstacles by_kind[SERVICE_KINDS];
    char path[];
};

/*
 * A VRRP instance. Its obstacles to readiness include those of the virtual servers and volumes that
 * depend on it.
 */
struct instance {
    const struct lyd_node *node;
    const char *name;
    struct obstacles obstacles;
};

/* The working state while this node's readiness is being computed. */
struct assessment {
    const struct schema *schema;
    const struct snapshot *running;
    struct hash_table objects;
    /* Obstacles that concern the node as a whole, as a member of its device group. */
    struct obstacles member[SERVICE_KINDS];
    struct instance *instances;
    size_t instance_count;
    struct gateway_links links;
    struct pool *pool;
    size_t name_count;
    json_t *report;
    json_t *ready;           /* The JSON value for "ready", which all ready services share. */
    bool has_server_objects; /* Some object is a virtual server, a director or their container. */
    bool settling, failed;
};

static void merge_faults(struct server_faults *into, struct server_faults other)
{
    into->count += other.count;
    into->bits |= other.bits;
    into->beside |= other.beside;
    into->binding |= other.binding;
}

static void merge(const struct assessment *assessment, struct obstacles *into,
                  struct obstacles other)
{
    into->names = fault_names_extend(
        assessment->pool, (struct fault_names){.earlier = into->names, .added = other.names});
    if (other.readiness > into->readiness) {
        into->readiness = other.readiness;
        into->worst = other.worst;
    }
    if (other.binding > into->binding)
        into->binding = other.binding;
    into->order = into->order ? into->order : other.order;
    into->outage = into->outage ? into->outage : other.outage;
    into->start = into->start ? into->start : other.start;
    into->failing |= other.failing;
    into->starting |= other.starting;
    into->faulty += other.faulty;
    into->is_dead |= other.is_dead;
    into->is_mute |= other.is_mute;
    into->is_fragile |= other.is_fragile;
    into->has_server |= other.has_server;
    merge_faults(&into->down, other.down);
    merge_faults(&into->unready, other.unready);
}

/* Grouping the faults and other conditions by the object that they concern. */

static struct object *add_object(struct assessment *assessment, const char *resource)
{
    char path[PATH_SIZE];
    snprintf(path, sizeof(path), "%.*s", (int)strcspn(resource, "]") + 1, resource);
    struct object *object = hash_table_find_text(&assessment->objects, path);
    if (object)
        return object;
    assessment->has_server_objects |=
        starts_with(path, SERVERS_TOP) || starts_with(path, DIRECTORS_TOP);
    object = xcalloc(1, sizeof(*object) + strlen(path) + 1);
    hash_table_add_text(&assessment->objects, &object->link,
                        memcpy(object->path, path, strlen(path) + 1));
    return object;
}

static bool is_outage(const struct condition *condition, bool waits)
{
    return !waits && condition_is_critical(condition) && !condition->kind->from_traffic &&
           !resource_is_within(condition->resource, READINESS_TOP);
}

static void add_condition(struct assessment *assessment, const struct condition *condition,
                          bool waits)
{
    struct object *object = add_object(assessment, condition->resource);
    const bool of_member = resource_is_within(condition->resource, READINESS_TOP);
    const unsigned services = condition->kind->services;
    const enum condition_nature nature = condition->kind->nature;
    struct obstacles own =
        nature == CONDITION_ORDERED ||
                (nature == CONDITION_HINT && condition->readiness == READINESS_NOT)
            ? (struct obstacles){.order = condition}
            : (struct obstacles){.readiness = waits ? MIN(condition->readiness, READINESS_NOT_YET)
                                                    : condition->readiness,
                                 .worst = condition};
    own.outage = is_outage(condition, waits) ? condition : NULL;
    own.is_dead = own.outage && condition->outage;
    own.is_mute = own.outage && !condition->has_sorry_page;
    own.is_fragile = condition->kind->fragile;
    own.binding = condition->advisory ? READINESS_READY : own.readiness;
    own.start = condition->starting ? condition : NULL;
    own.starting = own.start ? (json_int_t)faults_hash(condition->resource) : 0;
    if (own.outage && own.readiness == READINESS_READY)
        own.failing = (json_int_t)faults_hash(condition->resource);
    if (own.starting || own.failing)
        own.names = fault_names_extend(
            assessment->pool,
            (struct fault_names){condition->resource, .marks = (own.starting ? MARK_STARTING : 0) |
                                                               (own.failing ? MARK_FAILING : 0)});
    const unsigned beside = BESIDE_ANY | (condition->advisory ? 0 : BESIDE_BINDING);
    own.down.beside = own.readiness == READINESS_NOT ? beside : 0;
    own.unready.beside = own.readiness != READINESS_READY ? beside : 0;
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (!services || services & SERVICE_BIT(kind))
            merge(assessment, of_member ? &assessment->member[kind] : &object->by_kind[kind], own);
}

/*
 * Add those conditions (faults and other notable states) of `judgement` that affect readiness.
 * @param now The current time. A condition whose delay has not elapsed by then counts as "not ready
 *     yet". Pass INT64_MAX for a judgement that was computed on demand, whose conditions have no
 *     delays.
 */
static void add_judgement(struct assessment *assessment, const struct judgement *judgement,
                          int64_t now)
{
    for (size_t i = 0; i < judgement->count; i++) {
        const struct condition *condition = &judgement->conditions[i];
        const bool waits = now < condition_due(condition);
        if (condition->readiness != READINESS_READY || condition->starting ||
            condition->kind->fragile || is_outage(condition, waits))
            add_condition(assessment, condition, waits);
    }
}

static void add_findings(struct assessment *assessment, const struct findings *findings)
{
    for (size_t i = 0; i < findings->published_count; i++)
        if (findings->published[i]->scope.table != &readiness_conditions) /* they are results */
            add_judgement(assessment, &findings->published[i]->judgement, findings->now);
    for (size_t i = 0; i < findings->agent->backend_count; i++)
        add_judgement(assessment, &findings->asked[i], INT64_MAX);
    add_judgement(assessment, &findings->own, INT64_MAX);
}

/*
 * Return what keeps a list entry from being ready, including the faults of its top-level container.
 */
static struct obstacles find_obstacles(const struct assessment *assessment, const char *list,
                                       const char *name, enum service_kind kind)
{
    struct obstacles found = {0};
    char paths[2][PATH_SIZE];
    if (!assessment->objects.count)
        return found;
    snprintf(paths[0], PATH_SIZE, "%.*s", (int)strcspn(list + 1, "/") + 1, list);
    snprintf(paths[1], PATH_SIZE, "%s[name='%s']", list, name);
    for (size_t i = 0; i < 2; i++) {
        const struct object *object = hash_table_find_text(&assessment->objects, paths[i]);
        if (object)
            merge(assessment, &found, object->by_kind[kind]);
    }
    found.faulty = found.readiness == READINESS_NOT;
    return found;
}

/* Building the readiness report. */

/*
 * Return the reason why a service is not ready. It begins with the faulty object, as in
 * "virtual-server web: ", unless that object is the service itself.
 */
static json_t *write_reason(const struct condition *fault, unsigned faulty, const char *own_list)
{
    const char *resource = fault->resource;
    char list[32], name[80], object[128] = "", more[64] = "";
    if (!starts_with(resource, own_list) &&
        sscanf(resource, "/%*[^/]/%31[^[/][name='%79[^']", list, name) == 2)
        snprintf(object, sizeof(object), "%s %s: ", list, name);
    if (faulty > 1)
        snprintf(more, sizeof(more), " In all, %u objects are not ready.", faulty);
    return json_sprintf("%s%s%s", object, fault->text, more);
}

/* Return a number that is equal on two members if they have the same fault, on as many objects. */
static json_t *write_cause(const struct condition *fault, unsigned faulty, enum service_kind kind)
{
    const uint64_t what = fault->cause ? fault->cause : service_hash(kind, fault->kind->name);
    return json_integer((json_int_t)((what ^ service_hash(kind, fault->resource)) >> 16) +
                        (faulty > 1 ? faulty : 0));
}

static json_t *find_section(const struct assessment *assessment, const char *name,
                            enum service_kind kind)
{
    return json_object_get(json_object_get(assessment->report, name), service_keys[kind]);
}

static void add_faults(json_t *entry, const struct server_faults *faults, bool has_server)
{
    json_array_append_new(entry, json_pack("[IIbiI]", faults->count, faults->bits,
                                           faults->beside || !has_server, (int)faults->beside,
                                           faults->binding));
}

static void add_service(struct assessment *assessment, enum service_kind kind, const char *list,
                        const char *name, struct obstacles obstacles)
{
    merge(assessment, &obstacles, assessment->member[kind]);
    json_t *entry = obstacles.worst
                        ? json_pack("[io*]", (int)obstacles.readiness,
                                    write_reason(obstacles.worst, obstacles.faulty, list))
                        : json_incref(assessment->ready);
    if (obstacles.unready.count) {
        add_faults(entry, &obstacles.down, obstacles.has_server);
        add_faults(entry, &obstacles.unready, obstacles.has_server);
    }
    if (json_object_set_new(find_section(assessment, REPORT_FITNESS, kind), name, entry))
        assessment->failed = true;
    if (obstacles.names)
        json_object_set_new(find_section(assessment, REPORT_NAMES, kind), name,
                            fault_names_write(obstacles.names, &assessment->name_count));
    if (obstacles.worst)
        json_object_set_new(find_section(assessment, REPORT_CAUSES, kind), name,
                            write_cause(obstacles.worst, obstacles.faulty, kind));
    if (obstacles.binding != obstacles.readiness)
        json_object_set_new(find_section(assessment, REPORT_BINDING, kind), name,
                            json_integer(obstacles.binding));
    if (obstacles.order)
        json_object_set_new(find_section(assessment, REPORT_ORDERS, kind), name,
                            json_string(obstacles.order->text));
    if (obstacles.outage)
        json_object_set_new(find_section(assessment, REPORT_OUTAGES, kind), name,
                            write_reason(obstacles.outage, 0, list));
    if (obstacles.outage && !obstacles.is_mute)
        json_object_set_new(find_section(assessment, REPORT_SORRY, kind), name, json_true());
    if (obstacles.is_fragile)
        json_object_set_new(find_section(assessment, REPORT_FRAGILE, kind), name, json_true());
    if (obstacles.failing)
        json_object_set_new(find_section(assessment, REPORT_FAILING, kind), name,
                            json_integer(obstacles.failing));
    if (obstacles.start)
        json_object_set_new(find_section(assessment, REPORT_STARTS, kind), name,
                            json_pack("[sI]", obstacles.start->text, obstacles.starting));
    assessment->settling |= obstacles.readiness == READINESS_NOT_YET;
}

/* Virtual servers. */

enum service_kind assess_kind_of_server(const struct lyd_node *server)
{
    if (child_node(server, "announce"))
        return SERVICE_ROUTE;
    return child_node(server, "bind-address") ? SERVICE_ADDRESS : SERVICE_KINDS;
}

static struct obstacles find_server_obstacles(const struct assessment *assessment,
                                              const struct lyd_node *server, enum service_kind kind)
{
    if (!assessment->has_server_objects)
        return (struct obstacles){0};
    struct obstacles found =
        find_obstacles(assessment, DIRECTORS, leaf_value_or(server, "director", "main"), kind);
    merge(assessment, &found,
          find_obstacles(assessment, SERVERS, leaf_value(server, "name"), kind));
    found.faulty = found.readiness == READINESS_NOT;
    return found;
}

/*
 * Whether `address` is in the range from `first` to `last`. If `last` is NULL, the range is one
 * address. All addresses must be in canonical form.
 */
static bool is_in_range(const char *address, const char *first, const char *last)
{
    struct ip_address own, low, high;
    if (!last)
        return !strcmp(address, first);
    return ip_parse(address, &own) && ip_parse(first, &low) && ip_parse(last, &high) &&
           low.family == own.family && high.family == own.family &&
           memcmp(&low, &own, sizeof(own)) <= 0 && memcmp(&own, &high, sizeof(own)) <= 0;
}

bool assess_is_reached_by(const struct lyd_node *target, const struct lyd_node *instance)
{
    const char *first = leaf_value(target, "address"), *last = leaf_value(target, "last-address");
    if (!first)
        return child_node(target, "firewall-mark");
    EACH_VRRP_ADDRESS(instance, address)
        if (is_in_range(leaf_value(address, "address"), first, last))
            return true;
    return false;
}

/*
 * Whether a virtual server depends on a VRRP instance's addresses. VRRP runs only in the namespace
 * of the director "main".
 */
static bool follows(const struct lyd_node *server, const struct lyd_node *instance)
{
    if (strcmp(leaf_value_or(server, "director", "main"), "main") != 0)
        return false;
    CHILDREN(server, "member", member)
        if (assess_is_reached_by(member, instance))
            return true;
    return assess_is_reached_by(server, instance);
}

/* Record a virtual server as the only faulty object in `obstacles`. */
static void name_faults(struct assessment *assessment, struct obstacles *obstacles,
                        const struct lyd_node *server)
{
    struct fault_names named = {leaf_value(server, "name"), MARK_UNREADY,
                                .earlier = obstacles->names};
    obstacles->unready =
        (struct server_faults){.count = 1, .bits = (json_int_t)faults_hash(named.name)};
    if (obstacles->readiness == READINESS_NOT) {
        obstacles->down = obstacles->unready;
        named.marks |=
            MARK_DOWN | (gateway_has_own_server(&assessment->links, server) ? 0 : MARK_REMOTE);
    }
    if (obstacles->binding == READINESS_NOT) {
        obstacles->down.binding = obstacles->down.bits;
        named.marks |= MARK_BINDING;
    }
    obstacles->names = fault_names_extend(assessment->pool, named);
}

/*
 * For a virtual server that binds its own address, return the obstacles that it adds to the VRRP
 * instances that are its real servers' gateway. An operator's standby order on the address counts
 * as an obstacle, because a VRRP master that is on standby for the address would leave it unserved.
 */
static struct obstacles find_bound_obstacles(const struct assessment *assessment,
                                             const struct lyd_node *server)
{
    struct obstacles found = find_server_obstacles(assessment, server, SERVICE_ADDRESS);
    if (found.order)
        return (struct obstacles){.readiness = READINESS_NOT,
                                  .binding = READINESS_NOT,
                                  .worst = found.order,
                                  .faulty = 1};
    return found;
}

/*
 * Find the VRRP instances that are the gateway of a virtual server's real servers. List them in the
 * report, and add the obstacles of the virtual server's bound address to each instance.
 */
static void assess_gateways(struct assessment *assessment, const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name");
    json_t *gateways = json_object_get(assessment->report, REPORT_GATEWAYS);
    for (size_t i = 0; i < assessment->instance_count; i++) {
        struct instance *instance = &assessment->instances[i];
        if (!gateway_is_of(&assessment->links, instance->node, server) ||
            follows(server, instance->node))
            continue;
        if (!json_object_get(gateways, name))
            json_object_set_new(gateways, name, json_array());
        if (json_array_append_new(json_object_get(gateways, name), json_string(instance->name)))
            assessment->failed = true;
        struct obstacles obstacles = find_bound_obstacles(assessment, server);
        if (obstacles.worst)
            name_faults(assessment, &obstacles, server);
        obstacles.has_server = obstacles.readiness != READINESS_NOT;
        merge(assessment, &instance->obstacles, obstacles);
    }
}

static void assess_server(struct assessment *assessment, const struct lyd_node *server)
{
    const enum service_kind kind = assess_kind_of_server(server);
    if (kind != SERVICE_KINDS) {
        add_service(assessment, kind, SERVERS, leaf_value(server, "name"),
                    find_server_obstacles(assessment, server, kind));
        assess_gateways(assessment, server);
    }
    struct obstacles obstacles = find_server_obstacles(assessment, server, SERVICE_INSTANCE);
    /*
     * An operator's override on one virtual server does not keep the node from being VRRP master.
     */
    obstacles.order = NULL;
    if (!obstacles.worst && !obstacles.outage)
        return;
    if (obstacles.worst)
        name_faults(assessment, &obstacles, server);
    const char *leader = "";
    for (size_t i = 0; i < assessment->instance_count; i++) {
        if (!follows(server, assessment->instances[i].node))
            continue;
        merge(assessment, &assessment->instances[i].obstacles, obstacles);
        leader = assessment->instances[i].name;
    }
    if (obstacles.is_dead)
        json_object_set_new(json_object_get(assessment->report, REPORT_DEAD),
                            leaf_value(server, "name"), json_string(leader));
}

static bool has_working_server(const struct assessment *assessment, const struct lyd_node *instance)
{
    EACH_ENTRY(assessment->schema, assessment->running, SERVERS, entry)
        if (follows(entry->node, instance) &&
            find_server_obstacles(assessment, entry->node, SERVICE_INSTANCE).readiness !=
                READINESS_NOT)
            return true;
    return false;
}

/* VRRP instances, and the volumes whose role depends on them. */

/* Return the VRRP instance called `name`, or NULL if there is none. `name` may be NULL. */
static struct instance *find_instance(const struct assessment *assessment, const char *name)
{
    for (size_t i = 0; name && i < assessment->instance_count; i++)
        if (!strcmp(assessment->instances[i].name, name))
            return &assessment->instances[i];
    return NULL;
}

static void assess_resource(struct assessment *assessment, const struct lyd_node *resource)
{
    const char *name = leaf_value(resource, "name");
    struct instance *instance = find_instance(assessment, leaf_value(resource, "vrrp-instance"));
    add_service(assessment, SERVICE_VOLUME, RESOURCES, name,
                find_obstacles(assessment, RESOURCES, name, SERVICE_VOLUME));
    if (instance)
        merge(assessment, &instance->obstacles,
              find_obstacles(assessment, RESOURCES, name, SERVICE_INSTANCE));
}

static void share_in_sync_group(struct assessment *assessment, const struct lyd_node *group)
{
    struct obstacles all = {0};
    CHILDREN(group, "member", member) {
        const struct instance *instance = find_instance(assessment, lyd_get_value(member));
        if (instance)
            merge(assessment, &all, instance->obstacles);
    }
    CHILDREN(group, "member", member) {
        const struct instance *instance = find_instance(assessment, lyd_get_value(member));
        if (instance && all.unready.count && !all.has_server)
            all.has_server = has_working_server(assessment, instance->node);
    }
    CHILDREN(group, "member", member) {
        struct instance *instance = find_instance(assessment, lyd_get_value(member));
        if (instance)
            instance->obstacles = all;
    }
}

static void list_instances(struct assessment *assessment)
{
    EACH_ENTRY(assessment->schema, assessment->running, INSTANCES, entry) {
        const char *name = leaf_value(entry->node, "name");
        if (leaf_flag(entry->node, "enabled"))
            assessment->instances[assessment->instance_count++] = (struct instance){
                entry->node, name, find_obstacles(assessment, INSTANCES, name, SERVICE_INSTANCE)};
    }
}

static void assess_all(struct assessment *assessment)
{
    list_instances(assessment);
    EACH_ENTRY(assessment->schema, assessment->running, RESOURCES, entry)
        if (!leaf_is(entry->node, "enabled", "false"))
            assess_resource(assessment, entry->node);
    EACH_ENTRY(assessment->schema, assessment->running, SERVERS, entry)
        assess_server(assessment, entry->node);
    for (size_t i = 0; i < assessment->instance_count; i++) {
        struct instance *instance = &assessment->instances[i];
        instance->obstacles.has_server |=
            instance->obstacles.unready.count && has_working_server(assessment, instance->node);
    }
    EACH_ENTRY(assessment->schema, assessment->running, SYNC_GROUPS, entry)
        share_in_sync_group(assessment, entry->node);
    for (size_t i = 0; i < assessment->instance_count; i++)
        add_service(assessment, SERVICE_INSTANCE, INSTANCES, assessment->instances[i].name,
                    assessment->instances[i].obstacles);
}

bool assess_has_services(const struct schema *schema, const struct snapshot *running)
{
    if (lookup_list(schema, running, INSTANCES).count ||
        lookup_list(schema, running, RESOURCES).count)
        return true;
    EACH_ENTRY(schema, running, SERVERS, entry)
        if (assess_kind_of_server(entry->node) != SERVICE_KINDS)
            return true;
    return false;
}

json_t *assess_services(const struct schema *schema, const struct snapshot *running,
                        const struct findings *findings, bool *settling)
{
    CLEANUP(pool_clear) struct pool pool = {0};
    struct assessment assessment = {
        .pool = &pool,
        .schema = schema,
        .running = running,
        .instances =
            xcalloc(lookup_list(schema, running, INSTANCES).count, sizeof(struct instance)),
        .report = json_pack(
            "{so so so so so so so so so so s{} s{}}", REPORT_FITNESS, report_new_section(),
            REPORT_BINDING, report_new_section(), REPORT_ORDERS, report_new_section(),
            REPORT_OUTAGES, report_new_section(), REPORT_CAUSES, report_new_section(),
            REPORT_FAILING, report_new_section(), REPORT_STARTS, report_new_section(), REPORT_NAMES,
            report_new_section(), REPORT_SORRY, report_new_section(), REPORT_FRAGILE,
            report_new_section(), REPORT_GATEWAYS, REPORT_DEAD),
        .ready = json_pack("[i]", READINESS_READY)};
    if (findings)
        add_findings(&assessment, findings);
    assess_all(&assessment);
    for (struct object *next, *object = hash_table_next(&assessment.objects, NULL); object;
         object = next) {
        next = hash_table_next(&assessment.objects, object);
        free(object);
    }
    hash_table_clear(&assessment.objects);
    assessment.failed |= assessment.links.failed;
    gateway_links_clear(&assessment.links);
    free(assessment.instances);
    json_decref(assessment.ready);
    *settling = assessment.settling;
    if (!assessment.failed)
        return assessment.report;
    json_decref(assessment.report);
    return NULL;
}
