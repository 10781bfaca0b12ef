#include "agent/readiness/report_format.h"

#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"

json_t *report_new_section(void)
{
    json_t *section = json_object();
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (json_object_set_new(section, service_keys[kind], json_object()))
            out_of_memory();
    return section;
}

static const char *read_text(const json_t *value)
{
    return json_is_string(value) ? json_string_value(value) : "";
}

static json_int_t read_number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static struct texts read_texts(struct pool *pool, const json_t *array)
{
    const size_t count = json_array_size(array);
    const char **list = (const char **)pool_take(pool, count, sizeof(*list));
    for (size_t i = 0; i < count; i++)
        list[i] = read_text(json_array_get(array, i));
    return (struct texts){list, count};
}

static struct labels read_labels(struct pool *pool, json_t *object)
{
    struct label *list = pool_take(pool, json_object_size(object), sizeof(*list));
    size_t count = 0;
    const char *name;
    json_t *value;
    json_object_foreach(object, name, value)
    {
        list[count++] = (struct label){name, read_text(value), json_integer_value(value)};
    }
    return (struct labels){list, count};
}

/* The services. */

static json_t *find_section(const struct report *report, const char *name, enum service_kind kind)
{
    if (kind == SERVICE_RESOURCE && strcmp(name, REPORT_SIGHTS) != 0)
        return json_object_get(json_object_get(report->json, REPORT_CLUSTER), name);
    return json_object_get(json_object_get(report->json, name), service_keys[kind]);
}

/* The sections for one kind of service. */
struct sections {
    json_t *binding, *causes, *down_real_servers, *failing, *fitness, *fragile, *gateways, *losses,
        *names, *notes, *orders, *outages, *serving, *sights, *sorry, *starts;
};

static struct sections find_sections(const struct report *report, enum service_kind kind)
{
    return (struct sections){.binding = find_section(report, REPORT_BINDING, kind),
                             .causes = find_section(report, REPORT_CAUSES, kind),
                             .down_real_servers =
                                 find_section(report, REPORT_DOWN_REAL_SERVERS, kind),
                             .failing = find_section(report, REPORT_FAILING, kind),
                             .fitness = find_section(report, REPORT_FITNESS, kind),
                             .fragile = find_section(report, REPORT_FRAGILE, kind),
                             .gateways = json_object_get(report->json, REPORT_GATEWAYS),
                             .losses = find_section(report, REPORT_LOSSES, kind),
                             .names = find_section(report, REPORT_NAMES, kind),
                             .notes = find_section(report, REPORT_NOTES, kind),
                             .orders = find_section(report, REPORT_ORDERS, kind),
                             .outages = find_section(report, REPORT_OUTAGES, kind),
                             .serving = find_section(report, REPORT_SERVING, kind),
                             .sights = find_section(report, REPORT_SIGHTS, kind),
                             .sorry = find_section(report, REPORT_SORRY, kind),
                             .starts = find_section(report, REPORT_STARTS, kind)};
}

/* Where one service stands in the sections. */
struct entry_of {
    struct report *report;
    const struct sections *in;
    enum service_kind kind;
    const char *name;
};

/* Most sections are empty, and jansson would hash the name for each. */
static json_t *find_entry(struct entry_of of, const json_t *section)
{
    return json_object_size(section) ? json_object_get(section, of.name) : NULL;
}

/* Return the faults with any of the marks. `bits` stand in if the service's faults lack names. */
static struct faults read_faults(struct entry_of of, unsigned marks, json_int_t bits)
{
    json_t *value, *named = find_entry(of, of.in->names);
    if (!named)
        return (struct faults){.unnamed = (uint64_t)bits};
    const char *name, **names = (const char **)pool_take(&of.report->service_pool,
                                                         json_object_size(named), sizeof(*names));
    size_t count = 0;
    json_object_foreach(named, name, value)
    {
        if (json_integer_value(value) & marks)
            names[count++] = name;
    }
    return faults_of(names, count);
}

