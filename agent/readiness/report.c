#include "agent/readiness/report.h"

#include <string.h>

#include "base/string_match.h"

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

json_int_t service_fault_bits(const char *server)
{
    uint64_t hash = service_hash(SERVICE_INSTANCE, server);
    json_int_t bits = 0;
    for (int i = 0; i < 3; i++, hash /= 63)
        bits |= (json_int_t)1 << hash % 63;
    return bits;
}

json_t *report_new_part(void)
{
    json_t *part = json_object();
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (json_object_set_new(part, service_keys[kind], json_object()))
            out_of_memory();
    return part;
}

json_t *report_part(const json_t *report, const char *part, enum service_kind kind)
{
    if (kind == SERVICE_RESOURCE && strcmp(part, REPORT_SIGHTS) != 0)
        return json_object_get(json_object_get(report, REPORT_CLUSTER), part);
    return json_object_get(json_object_get(report, part), service_keys[kind]);
}

enum duty report_duty(const json_t *report)
{
    const json_int_t duty = json_integer_value(json_object_get(report, "duty"));
    return duty == DUTY_IN_SERVICE || duty == DUTY_HANDED_OVER ? (enum duty)duty : DUTY_MAINTENANCE;
}

bool duty_withholds(enum duty duty, enum service_kind kind)
{
    return duty == DUTY_MAINTENANCE ||
           (duty == DUTY_HANDED_OVER && (kind == SERVICE_INSTANCE || kind == SERVICE_ROUTE));
}

struct service_state report_fitness(const json_t *report, enum service_kind kind, const char *name)
{
    const json_t *entry = json_object_get(report_part(report, REPORT_FITNESS, kind), name);
    const json_t *number = json_array_get(entry, 0);
    const json_int_t value = json_is_integer(number) ? json_integer_value(number) : -1;
    const char *reason = json_string_value(json_array_get(entry, 1));
    const json_t *binding = json_object_get(report_part(report, REPORT_BINDING, kind), name);
    const enum readiness readiness =
        value >= 0 && value <= READINESS_NOT ? (enum readiness)value : READINESS_UNKNOWN;
    return (struct service_state){
        .readiness = readiness,
        .binding = binding ? (enum readiness)json_integer_value(binding) : readiness,
        .reason = reason ? reason : "",
        .serves = json_object_get(report_part(report, REPORT_SERVING, kind), name)};
}

bool report_tells(const json_t *report, enum service_kind kind, const char *name)
{
    if (kind != SERVICE_RESOURCE ||
        report_fitness(report, kind, name).readiness != READINESS_UNKNOWN)
        return report;
    return json_object_get(report, REPORT_SIGHTS) &&
           !json_object_get(report_part(report, REPORT_SIGHTS, kind), name);
}

struct service_state report_state(const json_t *report, enum service_kind kind, const char *name)
{
    const struct service_state state = report_fitness(report, kind, name);
    const enum duty duty = report_duty(report);
    const char *order =
        json_string_value(json_object_get(report_part(report, REPORT_ORDERS, kind), name));
    if (duty_withholds(duty, kind))
        order = duty == DUTY_MAINTENANCE ? "It is in maintenance." : "It has handed over.";
    if (!order || state.readiness == READINESS_UNKNOWN)
        return state;
    return (struct service_state){READINESS_NOT, order, state.serves, .ordered = true,
                                  .binding = READINESS_NOT};
}

static const json_t *gateways_of(const json_t *report, const char *server)
{
    return json_object_get(json_object_get(report, REPORT_GATEWAYS), server);
}

const char *report_gateway(const json_t *report, const char *server)
{
    return json_string_value(json_array_get(gateways_of(report, server), 0));
}

