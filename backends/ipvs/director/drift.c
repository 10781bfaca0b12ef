#include "backends/ipvs/director/drift.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/reconcile.h"
#include "backends/ipvs/director/report.h"
#include "backends/ipvs/director/silence.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/reach.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/nat_ports.h"
#include "backends/ipvs/model/policy.h"
#include "base/array.h"
#include "base/stall.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define AWAY_MS 5000 /* until it is looked whether the director is up */
#define SOON_MS 2000 /* until what a start has left open is compared */
#define BUSY_MS 500  /* until it is tried again while another director is compared */
#define SLICE 32     /* services of one turn of the loop: some milliseconds */

/* The table is read this often while a service's real servers do not reply, or may not. */
#define OUTAGE_MS 8000

/* After a change of a forwarding method, the table is read so many times, with this pause. */
#define TRIALS 8
#define TRIAL_MS 2000

/* A service that seems to differ. */
struct suspect {
    struct ipvs_service_id id;
    char *name; /* Of its virtual server; NULL: it has none. Owned. */
};

struct ipvs_drift {
    struct ipvs_engine *engine;
    uv_timer_t timer;
    uint64_t interval; /* That the timer runs with, in milliseconds; 0: it does not. */
    bool claimed;      /* The table is ours alone. */
    bool due;          /* That is news: one comparison is wanted, whatever the interval. */
    uint64_t waited;   /* The part of the interval that early comparisons have covered. */
    unsigned trials;   /* How many of the TRIALS comparisons have yet to begin. */
    bool ended, closed;

    /* One comparison; while it is read, the helper thread's. */
    uv_work_t work;
    bool busy, reading;
    uv_sem_t read; /* Posted when the helper thread is done. */
    bool exclusive, repairs;
    struct snapshot *running; /* One reference. */
    int error;
    size_t ways, ways_ready;  /* Services of checks that the kernel has, and should have. */
    struct suspect *suspects; /* Owned. */
    size_t count, room;
    size_t next; /* The first one that was not looked at again. */
    struct ipvs_report report;
    struct ipvs_silence silence;
    char few_ports[IPVS_TEXT_SIZE]; /* See nat_ports.h. */
};

static struct ipvs_policy policy_of(const struct ipvs_engine *engine)
{
    return ipvs_policy_of(engine->backend->schema, engine->directors->running, engine->name);
}

static void clear_job(struct ipvs_drift *drift)
{
    for (size_t i = 0; i < drift->count; i++)
        free(drift->suspects[i].name);
    free(drift->suspects);
    snapshot_unref(drift->running);
    drift->suspects = NULL;
    drift->running = NULL;
    drift->count = drift->room = drift->next = 0;
    ipvs_report_clear(&drift->report);
}

/* -- On the helper thread --------------------------------------------------------------------- */

/* Leave out what is held and not desired: it is nobody's business unless the table is ours alone.
 */
static void drop_foreign(const struct ipvs_table *desired, struct ipvs_table *held)
{
    struct ipvs_index index;
    size_t kept = 0;
    ipvs_index_make(desired, &index);
    for (size_t i = 0; i < held->count; i++) {
        if (ipvs_index_find(&index, &held->services[i].id))
            held->services[kept++] = held->services[i];
        else /* what is held has no sorry servers */
            free(held->services[i].destinations);
    }
    held->count = kept;
    ipvs_index_clear(&index);
}

/* Note the services that operations are about; those of one service follow each other. */
static void note_suspects(struct ipvs_drift *drift, const struct ipvs_operations *operations)
{
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (i > 0 && ipvs_service_compare(operations->list[i - 1].id, operation->id) == 0)
            continue;
        struct suspect suspect = {.id = *operation->id};
        if (operation->service)
            suspect.name = xstrdup(leaf_value(operation->service->node, "name"));
        ARRAY_APPEND(drift->suspects, drift->count, drift->room, suspect);
    }
}

static int read_held(struct ipvs_engine *engine, struct ipvs_table *held)
{
    struct ipvs_lease lease;
    int error = ipvs_pool_take(engine->pool, &lease);
    if (error)
        return error;
    error = ipvs_read_table(lease.sock, held);
    ipvs_pool_give(engine->pool, &lease, error);
    return error;
}

/* What tells whether this node has a service's clients. It is read at the first question. */
struct presence {
    struct ipvs_engine *engine;
    const struct ipvs_table *desired;
    struct ipvs_index index;
    struct ipvs_reach reach;
    bool read, knows_addresses;
};