static struct service_faults read_servers(struct entry_of of, json_t *array, unsigned mark)
{
    json_int_t count, bits;
    int others;
    if (json_unpack(array, "[IIb]", &count, &bits, &others))
        return (struct service_faults){.others = true};
    return (struct service_faults){read_faults(of, mark, bits), count, others,
                                   (unsigned)json_integer_value(json_array_get(array, 3))};
}

static enum readiness read_readiness(const json_t *number)
{
    const json_int_t value = json_is_integer(number) ? json_integer_value(number) : -1;
    return value >= 0 && value <= READINESS_NOT ? (enum readiness)value : READINESS_UNKNOWN;
}

static void read_all_faults(struct entry_of of, const json_t *fitness,
                            struct reported_service *service)
{
    struct pool *pool = &of.report->service_pool;
    const json_t *start = find_entry(of, of.in->starts);
    json_t *down = json_array_get(fitness, 2);
    service->down = read_servers(of, down, MARK_DOWN);
    service->unready = read_servers(of, json_array_get(fitness, 3), MARK_UNREADY);
    service->binding = read_faults(of, MARK_BINDING, json_integer_value(json_array_get(down, 4)));
    service->remote = read_faults(of, MARK_REMOTE, 0);
    service->start = json_string_value(json_array_get(start, 0));
    service->starting =
        read_faults(of, MARK_STARTING, json_integer_value(json_array_get(start, 1)));
    service->faults =
        read_faults(of, MARK_FAILING, json_integer_value(find_entry(of, of.in->failing)));
    if (service->state.readiness == READINESS_NOT)
        service->faults =
            of.kind == SERVICE_INSTANCE && service->down.count && !service->down.beside
                ? faults_join(pool, service->down.servers, service->faults)
                : WHOLE_SERVICE;
    else if (service->outage && !faults_any(service->faults))
        service->faults = WHOLE_SERVICE;
}

static void read_service(struct entry_of of)
{
    struct reported_services *all = &of.report->services[of.kind];
    struct pool *pool = &of.report->service_pool;
    struct reported_service *service = hash_table_find_text(&all->table, of.name);
    if (!service) {
        service = pool_take(pool, 1, sizeof(*service) + strlen(of.name) + 1);
        service->name = memcpy(service + 1, of.name, strlen(of.name) + 1);
        hash_table_add_text(&all->table, &service->link, service->name);
        ARRAY_APPEND(all->list, all->count, all->room, service);
        const json_t *fitness = find_entry(of, of.in->fitness);
        const json_t *binding = find_entry(of, of.in->binding);
        service->state.readiness = read_readiness(json_array_get(fitness, 0));
        service->state.binding = binding ? read_readiness(binding) : service->state.readiness;
        service->state.reason = read_text(json_array_get(fitness, 1));
        service->order = json_string_value(find_entry(of, of.in->orders));
        service->outage = json_string_value(find_entry(of, of.in->outages));
        service->is_sorry = find_entry(of, of.in->sorry);
        service->is_fragile = find_entry(of, of.in->fragile);
        service->has_cause = find_entry(of, of.in->causes);
        service->cause = json_integer_value(find_entry(of, of.in->causes));
        service->has_sight = find_entry(of, of.in->sights);
        service->sight = (unsigned)json_integer_value(find_entry(of, of.in->sights));
        service->losses = read_texts(pool, find_entry(of, of.in->losses));
        service->down_real_servers = read_texts(pool, find_entry(of, of.in->down_real_servers));
        service->gateways = read_texts(pool, find_entry(of, of.in->gateways));
        read_all_faults(of, fitness, service);
    }
    service->state.serves = find_entry(of, of.in->serving);
    service->note = (unsigned)json_integer_value(find_entry(of, of.in->notes));
}