bool report_has_gateway(const json_t *report, const char *server)
{
    const json_t *instances = gateways_of(report, server);
    for (size_t i = 0; i < json_array_size(instances); i++) {
        const char *name = json_string_value(json_array_get(instances, i));
        if (name && report_fitness(report, SERVICE_INSTANCE, name).serves)
            return true;
    }
    return false;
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
    const json_t *own = reports->members->report;
    const json_t *cause = json_object_get(report_part(own, REPORT_CAUSES, kind), name);
    for (size_t i = 1; cause && i < reports->count; i++) {
        const json_t *causes = report_part(reports->members[i].report, REPORT_CAUSES, kind);
        const struct service_state state = report_state(reports->members[i].report, kind, name);
        /* A report of 0.4.0 has only the text. A reworded text errs towards a refusal. */
        if (!state.ordered &&
            (causes ? json_equal(cause, json_object_get(causes, name))
                    : !strcmp(state.reason, report_fitness(own, kind, name).reason)))
            return true;
    }
    return false;
}

/*
 * Read a member's faults for a VRRP instance from its readiness report. Faults that only mean "not
 * ready yet" are included unless the member already serves, because they only keep a member from
 * starting.
 */
static struct service_faults read_faults(const json_t *report, const char *instance, bool serves)
{
    json_t *entry =
        json_object_get(report_part(report, REPORT_FITNESS, SERVICE_INSTANCE), instance);
    json_t *array = json_array_get(entry, serves ? 2 : 3);
    struct service_faults faults;
    if (json_unpack(array, "[IIb]", &faults.count, &faults.bits, &faults.others))
        return (struct service_faults){.others = true};
    faults.beside = json_integer_value(json_array_get(array, 3));
    faults.binding = json_integer_value(json_array_get(array, 4));
    return faults;
}

static bool is_subset(const struct service_faults *faults, const struct service_faults *of)
{
    return !faults->others && faults->count <= of->count && !(faults->bits & ~of->bits);
}

bool reports_excuse_shared_faults(const struct reports *reports, const char *instance,
                                  struct service_state *own, struct service_peers *peers)
{
    const struct service_faults faults =
        read_faults(reports->members->report, instance, own->serves);
    unsigned equals = 0;
    for (size_t i = 1; faults.count && i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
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
    const struct service_faults own = read_faults(reports->members->report, instance, true);
    bool is_shared = own.bits != own.binding && !(own.beside & BESIDE_BINDING);
    for (size_t i = 1; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        const struct service_state state = report_state(report, SERVICE_INSTANCE, instance);
        if (!state.ordered && state.readiness != READINESS_UNKNOWN)
            is_shared &= !(own.binding & ~report_down_bits(report, instance));
    }
    return is_shared;
}

bool report_is_moving(const json_t *report)
{
    const json_t *move = json_object_get(report, REPORT_MOVE);
    return same_string(json_string_value(json_object_get(move, "state")), "moving") &&
           !json_is_true(json_object_get(move, "draining"));
}

static bool could_take_over(const json_t *report, enum service_kind kind, const char *name)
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
            return state.binding == READINESS_NOT && own.readiness == READINESS_READY &&
                   kind != SERVICE_ROUTE && kind != SERVICE_RESOURCE &&
                   report_duty(reports->members->report) != DUTY_MAINTENANCE;
        /* A volume or a cluster resource that nobody gives away may be meant to rest. */
        is_vacant |= state.ordered && (!service_is_stateful(kind) || state.serves ||
                                       report_is_moving(reports->members[i].report));
    }
    return is_vacant && could_take_over(reports->members->report, kind, name);
}

bool report_is_sound(const json_t *report, const char *instance)
{
    return report_fitness(report, SERVICE_INSTANCE, instance).readiness == READINESS_READY ||
           !read_faults(report, instance, false).others;
}

json_int_t report_down_bits(const json_t *report, const char *instance)
{
    return read_faults(report, instance, true).bits;
}

json_int_t reports_down_bits(const struct reports *reports)
{
    json_int_t bits = 0;
    for (size_t i = 0; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        json_t *entry, *instances = report_part(report, REPORT_FITNESS, SERVICE_INSTANCE);
        const char *name;
        json_object_foreach(instances, name, entry)
        {
            bits |= report_down_bits(report, name);
        }
    }
    return bits;
}

static const char *find_text(const json_t *report, const char *part, enum service_kind kind,
                             const char *name)
{
    return json_string_value(json_object_get(report_part(report, part, kind), name));
}