/* Clients stay away if the address is on another node, or if this node has given its route up. */
static bool has_clients(void *arg, const struct ipvs_service_id *id)
{
    struct presence *presence = arg;
    size_t routes;
    if (!presence->read) {
        presence->read = true;
        presence->knows_addresses = !ipvs_reach_read(presence->engine->path, &presence->reach);
        ipvs_index_make(presence->desired, &presence->index);
    }
    const struct ipvs_service *service = ipvs_index_find(&presence->index, id);
    if (!service)
        return true;
    const struct ip_address address = ip_of_octets(id->family, service->id.address);
    const enum ipvs_offer_status offer = ipvs_announcer_state(
        presence->engine->announcer, leaf_value(service->node, "name"), &routes, NULL);
    return offer != IPVS_OFFER_DRAINED && offer != IPVS_OFFER_NOT_READY &&
           (!service->id.protocol || !presence->knows_addresses ||
            ipvs_reach_is_local(&presence->reach, &address));
}

static void compare(uv_work_t *work)
{
    struct ipvs_drift *drift = work->data;
    struct ipvs_engine *engine = drift->engine;
    struct ipvs_table desired = {0}, held = {0};
    struct ipvs_operations operations = {0};

    stall_work_begin("IPVS");
    drift->error = read_held(engine, &held);
    stall_work_end();
    drift->ways = ipvs_ways_leave_out(&held);
    if (!drift->error) {
        ipvs_engine_desire(engine, drift->running, false, &desired);
        if (!drift->exclusive)
            drop_foreign(&desired, &held);
        ipvs_steer(engine, &desired, &held, drift->repairs);
        ipvs_plan(&desired, &held, &operations);
        note_suspects(drift, &operations);
        struct presence presence = {.engine = engine, .desired = &desired};
        ipvs_silence_find(engine->path, &held, &drift->silence, has_clients, &presence);
        ipvs_index_clear(&presence.index);
        ipvs_reach_clear(&presence.reach);
        ipvs_nat_ports_find_low(&desired, &held, drift->few_ports);
    }
    ipvs_operations_clear(&operations);
    ipvs_table_clear(&held);
    ipvs_table_clear(&desired);
    uv_sem_post(&drift->read);
}

/* -- On the core thread: what differs indeed --------------------------------------------------- */

/* What differs, of one slice of the suspects. */
struct slice {
    struct ipvs_service_id ids[SLICE];
    size_t count;
    struct ipvs_table desired, held;
    struct ipvs_operations operations;
};

/* Whether a virtual server stands for a service; one of its group may. */
static bool stands_for(const struct ipvs_engine *engine, const struct lyd_node *node,
                       const struct ipvs_service_id *id)
{
    struct ipvs_ids ids;
    bool found = false;
    if (!ipvs_engine_serves(engine, node))
        return false;
    ipvs_ids_of(node, &ids, NULL);
    for (size_t i = 0; i < ids.count && !found; i++)
        found = ipvs_service_compare(&ids.list[i], id) == 0;
    ipvs_ids_clear(&ids);
    return found;
}

/* Whether any virtual server stands for a service by now. */
static bool is_configured(const struct ipvs_engine *engine, const struct ipvs_service_id *id)
{
    const struct snapshot *running = engine->directors->running;
    EACH_ENTRY(engine->backend->schema, running, SERVERS, entry)
        if (stands_for(engine, entry->node, id))
            return true;
    return false;
}

/* Move those services of a virtual server that are suspects to the slice; free the others. */
static void pick(struct ipvs_table *all, const struct suspect *suspects, size_t count,
                 struct slice *slice)
{
    for (size_t i = 0; i < all->count; i++) {
        struct ipvs_service *service = &all->services[i];
        size_t s = 0;
        while (s < count && ipvs_service_compare(&suspects[s].id, &service->id) != 0)
            s++;
        if (s == count)
            continue;
        *ipvs_table_add(&slice->desired) = *service;
        service->destinations = service->sorry = NULL;
        slice->ids[slice->count++] = service->id;
    }
    ipvs_table_clear(all);
}

/* Take suspects of one name into the slice, unless the configuration has changed for them. */
static void take_suspects(struct ipvs_engine *engine, const struct suspect *suspects, size_t count,
                          struct slice *slice)
{
    struct ipvs_table all = {0};
    if (!suspects->name) {
        if (!is_configured(engine, &suspects->id))
            slice->ids[slice->count++] = suspects->id;
        return;
    }
    const struct entry *entry = ipvs_steered_entry(engine->directors, suspects->name);
    if (!entry || !ipvs_engine_serves(engine, entry->node))
        return;
    ipvs_desired_services(entry, &all, NULL);
    pick(&all, suspects, count, slice);
}

/* How many suspects from one on are services of the same virtual server. */
static size_t same_name(const struct suspect *suspects, size_t count)
{
    size_t same = 1;
    while (suspects->name && same < count && suspects[same].name &&
           strcmp(suspects[same].name, suspects->name) == 0)
        same++;
    return same;
}

