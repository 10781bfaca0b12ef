/*
 * The start of steering, and its end.
 */
#include <stdlib.h>

#include "agent/orders/starts.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "agent/steering/member_drain.h"
#include "agent/steering/questions.h"
#include "agent/steering/removed.h"
#include "agent/steering/underway.h"
#include "agent/transaction/transaction.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/timer.h"

/* How long verdicts wait to be stored with others. */
#define VERDICTS_MS 3000
#define VERDICTS_MAX ((size_t)1 << 30)

static void closed(uv_handle_t *turn)
{
    struct steering *steering = turn->data;
    steering_table_clear(&steering->table);
    progress_clear(&steering->progress);
    standing_clear(&steering->standing);
    ways_close(steering->ways);
    uv_mutex_destroy(&steering->lock);
    free(steering);
}

static void on_turn(uv_idle_t *turn)
{
    struct steering *steering = turn->data;
    uv_idle_stop(turn);
    /* The group starts later than steering, and before the loop. */
    if (!steering->shared && steering->agent->group)
        shared_orders_open(steering);
    shared_orders_turn(steering);
    order_starts_save();
    serving_enforce(steering);
    steering_tell(steering);
    replies_send(steering);
    hosts_check(steering);
}

static bool write_verdicts(FILE *stream, const void *arg)
{
    const struct steering *steering = arg;
    return steering_write_verdicts(stream, &steering->table);
}

static enum outcome read_verdicts(void *arg, char *data, size_t size, struct error *err)
{
    struct steering *steering = arg;
    return steering_read_verdicts(&steering->table, data, size, err);
}

static const struct state_file_type verdicts = {
    .name = "verdicts",
    .what = "check results",
    .advice = "Checks find them anew.",
    .area = AREA_STEERING,
    .limit = VERDICTS_MAX,
    .delay_ms = VERDICTS_MS,
    .write = write_verdicts,
    .read = read_verdicts,
};

void steering_start(struct agent *agent)
{
    struct steering *steering = xcalloc(1, sizeof(*steering));
    uv_mutex_init(&steering->lock);
    steering->agent = agent;
    steering->on_turn = on_turn;
    uv_idle_init(&agent->loop, &steering->turn);
    steering->turn.data = steering;
    steering->look = timer_new(&agent->loop, steering);
    /* The clock makes the questions higher than those from before a restart. */
    steering->progress =
        (struct group_progress){.question = clock_now(), .started = uv_hrtime(), .due = true};
    agent->steering = steering;
    steering->ways = ways_open(agent->options.run_dir);
    serving_open(steering);
    order_starts_open(&agent->loop, agent->options.state_dir);
    steering->serial = clock_now(); /* No answer from before a restart matches a new question. */
    steering->starting = true;
    steering_orders_open(steering);
    drains_open(steering);
    removed_open(steering);
    steering->verdicts =
        state_file_open(&verdicts, &agent->loop, agent->options.state_dir, steering);
    steering_forget(steering, NULL);
    steering->starting = false;
    steering->typed_differed = steering_typed(agent) != agent->running;
    steering->transactions =
        (struct transactions_follower){.ended = steering_transaction_ended, .arg = steering};
    transactions_follow(agent->transactions, &steering->transactions);
    steering->typed = (struct transactions_follower){
        .ended = steering_typed_changed, .arg = steering, .of_running = true};
    transactions_follow(agent->transactions, &steering->typed);
    steering->renames = (struct rename_follower){.told = steering_renamed, .arg = steering};
    renames_follow(agent->transactions, &steering->renames);
    member_drain_open(steering);
    steering_soon(steering);
    if (steering->table.records.count)
        log_info(AREA_STEERING, "restored check results and orders of %zu real servers",
                 steering->table.records.count);
}

void steering_stop(struct agent *agent)
{
    struct steering *steering = agent->steering;
    if (!steering)
        return;
    steering->stopping = true;
    member_drain_close(steering);
    questions_review(steering);
    waits_stop(steering);
    replies_send(steering);
    serving_close(steering);
    removed_close(steering);
    steering_orders_close(steering);
    shared_orders_close(steering);
    underway_clear(steering);
    state_file_close(steering->drains);
    state_file_close(steering->verdicts);
    order_starts_close();
    transactions_unfollow(agent->transactions, &steering->transactions);
    transactions_unfollow(agent->transactions, &steering->typed);
    renames_unfollow(agent->transactions, &steering->renames);
    agent->steering = NULL;
    timer_free(steering->look);
    uv_close((uv_handle_t *)&steering->turn, closed);
}
