#include "privilege/liveness.h"

#include <errno.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/stall.h"
#include "base/task.h"

/*
 * The polling intervals while waiting for an answer. Time is measured by counting polls, so that a
 * pause of the agent itself does not count against the server.
 */
#define FIRST_LOOKS_MS 100
#define LATER_LOOKS_MS 1000

/*
 * How long a server may leave a probe message unread before it counts as unresponsive. The three
 * limits apply if its process is stopped, if it is sleeping, and if it has not answered any request
 * yet.
 */
#define STOPPED_MS 200
#define SLEEPING_MS 3000
#define STARTING_MS 20000

static bool has_unread(int control)
{
    int size = 0;
    return !ioctl(control, SIOCOUTQ, &size) && size;
}

bool liveness_is_silent(struct liveness *liveness, int control)
{
    if (liveness->silent && !has_unread(control))
        liveness->silent = false;
    return liveness->silent;
}

bool liveness_is_late(const struct liveness *liveness, int control)
{
    return has_unread(control) && task_state(liveness->process) != TASK_RUNS;
}

/*
 * If the server has not read the last probe message, add the elapsed time to *late_ms. Otherwise
 * send the next probe.
 */
static void probe(struct liveness *liveness, int control, unsigned elapsed, unsigned *late_ms)
{
    if (!has_unread(control)) {
        liveness->silent = false;
        *late_ms = 0;
        send(control, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
        return;
    }
    const enum task_state state = task_state(liveness->process);
    const unsigned limit = state == TASK_STOPPED  ? STOPPED_MS
                           : state == TASK_SLEEPS ? SLEEPING_MS
                                                  : STARTING_MS;
    /*
     * Require the probe to be seen unread twice. The first time, it may be a probe that another
     * thread has only just sent.
     */
    const bool was_late = *late_ms;
    *late_ms += state == TASK_RUNS ? 0 : elapsed;
    if (was_late && *late_ms >= limit)
        liveness->silent = true;
}

bool liveness_await(struct liveness *liveness, int control, int connection, unsigned limit_ms)
{
    for (unsigned waited = 0, late_ms = 0; !limit_ms || waited < limit_ms;) {
        const unsigned pause = waited < LATER_LOOKS_MS ? FIRST_LOOKS_MS : LATER_LOOKS_MS;
        const int ready = poll(&(struct pollfd){.fd = connection, .events = POLLIN}, 1, (int)pause);
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready)
            return true;
        probe(liveness, control, pause, &late_ms);
        errno = EAGAIN;
        if (liveness->silent)
            return false;
        if (task_any_runs(liveness->process))
            stall_progress();
        else
            waited += pause;
    }
    errno = ETIMEDOUT;
    return false;
}

bool liveness_look(struct liveness *liveness, int control, unsigned elapsed)
{
    const bool before = liveness->late_ms >= STALL_MS;
    if (control >= 0 && elapsed && liveness->process)
        probe(liveness, control, elapsed, &liveness->late_ms);
    if (before != (liveness->late_ms >= STALL_MS))
        stall_set_child(liveness->name, !before);
    return liveness->late_ms;
}
