#include "agent/readiness/report.h"

#include <string.h>

const char *const service_keys[] = {[SERVICE_INSTANCE] = "vrrp-instance",
                                    [SERVICE_ROUTE] = "route",
                                    [SERVICE_ADDRESS] = "address",
                                    [SERVICE_VOLUME] = "volume",
                                    [SERVICE_RESOURCE] = "cluster-resource"};

const char *const service_nouns[] = {[SERVICE_INSTANCE] = "the VRRP instance",
                                     [SERVICE_ROUTE] = "the route of",
                                     [SERVICE_ADDRESS] = "the address of",
                                     [SERVICE_VOLUME] = "the volume",
                                     [SERVICE_RESOURCE] = "the cluster resource"};

uint64_t service_hash(enum service_kind kind, const char *name)
{
    const uint64_t prime = UINT64_C(0x100000001b3);
    uint64_t hash = (UINT64_C(0xcbf29ce484222325) ^ kind) * prime;
    for (; *name; name++)
        hash = (hash ^ (unsigned char)*name) * prime;
    return hash;
}

const struct label *labels_find(struct labels labels, const char *name)
{
    for (size_t i = 0; i < labels.count; i++)
        if (!strcmp(labels.list[i].name, name))
            return &labels.list[i];
    return NULL;
}

const struct reported_services *report_services(const struct report *report, enum service_kind kind)
{
    static const struct reported_services none;
    return report ? &report->services[kind] : &none;
}

const struct reported_service *report_service(const struct report *report, enum service_kind kind,
                                              const char *name)
{
    static const struct reported_service none = {
        .name = "",
        .state = {READINESS_UNKNOWN, "", .binding = READINESS_UNKNOWN},
        .down.others = true,
        .unready.others = true};
    const struct reported_services *all = report_services(report, kind);
    const struct reported_service *found =
        all->count ? hash_table_find_text(&all->table, name) : NULL;
    return found ? found : &none;
}

enum duty report_duty(const struct report *report)
{
    return report ? report->duty : DUTY_IN_SERVICE;
}

bool duty_withholds(enum duty duty, enum service_kind kind)
{
    return duty == DUTY_MAINTENANCE ||
           (duty == DUTY_HANDED_OVER && (kind == SERVICE_INSTANCE || kind == SERVICE_ROUTE));
}

struct service_state report_fitness(const struct report *report, enum service_kind kind,
                                    const char *name)
{
    return report_service(report, kind, name)->state;
}

bool report_tells(const struct report *report, enum service_kind kind, const char *name)
{
    const struct reported_service *service = report_service(report, kind, name);
    return report && (kind != SERVICE_RESOURCE || service->state.readiness != READINESS_UNKNOWN ||
                      !service->has_sight);
}

struct service_state report_state(const struct report *report, enum service_kind kind,
                                  const char *name)
{
    const struct reported_service *service = report_service(report, kind, name);
    const struct service_state state = service->state;
    const enum duty duty = report_duty(report);
    const char *order = service->order;
    if (duty_withholds(duty, kind))
        order = duty == DUTY_MAINTENANCE ? "It is in maintenance." : "It has handed over.";
    if (!order || state.readiness == READINESS_UNKNOWN)
        return state;
    return (struct service_state){READINESS_NOT, order, state.serves, .ordered = true,
                                  .binding = READINESS_NOT};
}

struct texts report_gateways(const struct report *report, const char *server)
{
    if (!report || !report->has_gateways)
        return (struct texts){0};
    const struct texts gateways = report_service(report, SERVICE_ADDRESS, server)->gateways;
    return gateways.count ? gateways : report_service(report, SERVICE_ROUTE, server)->gateways;
}

const char *report_gateway(const struct report *report, const char *server)
{
    const struct texts instances = report_gateways(report, server);
    return instances.count ? instances.list[0] : NULL;
}

bool report_has_gateway(const struct report *report, const char *server)
{
    const struct texts instances = report_gateways(report, server);
    for (size_t i = 0; i < instances.count; i++)
        if (report_fitness(report, SERVICE_INSTANCE, instances.list[i]).serves)
            return true;
    return false;
}

