/*
 * Verdicts, and quorums.
 */
#include "agent/steering/internal.h"

/* The pause between two hasty writes, for each record: large tables take long to print. */
#define PAUSE_NS 30000

static void store_at_once(struct steering *steering);

static void on_stored(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    struct steering_haste *haste = (struct steering_haste *)waiter;
    struct steering *steering = haste->steering;
    haste->steering = NULL;
    if (haste->again && outcome == DONE)
        store_at_once(steering);
}

/*
 * For a change that the engine follows. After a crash, an older verdict would undo the change, and
 * the start would take it for another program's.
 */
static void store_at_once(struct steering *steering)
{
    struct steering_haste *haste = &steering->haste;
    const uint64_t now = uv_hrtime();
    haste->again = haste->steering;
    if (haste->steering || steering->stopping || now < haste->next)
        return;
    *haste = (struct steering_haste){.waiter.stored = on_stored,
                                     .steering = steering,
                                     .next = now + steering->table.records.count * PAUSE_NS};
    state_file_store(steering->verdicts, &haste->waiter);
}

static int32_t weight_of(const struct steering_verdict *verdict)
{
    return verdict->health == STEERING_UP ? verdict->weight : STEERING_WEIGHT_CONFIGURED;
}

/* Most verdicts cannot change who serves: that a real server which served unchecked is up. */
static bool matters(const struct steering_record *record, const struct steering_verdict *next)
{
    const struct steering_verdict *last = &record->verdict;
    const bool any_down = last->health == STEERING_DOWN || next->health == STEERING_DOWN;
    const bool falls_back = record->sorry || record->service->quorum_lost;
    return last->is_new != next->is_new || last->may_stay != next->may_stay ||
           last->ramp_step != next->ramp_step || weight_of(last) != weight_of(next) ||
           last->failure != next->failure || last->port_is_dead != next->port_is_dead ||
           last->has_other_role != next->has_other_role ||
           ((any_down || falls_back) &&
            (last->health != next->health || last->inhibit != next->inhibit));
}

void steering_set_verdict(struct agent *agent, const struct steering_key *key,
                          const struct steering_verdict *verdict)
{
    struct steering *steering = agent->steering;
    struct steering_record *record = steering ? steering_table_find(&steering->table, key) : NULL;
    if (!steering || (!record && steering_verdict_is_empty(verdict)) ||
        !(record = steering_record_for(steering, key)))
        return;
    const bool changes = matters(record, verdict);
    struct steering_service *service = record->service;
    const bool proves = verdict->fresh && !record->verdict.fresh;
    uv_mutex_lock(&steering->lock);
    record->verdict = *verdict;
    record->recalled = false;
    if (!steering_verdict_is_empty(verdict))
        record->unconfirmed = steering_is_unconfirmed(steering);
    else
        record->verdict = (struct steering_verdict){.weight = STEERING_WEIGHT_CONFIGURED};
    steering_tidy(steering, record);
    uv_mutex_unlock(&steering->lock);
    if (changes) {
        steering_note(steering, service);
        store_at_once(steering);
    }
    for (struct steering_follower *one = steering->followers; one && proves; one = one->next)
        if (one->proven)
            one->proven(one->arg, key->virtual_server);
    state_file_changed(steering->verdicts);
}

void steering_set_quorum_lost(struct agent *agent, const char *virtual_server, bool lost,
                              bool otherwise)
{
    struct steering *steering = agent->steering;
    struct steering_key key = {.virtual_server = virtual_server};
    struct steering_service *service =
        steering ? steering_table_service(&steering->table, virtual_server) : NULL;
    if (service)
        service->recalled = false;
    if (!steering || lost == (service && service->quorum_lost) ||
        (!service && !steering_is_known(steering, &key)))
        return;
    uv_mutex_lock(&steering->lock);
    if (!service)
        service = steering_table_add_service(&steering->table, virtual_server);
    service->quorum_lost = lost;
    service->otherwise = otherwise;
    service->unconfirmed = lost && steering_is_unconfirmed(steering);
    uv_mutex_unlock(&steering->lock);
    steering_note(steering, service);
    store_at_once(steering);
    state_file_changed(steering->verdicts);
}
