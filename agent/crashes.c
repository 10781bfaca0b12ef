#include "agent/crashes.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/event/agent_conditions.h"
#include "agent/event/builder.h"
#include "base/file.h"
#include "base/log.h"
#include "base/milliseconds.h"
#include "base/timer.h"

/* So many crashes within the window raise the alarm. It ends after a window without a crash. */
#define CRASHES_MOST 3
#define WINDOW_MS 600000

struct crashes {
    uv_timer_t *calm;
    char path[PATH_MAX];
};

/* The file's content: times of milliseconds_now(), the latest first, or 0. */
struct history {
    int64_t times[CRASHES_MOST];
};

static void on_calm(uv_timer_t *timer)
{
    agent_fault_ends(timer->data, AGENT_CRASHING, AGENT_RESOURCE, NULL, NULL);
}

/* Add the last run's crash to the earlier ones. Return false if that run has ended in order. */
static bool read_history(const char *path, struct history *history)
{
    size_t size;
    AUTO_FREE char *data = file_read_at(AT_FDCWD, path, sizeof(*history), &size);
    const bool crashed = data;
    if (crashed && size == sizeof(*history))
        memcpy(history->times + 1, data, size - sizeof(*history->times));
    history->times[0] = crashed ? milliseconds_now() : 0;
    return crashed;
}

static void write_history(const char *path, const struct history *history)
{
    AUTO_CLOSE const int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || write(fd, history, sizeof(*history)) < 0)
        log_warning(AREA_AGENT, "cannot write %s, so a crash would go unnoticed", path);
}

void crashes_start(struct agent *agent)
{
    struct crashes *crashes = xcalloc(1, sizeof(*crashes));
    struct history history = {0};
    agent->crashes = crashes;
    snprintf(crashes->path, sizeof(crashes->path), "%s/crashes", agent->options.run_dir);
    crashes->calm = timer_new(&agent->loop, agent);
    if (read_history(crashes->path, &history)) {
        log_warning(AREA_AGENT, "the last run did not end in order");
        event_emit(agent, notice_new(agent, "noria-agent", "unexpected-restart"));
    }
    write_history(crashes->path, &history);
    const int64_t oldest = history.times[CRASHES_MOST - 1];
    if (!oldest || milliseconds_now() - oldest > WINDOW_MS) {
        on_calm(crashes->calm);
        return;
    }
    agent_fault_begins(agent, AGENT_CRASHING, AGENT_RESOURCE, NULL,
                       "The agent has crashed or was killed at least %d times within ten minutes.",
                       CRASHES_MOST);
    uv_timer_start(crashes->calm, on_calm, WINDOW_MS, 0);
}

void crashes_stop(struct agent *agent)
{
    struct crashes *crashes = agent->crashes;
    if (!crashes)
        return;
    if (!agent->failed)
        unlink(crashes->path);
    agent->crashes = NULL;
    timer_free(crashes->calm);
    free(crashes);
}