/* A virtual server that this node has not checked yet may be down here, too. */
static bool is_outdone(const struct reported_service *other, const struct reported_service *own)
{
    return other->state.binding == READINESS_NOT && own->state.readiness != READINESS_UNKNOWN &&
           faults_exceed(other->faults, own->unready.servers);
}

struct service_peers reports_count_peers(const struct reports *reports, enum service_kind kind,
                                         const char *name)
{
    struct service_peers peers = {.present = reports->count - 1, .away = reports->away};
    for (size_t i = 1; i < reports->count; i++) {
        const struct reporter *member = &reports->members[i];
        const struct service_state state = report_state(member->report, kind, name);
        peers.unknown += !member->report;
        peers.serving += state.serves;
        peers.ready += state.readiness == READINESS_READY;
        peers.ready_serving += state.readiness == READINESS_READY && state.serves;
        peers.outdone +=
            state.serves && is_outdone(report_service(member->report, kind, name),
                                       report_service(reports->members->report, kind, name));
        peers.settling += state.readiness == READINESS_NOT_YET && state.serves;
        peers.gateways += (kind == SERVICE_ADDRESS || kind == SERVICE_ROUTE) &&
                          state.readiness < READINESS_NOT &&
                          report_has_gateway(member->report, name);
        peers.not_ready += state.readiness == READINESS_NOT;
        if (state.readiness != READINESS_NOT && state.readiness != READINESS_NOT_YET)
            continue;
        if (!peers.unready++ || !state.ordered) {
            peers.member = member->name;
            peers.reason = state.reason;
        }
    }
    return peers;
}

bool reports_share_fault(const struct reports *reports, enum service_kind kind, const char *name)
{
    const struct reported_service *own = report_service(reports->members->report, kind, name);
    for (size_t i = 1; own->has_cause && i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        const struct reported_service *other = report_service(report, kind, name);
        if (!report_state(report, kind, name).ordered && other->has_cause &&
            other->cause == own->cause)
            return true;
    }
    return false;
}

/*
 * Read a member's faults for a VRRP instance from its readiness report. Faults that only mean "not
 * ready yet" are included unless the member already serves, because they only keep a member from
 * starting.
 */
static struct service_faults read_faults(const struct report *report, const char *instance,
                                         bool serves)
{
    const struct reported_service *service = report_service(report, SERVICE_INSTANCE, instance);
    return serves ? service->down : service->unready;
}

static bool is_subset(const struct service_faults *faults, const struct service_faults *of)
{
    return !faults->others && faults->count <= of->count &&
           !faults_exceed(faults->servers, of->servers);
}

bool reports_excuse_shared_faults(const struct reports *reports, const char *instance,
                                  struct service_state *own, struct service_peers *peers)
{
    const struct service_faults faults =
        read_faults(reports->members->report, instance, own->serves);
    unsigned equals = 0;
    for (size_t i = 1; faults.count && i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        const struct service_state state = report_state(report, SERVICE_INSTANCE, instance);
        const struct service_faults other = read_faults(report, instance, state.serves);
        if (state.readiness != READINESS_NOT || state.ordered || !is_subset(&other, &faults))
            continue;
        equals += is_subset(&faults, &other);
        peers->ready++;
        peers->ready_serving += state.serves;
        peers->unready--;
        peers->not_ready--;
    }
    if (equals && equals == peers->ready)
        own->readiness = READINESS_READY;
    return faults.count && !faults.others;
}

bool reports_excuse_master(const struct reports *reports, const char *instance)
{
    const struct reported_service *own =
        report_service(reports->members->report, SERVICE_INSTANCE, instance);
    bool is_shared =
        faults_exceed(own->down.servers, own->binding) && !(own->down.beside & BESIDE_BINDING);
    for (size_t i = 1; i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        const struct service_state state = report_state(report, SERVICE_INSTANCE, instance);
        if (!state.ordered && state.readiness != READINESS_UNKNOWN)
            is_shared &= !faults_exceed(own->binding, read_faults(report, instance, true).servers);
    }
    return is_shared;
}

bool report_has_open_move(const struct report *report)
{
    return report && !strcmp(report->move.state, "moving");
}