static int plan_slice(struct ipvs_drift *drift, struct slice *slice)
{
    struct ipvs_engine *engine = drift->engine;
    size_t end = drift->count - drift->next < SLICE ? drift->count : drift->next + SLICE;
    while (drift->next < end) {
        const struct suspect *suspects = &drift->suspects[drift->next];
        size_t count = same_name(suspects, end - drift->next);
        take_suspects(engine, suspects, count, slice);
        drift->next += count;
    }
    int error = ipvs_engine_read(engine, slice->ids, slice->count, &slice->held);
    if (error)
        return error;
    ipvs_steer(engine, &slice->desired, &slice->held, policy_of(engine).repair);
    ipvs_plan(&slice->desired, &slice->held, &slice->operations);
    return 0;
}

static void free_slice(struct slice *slice)
{
    ipvs_operations_clear(&slice->operations);
    ipvs_table_clear(&slice->held);
    ipvs_table_clear(&slice->desired);
}

/* A service that is missing is one difference, whatever real servers it would have. */
static bool is_told_already(const struct ipvs_operation *operation)
{
    return ipvs_on_destination(operation) && !operation->old_service;
}

static void tell_setting(void *arg, const char *difference, bool repaired)
{
    struct ipvs_drift *drift = arg;
    ipvs_report_add(drift->engine, &drift->report, false, difference, repaired);
}

/*
 * A change of the agent's own may be on its way to the kernel while the table is compared: to bring
 * it there early is no repair.
 */
static bool is_drift(const struct ipvs_operation *operation)
{
    return !is_told_already(operation) && (operation->undoes || operation->result != 0);
}

static int look_again(struct ipvs_drift *drift)
{
    struct ipvs_engine *engine = drift->engine;
    struct slice slice = {0};
    int error = plan_slice(drift, &slice);
    if (!error && slice.operations.count && policy_of(engine).repair) {
        ipvs_engine_run(engine, &slice.operations, true);
        ipvs_steered_settle(engine, &slice.desired, &slice.operations);
        engine->generation++;
    }
    for (size_t i = 0; i < slice.operations.count && !error; i++)
        if (is_drift(&slice.operations.list[i]))
            ipvs_report_operation(engine, &drift->report, &slice.operations.list[i]);
    free_slice(&slice);
    return error;
}

/* -- Its end ---------------------------------------------------------------------------------- */

static void on_timer(uv_timer_t *timer);

static void arm(struct ipvs_drift *drift, uint64_t milliseconds)
{
    if (!drift->ended && (drift->interval || drift->due || drift->busy))
        uv_timer_start(&drift->timer, on_timer, milliseconds, 0);
}

static void report_silence(struct ipvs_engine *engine, struct ipvs_silence *silence)
{
    const struct ipvs_observation observation = {.topic = IPVS_TOPIC_SILENCE,
                                                 .director = engine->name,
                                                 .silence = {&silence->nat, &silence->direct}};
    ipvs_directors_report(engine->directors, &observation);
    uv_mutex_lock(&engine->lock);
    free(engine->outages.list);
    engine->outages = silence->outages;
    uv_mutex_unlock(&engine->lock);
    silence->outages = (struct ipvs_outages){0};
}

static void arm_next(struct ipvs_drift *drift)
{
    const uint64_t rest = drift->interval - MIN(drift->waited, drift->interval);
    const uint64_t pause = drift->trials ? TRIAL_MS : OUTAGE_MS;
    const bool early =
        (drift->trials || drift->engine->outages.count || drift->silence.has_doubts) &&
        rest > pause;
    drift->silence.early = early;
    drift->waited = early ? drift->waited + pause : 0;
    arm(drift, drift->due ? BUSY_MS : early ? pause : rest);
}

static void end_comparison(struct ipvs_drift *drift, int error)
{
    struct ipvs_engine *engine = drift->engine;
    if (error)
        log_warning(AREA_IPVS, "director %s could not be compared with its configuration: %s",
                    engine->name, ipvs_explain_down(error));
    if (!error && !drift->ended && engine->member) {
        bool repair = policy_of(engine).repair;
        ipvs_report_comparison(engine, &drift->report, repair);
        report_silence(engine, &drift->silence);
        const struct ipvs_observation ports = {.topic = IPVS_TOPIC_NAT_PORTS,
                                               .director = engine->name,
                                               .few_ports =
                                                   *drift->few_ports ? drift->few_ports : NULL};
        ipvs_directors_report(engine->directors, &ports);
        ipvs_announcer_compared(engine->announcer);
        ipvs_ways_compare(engine, drift->ways, drift->ways_ready);
    }
    clear_job(drift);
    drift->busy = false;
    arm_next(drift);
}