static void forget_services(struct report *report)
{
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        hash_table_clear(&report->services[kind].table);
        free((void *)report->services[kind].list);
        report->services[kind] = (struct reported_services){0};
    }
    pool_clear(&report->service_pool);
}

static void read_services(struct report *report)
{
    forget_services(report);
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++) {
        const struct sections in = find_sections(report, kind);
        json_t *const sections[] = {in.fitness, in.serving, in.sights, in.notes, in.losses};
        report->services[kind].tells_sights = in.sights;
        for (size_t i = 0; i < COUNT(sections); i++) {
            json_t *section = sections[i];
            for (void *at = json_object_iter(section); at; at = json_object_iter_next(section, at))
                read_service((struct entry_of){report, &in, kind, json_object_iter_key(at)});
        }
    }
    report->has_gateways = json_object_size(json_object_get(report->json, REPORT_GATEWAYS));
    report->dead = read_labels(&report->service_pool, json_object_get(report->json, REPORT_DEAD));
    report->cluster_moves = json_is_true(find_section(report, REPORT_MOVING, SERVICE_RESOURCE));
}

/* The other fields. */

static struct reported_move read_move(struct pool *pool, const json_t *move)
{
    return (struct reported_move){
        .exists = move,
        .kind = read_text(json_object_get(move, "kind")),
        .state = read_text(json_object_get(move, "state")),
        .instance = read_text(json_object_get(move, "instance")),
        .owner = read_text(json_object_get(move, "owner")),
        .reason = read_text(json_object_get(move, "reason")),
        .unserved = read_text(json_object_get(move, "unserved")),
        .since = read_number(move, "since"),
        .draining = json_is_true(json_object_get(move, "draining")),
        .confirming = json_is_true(json_object_get(move, "confirming")),
        .confirmed = read_texts(pool, json_object_get(move, "confirmed")),
        .warnings = read_texts(pool, json_object_get(move, "warning")),
        .remaining = read_texts(pool, json_object_get(move, "remaining")),
        .recall = {[SERVICE_INSTANCE] = read_labels(pool, json_object_get(move, "recall")),
                   [SERVICE_VOLUME] = read_labels(pool, json_object_get(move, "recall-volumes"))}};
}

static int compare_findings(const void *left, const void *right)
{
    const struct reported_finding *one = left, *other = right;
    const int order = strcmp(one->finding.object, other->finding.object);
    return order ? order : strcmp(one->key, other->key);
}

/* An engine's finding replaces that of a condition with the same key. */
static void read_findings(struct report *report)
{
    json_t *entry, *sources[] = {json_object_get(report->json, REPORT_ENGINE_EVIDENCE),
                                 json_object_get(report->json, REPORT_EVIDENCE)};
    struct reported_finding *list = pool_take(
        &report->pool, json_object_size(sources[0]) + json_object_size(sources[1]), sizeof(*list));
    size_t count = 0;
    const char *key;
    for (size_t i = 0; i < COUNT(sources); i++) {
        json_object_foreach(sources[i], key, entry)
        {
            struct evidence_finding finding = {.end = json_integer_value(json_array_get(entry, 3))};
            int weight;
            if ((i && json_object_get(sources[0], key)) ||
                json_unpack(entry, "[iss]", &weight, &finding.object, &finding.text) || weight < 0)
                continue;
            finding.weight = weight;
            list[count++] = (struct reported_finding){key, finding};
        }
    }
    if (count)
        qsort(list, count, sizeof(*list), compare_findings);
    report->watch.findings = list;
    report->watch.finding_count = count;
    report->watch.has_findings = json_is_object(sources[1]);
}

