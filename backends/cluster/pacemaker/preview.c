/*
 * cibadmin gives a copy of the CIB, the plan of a commit changes it, and crm_simulate says what
 * would follow.
 */
#include "backends/cluster/pacemaker/preview.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/document.h"
#include "base/array.h"
#include "base/file.h"

#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)64 << 20)

/* What is done, one after the other. */
enum stage { STAGE_QUERY, STAGE_SIMULATE };

struct preview {
    struct previews *previews;
    struct preview *next;
    struct program *program; /**< The one that runs, or NULL. */
    uv_loop_t *loop;
    const struct schema *schema;
    struct cluster_question question;
    char *without;       /**< Owned. */
    const char *folder;  /**< Of the copy. Borrowed. */
    char path[PATH_MAX]; /**< Of the copy; "": there is none. */
    enum stage stage;
};

static void step(struct preview *preview);

static void finish(struct preview *preview, enum outcome outcome, const struct cluster_move *moves,
                   size_t count, struct error *err)
{
    struct preview **at = &preview->previews->first;
    while (*at != preview)
        at = &(*at)->next;
    *at = preview->next;
    preview->question.done(preview->question.arg, outcome, moves, count, err);
    error_clear(err);
    if (*preview->path)
        unlink(preview->path);
    free(preview->without);
    free(preview);
}

/* The copy has all secrets of the cluster: it is the agent's alone. */
static bool write_copy(struct preview *preview, const char *text)
{
    int fd = mkostemp(preview->path, O_CLOEXEC);
    if (fd < 0) {
        *preview->path = '\0';
        return false;
    }
    bool well = file_write(fd, text, strlen(text));
    return !close(fd) && well;
}

static enum outcome make_copy(struct preview *preview, const struct program_text *output,
                              struct error *err)
{
    const struct cib_change change = {
        .schema = preview->schema, .changes = preview->question.changes, .guarded = true};
    struct cib cib = {0};
    xmlDoc *document = cib_parse(output->text, output->size, true);
    if (!document)
        return fail(err, TAG_OPERATION_FAILED, NULL, "cibadmin --query has printed no CIB.");
    enum outcome outcome =
        cib_open(&cib, document) ? cib_plan(&cib, &change, err) : fail_memory(err);
    char *text = outcome == DONE ? cib_print(xmlDocGetRootElement(cib.document)) : NULL;
    if (outcome == DONE && (!text || !write_copy(preview, text)))
        outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                       "Cannot write a copy of the cluster's configuration: %s.", strerror(errno));
    free(text);
    cib_close(&cib);
    xmlFreeDoc(document);
    return outcome;
}

static void answer(struct preview *preview, const char *output)
{
    struct lyd_node *result = document_parse(preview->schema->ctx, output);
    const struct lyd_node *actions = document_child(result, "actions"), *child;
    struct cluster_move *moves = NULL;
    size_t count = 0, room = 0;
    struct error err = {0};
    enum outcome outcome = result ? DONE : fail_memory(&err);
    LY_LIST_FOR(actions ? lyd_child(actions) : NULL, child)
    {
        const char *from = document_attribute(child, "source");
        const char *node = document_attribute(child, "node");
        const char *action = document_attribute(child, "action");
        if (strcmp(document_name(child), "rsc_action") != 0 || !action ||
            !array_grow(&moves, count, &room, sizeof(*moves)))
            continue;
        bool ends = !strcmp(action, "stop");
        const char *to = document_attribute(child, "dest");
        moves[count++] = (struct cluster_move){.resource = document_attribute(child, "resource"),
                                               .action = action,
                                               .from = from   ? from
                                                       : ends ? node
                                                              : NULL,
                                               .to = to     ? to
                                                     : ends ? NULL
                                                            : node};
    }
    finish(preview, outcome, moves, count, &err);
    free(moves);
    lyd_free_all(result);
}

static void on_done(void *arg, const struct program_result *result)
{
    static const char *const names[] = {"cibadmin --query", "crm_simulate"};
    struct preview *preview = arg;
    char ending[PROGRAM_ENDING_SIZE];
    struct error err = {0};
    preview->program = NULL;
    if (result->fault || result->status || result->output.cut) {
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "%s %s: %s", names[preview->stage],
                 program_ending(result, ending), result->errors.text);
        finish(preview, outcome, NULL, 0, &err);
        return;
    }
    if (preview->stage == STAGE_SIMULATE) {
        answer(preview, result->output.text);
        return;
    }
    enum outcome outcome = make_copy(preview, &result->output, &err);
    preview->stage = STAGE_SIMULATE;
    if (outcome == DONE)
        step(preview);
    else
        finish(preview, outcome, NULL, 0, &err);
}

static void step(struct preview *preview)
{
    char source[PATH_MAX + 16], node[300];
    char *query[] = {"cibadmin", "--query", NULL};
    char *simulate[] = {"crm_simulate", "--run", "--output-as=xml", source, NULL, NULL};
    char **const arguments[] = {query, simulate};
    /* crm_simulate makes another copy, by default in a folder that the sandbox has read-only. */
    const struct program_variable variables[] = {
        {"TZ", "UTC"}, {"CIB_shadow_dir", preview->folder}, {NULL, NULL}};
    snprintf(source, sizeof(source), "--xml-file=%s", preview->path);
    snprintf(node, sizeof(node), "--node-down=%s", preview->without ? preview->without : "");
    simulate[4] = preview->without ? node : NULL;
    struct program_options options = {.arguments = arguments[preview->stage],
                                      .variables = variables,
                                      .output_max = OUTPUT_MAX,
                                      .errors_max = 4096,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_done,
                                      .arg = preview};
    struct error err = {0};
    preview->program = program_start(preview->loop, &options);
    if (!preview->program)
        finish(preview, fail_memory(&err), NULL, 0, &err);
}

void cib_preview(struct previews *previews, const struct cluster_host *host,
                 const struct cluster_question *question)
{
    struct preview *preview = calloc(1, sizeof(*preview));
    struct error err = {0};
    if (!preview) {
        question->done(question->arg, fail_memory(&err), NULL, 0, &err);
        error_clear(&err);
        return;
    }
    preview->previews = previews;
    preview->next = previews->first;
    previews->first = preview;
    preview->loop = host->loop;
    preview->schema = host->schema;
    preview->question = *question;
    preview->folder = host->folder;
    snprintf(preview->path, sizeof(preview->path), "%s/cluster-preview.XXXXXX", host->folder);
    preview->without = question->without ? strdup(question->without) : NULL;
    if (preview->without || !question->without) {
        step(preview);
        return;
    }
    *preview->path = '\0';
    finish(preview, fail_memory(&err), NULL, 0, &err);
}

void cib_previews_end(struct previews *previews)
{
    for (struct preview *preview = previews->first, *next; preview; preview = next) {
        struct error err = {0};
        next = preview->next;
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster.");
        program_cancel(preview->program);
        finish(preview, outcome, NULL, 0, &err);
    }
}
