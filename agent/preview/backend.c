#include "agent/preview/backend.h"

#include <stdlib.h>

#include "agent/datastore/loose_references.h"
#include "agent/event/judgement.h"
#include "agent/preview/preview.h"
#include "agent/preview/request.h"

/* The status names only so many settings, to leave room for other notes. */
#define NOTES_MAX 20

enum { NO_EFFECT, DANGLING };

static const struct condition_kind kinds[] = {
    [NO_EFFECT] = {"no-effect", "no effect", .nature = CONDITION_HINT},
    [DANGLING] = {"reference-missing", "incomplete", .severity = ALARM_WARNING,
                  .advice = "Create it on this node, or change this setting."},
};

static const struct condition_table conditions = CONDITION_TABLE(kinds);

/* The backend's data. backend->lock protects the pointer to it, and all fields but `probing`. */
struct previews {
    struct preview_requests probing;
    struct judgement notes;
    /* The configuration and the number of members for which `notes` holds. */
    struct snapshot *reviewed;
    size_t member_count;
};

static void note_dangling(void *arg, const struct dangling_reference *reference)
{
    struct judgement *notes = arg;
    const struct lyd_node *holder = reference->entry->node;
    if (notes->count < NOTES_MAX)
        judgement_add_for(notes, DANGLING, holder,
                          "The %s %s names the %s %s, which this node lacks.", LYD_NAME(holder),
                          lyd_get_value(lyd_child(holder)), reference->target->list->name,
                          lyd_get_value(reference->leaf));
}

static void renew_notes(struct previews *previews, struct agent *agent)
{
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = agent->group ? group_members(agent->group, members) : 0;
    AUTO_SNAPSHOT struct snapshot *snapshot =
        count ? agent_configured(agent) : agent_intended(agent);
    if (snapshot == previews->reviewed && count == previews->member_count)
        return;
    struct preview preview;
    preview_begin_review(&preview, agent, snapshot);
    judgement_free(&previews->notes);
    AUTO_SNAPSHOT struct snapshot *effective = agent_intended(agent);
    loose_references_find(agent->schema, effective, note_dangling, &previews->notes);
    AUTO_FREE char *rest = xformat(" In all, %zu settings have no effect; the status names %d.",
                                   preview.count, NOTES_MAX);
    for (size_t i = 0; i < preview.count && i < NOTES_MAX; i++)
        judgement_add_for(&previews->notes, NO_EFFECT, preview.effects[i].setting, "%s%s",
                          preview.effects[i].text, !i && preview.count > NOTES_MAX ? rest : "");
    preview_end(&preview);
    snapshot_unref(previews->reviewed);
    previews->reviewed = TAKE(snapshot);
    previews->member_count = count;
}

static void judge(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement)
{
    uv_mutex_lock(&backend->lock);
    struct previews *previews = backend->data;
    if (previews) {
        renew_notes(previews, backend->agent);
        for (size_t i = 0; i < previews->notes.count; i++)
            judgement_add_copy(judgement, &previews->notes.conditions[i]);
    }
    uv_mutex_unlock(&backend->lock);
}

static void set_data(struct backend *backend, struct previews *previews)
{
    uv_mutex_lock(&backend->lock);
    backend->data = previews;
    uv_mutex_unlock(&backend->lock);
}

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct previews *previews = xcalloc(1, sizeof(*previews));
    previews->notes.table = &conditions;
    set_data(backend, previews);
    return backend_start_at_once(backend, running, err);
}

static void stop(struct backend *backend)
{
    struct previews *previews = backend->data;
    set_data(backend, NULL);
    preview_requests_stop(&previews->probing);
    judgement_free(&previews->notes);
    snapshot_unref(previews->reviewed);
    free(previews);
}

static void run(struct backend *backend, struct backend_call *call)
{
    struct previews *previews = backend->data;
    if (previews)
        preview_request_run(&previews->probing, call);
    else
        call_done(call, fail(&call->error, TAG_OPERATION_FAILED, NULL, "The agent is ending."));
}

static const char *const claims[] = {NULL};
/* A backend needs a container, under which the status lists it. */
static const char *const follows[] = {"/noria-agent:agent", NULL};
static const struct yang_module modules[] = {{.name = "noria-preview"}, {.name = NULL}};

static const struct backend_operation operations[] = {
    {.path = "/noria-preview:preview-commit", .run = run},
    {0},
};

const struct backend_ops preview_backend = {
    .name = "preview",
    .summary = "what a commit would do to clients",
    .claims = claims,
    .follows = follows,
    .modules = modules,
    .operations = operations,
    .conditions = &conditions,
    .start = start,
    .prepare = backend_step_nothing,
    .apply = backend_step_nothing,
    .revert = backend_step_nothing,
    .judge = judge,
    .stop = stop,
};
