#include "agent/event/status_watch.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "agent/event/builder.h"
#include "agent/event/verdict.h"
#include "base/milliseconds.h"
#include "base/processor_time.h"
#include "base/state_file.h"

/* The least pause between two samples. A new status counts when two samples in a row have it. */
#define PERIOD_MS 2000

/* A warning has to last longer, so that the restart of another member's agent tells nobody. */
#define WARNING_MS 10000

/* On a large node, a pause lasts so many times as long as a sample: at rest, and before a change.
 */
#define IDLE_SHARE 300
#define BUSY_SHARE 15

/* For so long after the start, a better status may only mean that a fault was not found yet. */
#define STARTING_MS 35000

struct status_watch {
    struct agent *agent;
    uv_timer_t timer;
    uv_work_t work;
    bool working;
    struct state_file *file;
    int64_t started;
    enum node_status told; /* The status of the last event, also that of an earlier run. */
    enum node_status last; /* The status of the last sample. */
    int64_t last_since;    /* When the samples began to have that status. */
    uv_mutex_t sampling;   /* Held during a sample; guards `stopped`. */
    bool stopped;
    /* The helper thread's results. */
    struct verdict sample;
    int64_t cost_ms;
};

static bool write_told(FILE *stream, const void *arg)
{
    return fputs(verdict_status_name(((const struct status_watch *)arg)->told), stream) >= 0;
}

static enum outcome read_told(void *arg, char *data, size_t size, struct error *err)
{
    struct status_watch *watch = arg;
    for (enum node_status status = NODE_WELL; status <= NODE_CRITICAL; status++)
        if (!strcmp(data, verdict_status_name(status)))
            watch->told = watch->last = status;
    return DONE;
}

static bool is_news(const struct status_watch *watch)
{
    const int64_t now = milliseconds_now();
    if (watch->last < watch->told)
        return now - watch->started >= STARTING_MS;
    return watch->last > watch->told &&
           (watch->last == NODE_CRITICAL || now - watch->last_since >= WARNING_MS);
}

static void tell(struct status_watch *watch)
{
    const struct verdict *sample = &watch->sample;
    struct lyd_node *notice = notice_new(watch->agent, "noria-alarms", "status-change");
    notice_add(notice, "status", verdict_status_name(sample->status));
    notice_add(notice, "former-status", verdict_status_name(watch->told));
    notice_add(notice, "summary", sample->summary);
    event_emit(watch->agent, notice);
    log_notice(AREA_EVENT, "the status is %s: %s", verdict_status_name(sample->status),
               sample->summary);
    watch->told = sample->status;
    state_file_changed(watch->file);
}

static void free_watch(uv_handle_t *timer)
{
    struct status_watch *watch = timer->data;
    uv_mutex_destroy(&watch->sampling);
    free(watch);
}

static void take_sample(uv_work_t *work)
{
    struct status_watch *watch = work->data;
    const int64_t began = processor_ms();
    uv_mutex_lock(&watch->sampling);
    if (!watch->stopped)
        verdict_read(watch->agent, &watch->sample);
    uv_mutex_unlock(&watch->sampling);
    watch->cost_ms = processor_ms() - began;
}

static void on_due(uv_timer_t *timer);

static void on_sampled(uv_work_t *work, int result)
{
    struct status_watch *watch = work->data;
    watch->working = false;
    if (watch->stopped) {
        uv_close((uv_handle_t *)&watch->timer, free_watch);
        return;
    }
    if (!watch->agent->ending) {
        if (watch->sample.status != watch->last)
            watch->last_since = milliseconds_now();
        else if (is_news(watch))
            tell(watch);
        watch->last = watch->sample.status;
    }
    const int64_t pause = watch->cost_ms * (watch->last == watch->told ? IDLE_SHARE : BUSY_SHARE);
    uv_timer_start(&watch->timer, on_due, (uint64_t)MAX(pause, PERIOD_MS), 0);
}

static void on_due(uv_timer_t *timer)
{
    struct status_watch *watch = timer->data;
    watch->working = !uv_queue_work(timer->loop, &watch->work, take_sample, on_sampled);
}

void status_watch_start(struct agent *agent)
{
    static const struct state_file_type type = {.name = "status",
                                                .what = "changes of the status",
                                                .area = AREA_EVENT,
                                                .limit = 4096,
                                                .delay_ms = 1,
                                                .write = write_told,
                                                .read = read_told};
    struct status_watch *watch = xcalloc(1, sizeof(*watch));
    watch->file = state_file_open(&type, &agent->loop, agent->options.state_dir, watch);
    watch->agent = agent;
    /* After a run that ended well, each fault is one that this run has found. */
    watch->started = watch->told == NODE_WELL ? -STARTING_MS : milliseconds_now();
    watch->timer.data = watch->work.data = watch;
    uv_mutex_init(&watch->sampling);
    uv_timer_init(&agent->loop, &watch->timer);
    uv_timer_start(&watch->timer, on_due, PERIOD_MS, 0);
    agent->status_watch = watch;
}

void status_watch_stop(struct agent *agent)
{
    struct status_watch *watch = agent->status_watch;
    if (!watch)
        return;
    agent->status_watch = NULL;
    uv_mutex_lock(&watch->sampling);
    watch->stopped = true;
    uv_mutex_unlock(&watch->sampling);
    state_file_close(watch->file);
    if (!watch->working)
        uv_close((uv_handle_t *)&watch->timer, free_watch);
}
