#include "backends/cluster/pacemaker/stopping.h"

#include <string.h>

#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/document.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

/*
 * The first QUICK_LOOKS polls happen without delay, since most stops are quick. Each later poll
 * first runs 'crm_resource --wait', which itself polls every 2 seconds.
 */
#define QUICK_LOOKS 4
#define WAIT_S 2

/* A summary of the resources that are to be removed, but are still running. */
struct active {
    const char *name; /* The name of one such resource, or NULL if all have stopped. */
    bool several;
    bool managed; /* pacemaker can act on at least one of the resources. */
};

/*
 * Return whether a resource has not fully stopped. crm_mon shows no node for a resource while a
 * stop or a probe is in progress, so the attributes 'role' and 'pending' are checked too.
 */
static bool is_active(const struct lyd_node *resource)
{
    return !same_string(document_attribute(resource, "role"), "Stopped") ||
           document_attribute(resource, "pending") || document_child(resource, "node");
}

static void find_active(const struct lyd_node *parent, const struct cib_leaving *leaving,
                        bool parent_leaves, struct active *active)
{
    DOCUMENT_EACH(child, parent) {
        const char *name = document_attribute(child, "id");
        const bool leaves = parent_leaves || cib_leaving_has(leaving, name);
        if (strcmp(document_name(child), "resource") != 0) {
            find_active(child, leaving, leaves, active);
        } else if (name && leaves && is_active(child)) {
            active->several |= active->name && strcmp(active->name, name) != 0;
            active->managed |= document_says(child, "managed") && !document_says(child, "blocked");
            active->name = name;
        }
    }
}

static void look(struct stopping *stopping);

/*
 * Check the latest cluster state, and either finish or poll again. If only one resource is still
 * running, and it is blocked or in maintenance, do not wait for it: a single resource has no stop
 * order to respect.
 */
static void on_state(void *arg, enum outcome outcome, bool settled, struct error *err)
{
    struct stopping *stopping = arg;
    const struct cib_leaving *leaving = stopping->leaving;
    const struct lyd_node *resources = document_child(*stopping->status, "resources");
    struct active active = {0};
    find_active(resources, leaving, false, &active);
    if (outcome == DONE && !resources)
        outcome = fail(err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                       "Cannot see whether the resources that this removes have stopped: pacemaker "
                       "does not answer.");
    if (outcome != DONE || !active.name || !(active.managed || active.several || leaving->replaced))
        stopping->done(stopping->arg, outcome, err);
    else if (!settled && stopping->looks < leaving->seconds &&
             milliseconds_now() < stopping->deadline)
        look(stopping);
    else
        stopping->done(
            stopping->arg,
            fail(err, TAG_IN_USE, CLUSTER_TOP,
                 "The cluster has not stopped the resource %s, so nothing is removed. End "
                 "any maintenance, and clean up failed resources: 'noria cluster' shows both.",
                 active.name),
            err);
}

static void look(struct stopping *stopping)
{
    const struct cluster_command command = {.verb = CLUSTER_SETTLE,
                                            .wait = stopping->looks++ < QUICK_LOOKS ? 0 : WAIT_S,
                                            .done = on_state,
                                            .arg = stopping};
    pacemaker_commands_begin(stopping->commands, &command);
}

void stopping_wait(struct stopping *stopping)
{
    stopping->deadline = milliseconds_now() + (int64_t)stopping->leaving->seconds * 1000;
    look(stopping);
}
