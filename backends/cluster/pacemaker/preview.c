/*
 * cibadmin gives a copy of the CIB, the plan of a commit changes it, and crm_simulate says what
 * would follow. Where resources leave, it also says what their stop does to those that stay.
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
#include "backends/cluster/pacemaker/cib_leaving.h"
#include "backends/cluster/pacemaker/cib_plan.h"
#include "backends/cluster/pacemaker/document.h"
#include "base/array.h"
#include "base/clock.h"
#include "base/file.h"

#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)64 << 20)

/* What is done, one after the other. */
enum stage { STAGE_QUERY, STAGE_SIMULATE, STAGE_STOPS };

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
    struct cib_leaving leaving;
    char *marked; /**< The CIB in which what leaves is marked to stop; or NULL. Owned. */
    struct lyd_node *results[STAGE_STOPS + 1]; /**< Of crm_simulate. Owned. */
    struct cluster_move *moves;                /**< Owned; their texts are in the results. */
    size_t count, room;
};

static void step(struct preview *preview);

static void finish(struct preview *preview, enum outcome outcome, struct error *err)
{
    struct preview **at = &preview->previews->first;
    while (*at != preview)
        at = &(*at)->next;
    *at = preview->next;
    preview->question.done(preview->question.arg, outcome, preview->moves,
                           outcome == DONE ? preview->count : 0, err);
    error_clear(err);
    if (*preview->path)
        unlink(preview->path);
    cib_leaving_clear(&preview->leaving);
    lyd_free_all(preview->results[STAGE_SIMULATE]);
    lyd_free_all(preview->results[STAGE_STOPS]);
    free(preview->moves);
    free(preview->marked);
    free(preview->without);
    free(preview);
}

/* The copy has all secrets of the cluster: it is the agent's alone. */
static enum outcome write_copy(struct preview *preview, const char *text, struct error *err)
{
    if (*preview->path)
        unlink(preview->path);
    snprintf(preview->path, sizeof(preview->path), "%s/cluster-preview.XXXXXX", preview->folder);
    const int fd = mkostemp(preview->path, O_CLOEXEC);
    const bool written = fd >= 0 && text && file_write(fd, text, strlen(text));
    if (fd < 0)
        *preview->path = '\0';
    else if (!close(fd) && written)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "Cannot write a copy of the cluster's configuration: %s.", strerror(errno));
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
    if (outcome == DONE) {
        cib_leaving_mark(&cib, document, clock_now() / 1000000000, &preview->leaving);
        outcome = cib.failed ? fail_memory(err) : write_copy(preview, text, err);
    }
    if (outcome == DONE && preview->leaving.names)
        preview->marked = cib_print(xmlDocGetRootElement(cib.document));
    free(text);
    cib_close(&cib);
    xmlFreeDoc(document);
    return outcome;
}

static bool is_named(const struct preview *preview, const char *resource)
{
    for (size_t i = 0; i < preview->count; i++)
        if (!strcmp(preview->moves[i].resource, resource))
            return true;
    return cib_leaving_has(&preview->leaving, resource);
}

static enum outcome add_moves(struct preview *preview, const char *output, struct error *err)
{
    const bool passing = preview->stage == STAGE_STOPS;
    struct lyd_node *result = document_parse(preview->schema->ctx, output);
    preview->results[preview->stage] = result;
    for (const struct lyd_node *child = lyd_child(document_child(result, "actions")); child;
         child = child->next) {
        const char *node = document_attribute(child, "node");
        struct cluster_move move = {.resource = document_attribute(child, "resource"),
                                    .action = document_attribute(child, "action"),
                                    .from = document_attribute(child, "source"),
                                    .to = document_attribute(child, "dest")};
        if (strcmp(document_name(child), "rsc_action") != 0 || !move.action || !move.resource ||
            (passing && is_named(preview, move.resource)))
            continue;
        const bool stops = !strcmp(move.action, "stop");
        if (stops && !move.from)
            move.from = node;
        if (!stops && !move.to)
            move.to = node;
        if (stops && passing)
            move.action = "restart";
        if (!array_grow(&preview->moves, preview->count, &preview->room, sizeof(move)))
            return fail_memory(err);
        preview->moves[preview->count++] = move;
    }
    return result ? DONE : fail_memory(err);
}

static void on_done(void *arg, const struct program_result *result)
{
    static const char *const names[] = {"cibadmin --query", "crm_simulate", "crm_simulate"};
    struct preview *preview = arg;
    char ending[PROGRAM_ENDING_SIZE];
    struct error err = {0};
    preview->program = NULL;
    if (result->fault || result->status || result->output.cut) {
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "%s %s: %s", names[preview->stage],
                 program_ending(result, ending), result->errors.text);
        finish(preview, outcome, &err);
        return;
    }
    const enum stage last = preview->leaving.names ? STAGE_STOPS : STAGE_SIMULATE;
    enum outcome outcome = preview->stage == STAGE_QUERY
                               ? make_copy(preview, &result->output, &err)
                               : add_moves(preview, result->output.text, &err);
    if (outcome == DONE && preview->stage == STAGE_SIMULATE && last == STAGE_STOPS)
        outcome = write_copy(preview, preview->marked, &err);
    if (outcome == DONE && preview->stage++ < last)
        step(preview);
    else
        finish(preview, outcome, &err);
}

static void step(struct preview *preview)
{
    char source[PATH_MAX + 16], node[300];
    char *query[] = {"cibadmin", "--query", NULL};
    char *simulate[] = {"crm_simulate", "--run", "--output-as=xml", source, NULL, NULL};
    char **const arguments[] = {query, simulate, simulate};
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
        finish(preview, fail_memory(&err), &err);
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
    preview->without = question->without ? strdup(question->without) : NULL;
    if (preview->without || !question->without) {
        step(preview);
        return;
    }
    finish(preview, fail_memory(&err), &err);
}

void cib_previews_end(struct previews *previews)
{
    for (struct preview *preview = previews->first, *next; preview; preview = next) {
        struct error err = {0};
        next = preview->next;
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster.");
        program_cancel(preview->program);
        finish(preview, outcome, &err);
    }
}
