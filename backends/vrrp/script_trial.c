#include "backends/vrrp/script_trial.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/program/command.h"
#include "agent/readiness/evidence.h"
#include "agent/watch/watch.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/vrrp.h"
#include "base/command_line.h"
#include "privilege/companion.h"
#include "privilege/hook.h"

#define SCRIPTS VRRP_TOP "/script"

/* The other members wait for this step. A slower script is left to the watch. */
#define LIMIT_MS 3000

/* The runs for one step. */
struct trial {
    struct backend_step *step;
    void (*passed)(struct backend_step *step);
    unsigned holders;
};

/* One run. `script` is borrowed from the step. */
struct run {
    struct trial *trial;
    const struct lyd_node *script;
};

static void release(struct trial *trial)
{
    if (--trial->holders)
        return;
    if (trial->step->error.outcome == DONE)
        trial->passed(trial->step);
    else
        step_done(trial->step, REFUSED);
    free(trial);
}

static void on_ended(void *arg, const struct program_result *result)
{
    AUTO_FREE struct run *run = arg;
    struct error *err = &run->trial->step->error;
    char ending[PROGRAM_ENDING_SIZE];
    if (!command_succeeded(result) && !result->late && !result->fault && err->outcome == DONE) {
        AUTO_FREE char *path = lyd_path(child_node(run->script, "command"), LYD_PATH_STD, NULL, 0);
        refuse(err, TAG_INVALID_VALUE, path,
               "The command of the script %s %s, so VRRP would give up its addresses. Nothing was "
               "changed.",
               leaf_value(run->script, "name"), program_ending(result, ending));
        error_set_app_tag(err, WATCH_HARMFUL);
    }
    release(run->trial);
}

/* noria-hook applies the same rules as for keepalived. It gets no folder for its reports. */
static void start(struct trial *trial, const struct lyd_node *script)
{
    static const struct program_variable variables[] = {{"TMPDIR", "/dev/null"}, {0}};
    const struct backend *backend = trial->step->backend;
    const struct lyd_node *top =
        lookup_container(backend->schema, trial->step->changes->after, VRRP_TOP);
    char program[PATH_MAX];
    privilege_find_companion("noria-hook", program);
    AUTO_FREE char *account = vrrp_command_account(top, script);
    AUTO_FREE char *line =
        xformat("'%s' %s " HOOK_SCRIPT " %s", program, account, leaf_value(script, "command"));
    AUTO_FREE char **words = command_line_split(line, &(size_t){0});
    if (!words)
        return;
    struct run *run = xmemdup(&(struct run){trial, script}, sizeof(*run));
    trial->holders++;
    program_start(backend->loop, &(struct program_options){.arguments = words,
                                                           .variables = variables,
                                                           .configured = true,
                                                           .limit_ms = LIMIT_MS,
                                                           .done = on_ended,
                                                           .arg = run});
}

/* Whether an instance or a sync group enters the fault state if a script fails. */
static bool depends_on(const struct lyd_node *tracker, const char *script)
{
    CHILDREN(tracker, "track-script", entry)
        if (leaf_is(entry, "script", script) && !leaf_is(tracker, "enabled", "false"))
            return leaf_is(entry, "weight", "0") && !leaf_flag(entry, "reverse");
    return false;
}

/* Whether a script is new or changed, or runs under another account. */
static bool is_changed(const struct backend_step *step, const struct entry *script)
{
    const struct schema *schema = step->backend->schema;
    const struct snapshot *before = step->changes->before, *after = step->changes->after;
    AUTO_FREE char *old =
        vrrp_command_account(lookup_container(schema, before, VRRP_TOP), script->node);
    AUTO_FREE char *new =
        vrrp_command_account(lookup_container(schema, after, VRRP_TOP), script->node);
    return lookup_entry(schema, before, SCRIPTS, leaf_value(script->node, "name")) != script ||
           strcmp(old, new) != 0;
}

static bool endangers(const struct backend_step *step, const struct entry *script, bool group)
{
    const struct schema *schema = step->backend->schema;
    const char *name = leaf_value(script->node, "name"), *list = group ? VRRP_GROUP : VRRP_INSTANCE;
    const bool changed = is_changed(step, script);
    struct vrrp *vrrp = step->backend->data;
    EACH_ENTRY(schema, step->changes->after, list, entry) {
        const char *tracker = leaf_value(entry->node, "name");
        const struct vrrp_item *item = vrrp_states_find(&vrrp->states, group, tracker, false);
        if (item && (item->state == VRRP_MASTER || item->state == VRRP_BACKUP) &&
            depends_on(entry->node, name) &&
            (changed ||
             !depends_on(lookup_node(schema, step->changes->before, list, tracker), name)))
            return true;
    }
    return false;
}

void vrrp_try_scripts(struct backend_step *step, void (*passed)(struct backend_step *step))
{
    if (!step->unconfirmed || !evidence_is_wanted(step->backend->agent)) {
        passed(step);
        return;
    }
    struct trial *trial = xmemdup(&(struct trial){step, passed, 1}, sizeof(*trial));
    EACH_ENTRY(step->backend->schema, step->changes->after, SCRIPTS, entry)
        if (endangers(step, entry, false) || endangers(step, entry, true))
            start(trial, entry->node);
    release(trial);
}
