#include "agent/transaction/storage_watch.h"

#include "agent/event/agent_conditions.h"
#include "agent/transaction/internal.h"
#include "base/state_folder.h"

#define TICK_MS 1000
#define TICKS_PER_PROBE 3

/*
 * The alarm's advice if writes fail with EROFS. The systemd unit has its own copy of the mount,
 * which stays read-only even after the file system has been remounted writable.
 */
#define RESTART_ADVICE " If this alarm outlasts a remount, run 'systemctl restart noriad'."

void storage_watch_judge(struct transactions *queue)
{
    struct agent *agent = queue->agent;
    const char *name, *folder = agent->options.state_dir;
    const int error = state_folder_fault(&name);
    if (error == queue->watch.error && !name == !queue->watch.name)
        return;
    queue->watch.error = error;
    queue->watch.name = name;
    if (!error)
        agent_fault_ends(agent, AGENT_STORAGE_FAILED, AGENT_RESOURCE, NULL, NULL);
    else if (name)
        agent_fault_begins(agent, AGENT_STORAGE_FAILED, AGENT_RESOURCE, NULL,
                           "Cannot write '%s' in the state folder %s: %s.", name, folder,
                           state_folder_strerror(error));
    else
        agent_fault_begins(agent, AGENT_STORAGE_FAILED, AGENT_RESOURCE, NULL,
                           "Cannot write to the state folder %s: %s. Commits are refused, and new "
                           "orders will not outlast a restart. Services and checks go on.%s",
                           folder, state_folder_strerror(error),
                           error == EROFS ? RESTART_ADVICE : "");
}

static void on_tick(uv_timer_t *timer)
{
    struct transactions *queue = timer->data;
    storage_watch_judge(queue);
    if (queue->agent->ending)
        return;
    if (++queue->watch.ticks % TICKS_PER_PROBE == 0 || queue->watch.error)
        state_folder_probe();
    if (!queue->watch.error || queue->watch.name)
        store_deferred(queue);
}

void storage_watch_start(struct transactions *queue)
{
    uv_timer_init(&queue->agent->loop, &queue->watch.timer);
    queue->watch.timer.data = queue;
    uv_timer_start(&queue->watch.timer, on_tick, TICK_MS, TICK_MS);
    queue->watch.error = -1; /* Force an update, because an alarm may remain from an earlier run. */
    storage_watch_judge(queue);
}

void storage_watch_stop(struct transactions *queue)
{
    if (queue && queue->watch.timer.data)
        uv_close((uv_handle_t *)&queue->watch.timer, NULL);
}
