/*
 * What every backend uses: its status, and how it adds state to a reader's tree.
 */
#include "agent/core/backend.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/schema/libyang.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/string_match.h"

/* A value of state that does not fit is logged again after so many nanoseconds. */
#define UNFIT_PAUSE (UINT64_C(60) * 1000000000)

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

/* The container of a name, which need not end with a zero, below a node; made if it is not there.
 */
static struct lyd_node *container_of(struct lyd_node *node, const char *name, size_t length)
{
    char made[64];
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (child->schema && !strncmp(child->schema->name, name, length) &&
            !child->schema->name[length])
            return child;
    }
    snprintf(made, sizeof(made), "%.*s", (int)length, name);
    return lyd_new_inner(node, NULL, made, 0, &child) ? NULL : child;
}

/*
 * A value that does not fit its leaf is left out: it must not keep all else from readers. Each is
 * logged once in a while, as state is read again and again.
 */
static void log_unfit(const struct lyd_node *node, const char *name, const char *value)
{
    static atomic_uint_fast64_t last_told;
    static _Atomic(const void *) last_leaf;
    uint64_t now = uv_hrtime();
    if (atomic_load(&last_told) && now - atomic_load(&last_told) < UNFIT_PAUSE &&
        atomic_load(&last_leaf) == name)
        return;
    atomic_store(&last_told, now);
    atomic_store(&last_leaf, name);
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    if (node->schema && !lys_find_child(node->schema, node->schema->module, name, 0, 0, 0))
        log_error(AREA_AGENT, "no YANG module has the leaf %s/%s", path ? path : "", name);
    else
        log_warning(AREA_AGENT, "the state %s/%s is left out: it cannot hold \"%s\"",
                    path ? path : "", name, value);
    free(path);
}

static LY_ERR add_text(struct lyd_node *parent, const char *name, const char *value)
{
    return lyd_new_term(parent, NULL, name, value, 0, NULL);
}

/* @param add How libyang makes a leaf of a text: add_text() or libyang_add_canonical(). */
static enum outcome add_leaf(struct lyd_node *node, const char *name, const char *value,
                             LY_ERR (*add)(struct lyd_node *, const char *, const char *),
                             struct error *err)
{
    const char *slash;
    while ((slash = strchr(name, '/'))) {
        node = container_of(node, name, (size_t)(slash - name));
        if (!node)
            return fail_memory(err);
        name = slash + 1;
    }
    LY_ERR failed = add(node, name, value);
    if (failed == LY_EMEM)
        return fail_memory(err);
    if (failed)
        log_unfit(node, name, value);
    return DONE;
}

enum outcome state_add(struct lyd_node *node, const char *name, const char *value,
                       struct error *err)
{
    return add_leaf(node, name, value, add_text, err);
}

enum outcome state_add_number(struct lyd_node *node, const char *name, uint64_t value,
                              struct error *err)
{
    /* A large read makes 100,000s of these: no printf() here, and none in libyang after it. */
    char text[24], *at = text + sizeof(text);
    *--at = '\0';
    do
        *--at = (char)('0' + value % 10);
    while (value /= 10);
    return add_leaf(node, name, at, libyang_add_canonical, err);
}

enum outcome state_add_time(struct lyd_node *node, const char *name, int64_t nanoseconds,
                            struct error *err)
{
    char text[CLOCK_TEXT_SIZE];
    return state_add(node, name, clock_text(clock_restated(nanoseconds), text), err);
}