uint64_t report_faults(const json_t *report, enum service_kind kind, const char *name)
{
    const uint64_t failing = (uint64_t)json_integer_value(
        json_object_get(report_part(report, REPORT_FAILING, kind), name));
    if (report_fitness(report, kind, name).readiness != READINESS_NOT)
        return !failing && find_text(report, REPORT_OUTAGES, kind, name) ? FAULTS_WHOLE : failing;
    const struct service_faults down = read_faults(report, name, true);
    return kind == SERVICE_INSTANCE && down.count && !down.beside ? (uint64_t)down.bits | failing
                                                                  : FAULTS_WHOLE;
}

struct answer report_answer(const json_t *report, enum service_kind kind, const char *name,
                            uint64_t excused)
{
    const struct service_state state = report_fitness(report, kind, name);
    const uint64_t faults = report_faults(report, kind, name);
    const bool is_instance = kind == SERVICE_INSTANCE;
    /* The role of master may start what a virtual server or a tracked script checks. */
    if (state.readiness == READINESS_NOT && faults & ~excused)
        return (struct answer){is_instance &&
                                       (faults != FAULTS_WHOLE || state.binding != READINESS_NOT)
                                   ? ANSWER_STARTING
                                   : ANSWER_FAILED,
                               faults, 0, state.reason};
    if (state.readiness == READINESS_NOT_YET)
        return (struct answer){ANSWER_STARTING, FAULTS_WHOLE, ENGINE_DECIDES, state.reason};
    const struct service_faults unready = read_faults(report, name, false);
    if (is_instance && unready.count && (unready.beside || (uint64_t)unready.bits & ~excused))
        return (struct answer){ANSWER_STARTING, FAULTS_WHOLE, ENGINE_DECIDES,
                               "It has no result of all checks yet."};
    const json_t *start = json_object_get(report_part(report, REPORT_STARTS, kind), name);
    const uint64_t starting = (uint64_t)json_integer_value(json_array_get(start, 1));
    if (starting & ~excused)
        return (struct answer){ANSWER_STARTING, faults | starting, 0,
                               json_string_value(json_array_get(start, 0))};
    /* A report of 0.5.0 tells neither one failed check from another, nor a start from a failure. */
    const bool is_vague = !json_object_get(report, REPORT_STARTS);
    if (!(faults & ~excused) || (is_vague && excused))
        return (struct answer){.state = ANSWER_WORKS};
    return (struct answer){is_instance || is_vague ? ANSWER_STARTING : ANSWER_FAILED, faults, 0,
                           find_text(report, REPORT_OUTAGES, kind, name)};
}

uint64_t report_prospect(const json_t *report, enum service_kind kind, const char *name,
                         bool shared, uint64_t spare)
{
    const struct service_state state = report_fitness(report, kind, name);
    const struct service_faults down = read_faults(report, name, true);
    if ((shared ? state.readiness : state.binding) != READINESS_NOT)
        return 0;
    if (kind == SERVICE_ROUTE || kind == SERVICE_ADDRESS)
        return (uint64_t)service_fault_bits(name) & ~spare ? FAULTS_WHOLE : 0;
    if (kind != SERVICE_INSTANCE || !down.count || down.beside & BESIDE_BINDING)
        return FAULTS_WHOLE;
    return (uint64_t)down.bits & ~spare;
}

bool reports_have_dead_server(const struct reports *reports, const char *server)
{
    bool on_all = !reports->away;
    for (size_t i = 0; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        const char *instance =
            json_string_value(json_object_get(json_object_get(report, REPORT_DEAD), server));
        if (instance && report_fitness(report, SERVICE_INSTANCE, instance).serves)
            return true;
        on_all &= instance != NULL;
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
        if (json_object_get(report_part(reports->members[i].report, REPORT_FITNESS, kind), name))
            return true;
    return false;
}

void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg)
{
    for (size_t i = 0; i < reports->count; i++) {
        json_t *entry, *services = report_part(reports->members[i].report, REPORT_FITNESS, kind);
        const char *name;
        json_object_foreach(services, name, entry)
        {
            if (!is_named_before(reports, i, kind, name))
                visit(arg, kind, name);
        }
    }
}