static void read_fields(struct report *report)
{
    const json_t *json = report->json;
    const json_int_t duty = read_number(json, "duty");
    pool_clear(&report->pool);
    report->duty =
        duty == DUTY_IN_SERVICE || duty == DUTY_HANDED_OVER ? (enum duty)duty : DUTY_MAINTENANCE;
    report->owner = read_text(json_object_get(json, "owner"));
    report->reason = read_text(json_object_get(json, "reason"));
    report->since = read_number(json, "since");
    report->claim = read_number(json, REPORT_CLAIM);
    report->claimed = read_texts(&report->pool, json_object_get(json, REPORT_CLAIMED));
    report->ordered = (uint64_t)read_number(json, REPORT_ORDERED);
    report->answers = read_labels(&report->pool, json_object_get(json, REPORT_ANSWERS));
    report->remaining = read_labels(&report->pool, json_object_get(json, REPORT_REMAINING));
    report->move = read_move(&report->pool, json_object_get(json, REPORT_MOVE));
    report->watch =
        (struct reported_watch){.asks = json_object_get(json, REPORT_WATCH),
                                .harm = json_string_value(json_object_get(json, REPORT_WATCH)),
                                .unconfirmed = json_object_get(json, REPORT_UNCONFIRMED),
                                .haste = (enum evidence_haste)read_number(json, REPORT_HASTE)};
    read_findings(report);
}

/* Whole reports. */

struct report *report_new(json_t *json)
{
    if (!json_is_object(json)) {
        json_decref(json);
        return NULL;
    }
    struct report *report = xcalloc(1, sizeof(*report));
    report->json = json;
    read_fields(report);
    read_services(report);
    return report;
}

struct report *report_receive(const void *data, size_t size, int64_t *question)
{
    json_auto_t *json = json_loadb(data, size, 0, NULL);
    *question = read_number(json, REPORT_QUESTION);
    return json_object_get(json, REPORT_FRAGILE) ? report_new(TAKE(json)) : NULL;
}

struct report *report_copy_findings(const struct report *report)
{
    if (!report)
        return NULL;
    return report_new(json_pack(
        "{si so* so*}", "duty", (int)report->duty, REPORT_EVIDENCE,
        json_deep_copy(json_object_get(report->json, REPORT_EVIDENCE)), REPORT_ENGINE_EVIDENCE,
        json_deep_copy(json_object_get(report->json, REPORT_ENGINE_EVIDENCE))));
}

void report_free(struct report *report)
{
    if (!report)
        return;
    forget_services(report);
    pool_clear(&report->pool);
    json_decref(report->json);
    free(report);
}

/* A change of one service costs the same however many services there are. */
static void read_again(struct report *report, struct report_place place)
{
    static const char *const of_services[] = {REPORT_SIGHTS, REPORT_CLUSTER, REPORT_LOSSES,
                                              REPORT_DOWN_REAL_SERVERS, NULL};
    for (enum service_kind kind = 0; place.keys[2] && kind < SERVICE_KINDS; kind++) {
        if (strcmp(place.keys[1], service_keys[kind]) != 0)
            continue;
        const struct sections in = find_sections(report, kind);
        read_service((struct entry_of){report, &in, kind, place.keys[2]});
    }
    if (string_is_listed(place.keys[0], of_services))
        read_services(report);
    else if (!place.keys[2])
        read_fields(report);
}

bool report_put(struct report *report, struct report_place place, json_t *value)
{
    json_auto_t *owned = value;
    json_t *object = report->json;
    const char *const *key = place.keys;
    for (; key + 1 < place.keys + COUNT(place.keys) && key[1]; key++) {
        if (!json_object_get(object, *key))
            json_object_set_new(object, *key, json_object());
        object = json_object_get(object, *key);
    }
    const json_t *before = json_object_get(object, *key);
    if (owned == before || json_equal(owned, before))
        return false;
    if (owned)
        json_object_set(object, *key, owned);
    else
        json_object_del(object, *key);
    read_again(report, place);
    return true;
}

void report_put_all(struct report *report, json_t *fields)
{
    json_object_update(report->json, fields);
    read_fields(report);
    read_services(report);
}

json_t *report_encode(const struct report *report)
{
    return json_copy(report->json);
}