/* One turn of the loop: a slice of the suspects, then, for the rest, another turn. */
static void take_turn(struct ipvs_drift *drift)
{
    int error = 0;
    if (!drift->engine->sock)
        error = ENOTCONN;
    else if (drift->next < drift->count)
        error = look_again(drift);
    if (error && error != ENOTCONN && error != ENOMEM)
        ipvs_engine_lost(drift->engine, error);
    if (!error && drift->next == drift->count)
        ipvs_tuning_compare(drift->engine, policy_of(drift->engine).repair, tell_setting, drift);
    if (error || drift->next == drift->count)
        end_comparison(drift, error);
    else
        arm(drift, 0);
}

/* Free what was ended, once nothing of it is under way. */
static void free_ended(struct ipvs_drift *drift)
{
    if (!drift->closed || drift->reading)
        return;
    clear_job(drift);
    ipvs_silence_clear(&drift->silence);
    uv_sem_destroy(&drift->read);
    ipvs_engine_unref(drift->engine);
    free(drift);
}

static void on_compared(uv_work_t *work, int status)
{
    struct ipvs_drift *drift = work->data;
    drift->reading = false;
    if (drift->ended) {
        free_ended(drift);
        return;
    }
    drift->engine->directors->comparing = false;
    uv_sem_wait(&drift->read);
    /* The family is gone, or another, after its module was loaded again. */
    if (drift->error == ENOENT && drift->engine->sock)
        ipvs_engine_lost(drift->engine, drift->error);
    if (status || drift->error)
        end_comparison(drift, drift->error ? drift->error : ECANCELED);
    else
        take_turn(drift);
}

static void begin_comparison(struct ipvs_drift *drift)
{
    struct ipvs_engine *engine = drift->engine;
    struct ipvs_directors *directors = engine->directors;
    /* One at a time: helper threads also write the journal. */
    if (!engine->sock || directors->comparing) {
        arm(drift, engine->sock ? BUSY_MS : drift->interval ? drift->interval : AWAY_MS);
        return;
    }
    drift->due = false;
    drift->silence.new_method = drift->trials != 0;
    if (drift->trials)
        drift->trials--;
    drift->running = snapshot_ref(directors->running);
    drift->exclusive = policy_of(engine).exclusive;
    drift->repairs = policy_of(engine).repair;
    drift->ways_ready = ipvs_ways_ready(engine);
    drift->work.data = drift;
    drift->busy = drift->reading = directors->comparing =
        uv_queue_work(engine->backend->loop, &drift->work, compare, on_compared) == 0;
    if (!drift->busy) {
        clear_job(drift);
        arm(drift, drift->interval);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct ipvs_drift *drift = timer->data;
    if (drift->busy)
        take_turn(drift);
    else
        begin_comparison(drift);
}

/* -- Begin and end ---------------------------------------------------------------------------- */

void ipvs_drift_schedule(struct ipvs_drift *drift)
{
    const struct ipvs_policy policy = policy_of(drift->engine);
    bool news = policy.exclusive && !drift->claimed;
    drift->claimed = policy.exclusive;
    drift->due = drift->due || news;
    if (policy.reconcile_interval == drift->interval && !news)
        return;
    drift->interval = policy.reconcile_interval;
    if (drift->busy)
        return; /* its end arms the timer */
    uv_timer_stop(&drift->timer);
    arm(drift, drift->due ? BUSY_MS : drift->interval);
}

void ipvs_drift_soon(struct ipvs_drift *drift)
{
    drift->due = true;
    if (drift->busy)
        return; /* its end arms the timer */
    uv_timer_stop(&drift->timer);
    arm(drift, SOON_MS);
}

void ipvs_drift_try_method(struct ipvs_drift *drift)
{
    if (!drift || !drift->interval)
        return;
    drift->trials = TRIALS;
    if (!drift->busy)
        arm(drift, BUSY_MS);
}

struct ipvs_drift *ipvs_drift_begin(struct ipvs_engine *engine)
{
    struct ipvs_drift *drift = xcalloc(1, sizeof *drift);
    uv_sem_init(&drift->read, 0);
    uv_timer_init(engine->backend->loop, &drift->timer);
    drift->timer.data = drift;
    drift->engine = ipvs_engine_ref(engine);
    ipvs_drift_schedule(drift);
    return drift;
}

static void on_closed(uv_handle_t *handle)
{
    struct ipvs_drift *drift = handle->data;
    drift->closed = true;
    free_ended(drift);
}

void ipvs_drift_wait(struct ipvs_drift *drift)
{
    if (!drift || !drift->reading)
        return;
    uv_sem_wait(&drift->read);
    uv_sem_post(&drift->read);
}

void ipvs_drift_end(struct ipvs_drift *drift)
{
    drift->ended = true;
    if (drift->reading)
        drift->engine->directors->comparing = false;
    uv_close((uv_handle_t *)&drift->timer, on_closed);
}