bool report_is_moving(const struct report *report)
{
    return report_has_open_move(report) && !report->move.draining;
}

/* A virtual server with an advisory fault does not count beside others that work. */
static bool fails_clients(const struct report *report, enum service_kind kind, const char *name)
{
    const struct reported_service *service = report_service(report, kind, name);
    return service->state.binding == READINESS_NOT ||
           (service->state.readiness == READINESS_NOT && service->down.others);
}

static bool could_take_over(const struct report *report, enum service_kind kind, const char *name)
{
    const struct service_state state = report_state(report, kind, name);
    if (state.ordered || state.readiness == READINESS_UNKNOWN)
        return false;
    return state.readiness != READINESS_NOT ||
           (kind == SERVICE_INSTANCE && !read_faults(report, name, true).others);
}

bool reports_rely_on_node(const struct reports *reports, enum service_kind kind, const char *name)
{
    bool is_vacant = kind == SERVICE_INSTANCE;
    const struct service_state own = report_fitness(reports->members->report, kind, name);
    if (own.serves)
        return true;
    for (size_t i = 1; i < reports->count; i++) {
        const struct service_state state = report_state(reports->members[i].report, kind, name);
        if (state.serves && !state.ordered)
            return fails_clients(reports->members[i].report, kind, name) &&
                   own.readiness == READINESS_READY && kind != SERVICE_ROUTE &&
                   kind != SERVICE_RESOURCE &&
                   report_duty(reports->members->report) != DUTY_MAINTENANCE;
        /* A volume or a cluster resource that nobody gives away may be meant to rest. */
        is_vacant |= state.ordered && (!service_is_stateful(kind) || state.serves ||
                                       report_is_moving(reports->members[i].report));
    }
    return is_vacant && could_take_over(reports->members->report, kind, name);
}

bool report_is_sound(const struct report *report, const char *instance)
{
    return report_fitness(report, SERVICE_INSTANCE, instance).readiness == READINESS_READY ||
           !read_faults(report, instance, false).others;
}

struct faults reports_join_down(const struct reports *reports, struct pool *pool)
{
    struct faults down = {0};
    for (size_t i = 0; i < reports->count; i++) {
        const struct reported_services *instances =
            report_services(reports->members[i].report, SERVICE_INSTANCE);
        for (size_t k = 0; k < instances->count; k++)
            down = faults_join(pool, down, instances->list[k]->down.servers);
    }
    return down;
}

bool reports_have_dead_server(const struct reports *reports, const char *server)
{
    bool on_all = !reports->away;
    for (size_t i = 0; i < reports->count; i++) {
        const struct report *report = reports->members[i].report;
        const struct label *dead = report ? labels_find(report->dead, server) : NULL;
        if (dead && report_fitness(report, SERVICE_INSTANCE, dead->text).serves)
            return true;
        on_all &= dead != NULL;
    }
    return on_all;
}

const struct reporter *reports_find_taker(const struct reports *reports, enum service_kind kind,
                                          const char *name)
{
    const struct reporter *taker = NULL;
    enum readiness best = READINESS_UNKNOWN;
    for (size_t i = 1; i < reports->count; i++) {
        const struct service_state state = report_state(reports->members[i].report, kind, name);
        if (state.serves && !state.ordered && state.readiness < best) {
            taker = &reports->members[i];
            best = state.readiness;
        }
    }
    return taker;
}

static bool is_named_before(const struct reports *reports, size_t member, enum service_kind kind,
                            const char *name)
{
    for (size_t i = 0; i < member; i++)
        if (report_fitness(reports->members[i].report, kind, name).readiness != READINESS_UNKNOWN)
            return true;
    return false;
}

void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg)
{
    for (size_t i = 0; i < reports->count; i++) {
        const struct reported_services *all = report_services(reports->members[i].report, kind);
        for (size_t k = 0; k < all->count; k++)
            if (all->list[k]->state.readiness != READINESS_UNKNOWN &&
                !is_named_before(reports, i, kind, all->list[k]->name))
                visit(arg, kind, all->list[k]->name);
    }
}
