/*
 * Reports whether a backend is up, and offers default callbacks for backends that need no start
 * or no step of a commit.
 */
#include "agent/core/backend.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/string_match.h"

/* Takes reason. */
static bool set_status(struct backend *backend, bool up, char *reason)
{
    uv_mutex_lock(&backend->lock);
    bool news = !backend->last_change || backend->up != up || !same_string(reason, backend->reason);
    if (!backend->last_change || backend->up != up)
        backend->last_change = clock_now();
    free(backend->reason);
    backend->up = up;
    backend->reason = reason;
    uv_mutex_unlock(&backend->lock);
    return news;
}

/* Takes reason. */
static void report(struct backend *backend, bool up, char *reason)
{
    struct agent *agent = backend->agent;
    AUTO_FREE char *why = xstrdup(reason);
    const bool first = !backend->last_change; /* no other thread writes it */
    if (set_status(backend, up, reason)) {
        if (up && first) /* a start that goes well is no news */
            log_info(AREA_AGENT, "backend %s is up", backend->ops->name);
        else if (up)
            log_notice(AREA_AGENT, "backend %s is up", backend->ops->name);
        else
            log_warning(AREA_AGENT, "backend %s is down: %s", backend->ops->name, why);
        if (agent && agent->backend_changed)
            agent->backend_changed(backend, up, why);
    }
}

void backend_report_up(struct backend *backend)
{
    report(backend, true, NULL);
}

enum outcome backend_start_at_once(struct backend *backend, const struct snapshot *running,
                                   struct error *err)
{
    backend_report_up(backend);
    return DONE;
}

void backend_step_nothing(struct backend *backend, struct backend_step *step)
{
    step_done(step, DONE);
}

void backend_report_down(struct backend *backend, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *reason = xvformat(format, args);
    va_end(args);
    report(backend, false, reason);
}
