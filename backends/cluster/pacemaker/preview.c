/*
 * A preview performs the steps of a commit on a copy of the CIB. If the commit removes resources,
 * crm_simulate first simulates their stop. The change itself is then planned against the resulting
 * state.
 */
#include "backends/cluster/pacemaker/preview.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/command.h"
#include "backends/cluster/pacemaker/cib_advice.h"
#include "backends/cluster/pacemaker/cib_leaving.h"
#include "backends/cluster/pacemaker/forecast.h"
#include "backends/cluster/pacemaker/nodes.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/milliseconds.h"

#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)64 << 20)

struct preview {
    struct previews *previews;
    LIST_ENTRY(preview) link;
    struct program *program; /* The running program, or NULL. */
    const struct cluster_host *host;
    struct cluster_question question;
    int64_t begun; /* The start time, from milliseconds_now(). */
    /*
     * Whether the cluster has quorum after the change, or CLUSTER_UNTOLD if that does not change.
     */
    enum cluster_truth quorate;
    xmlDoc *document;        /* The CIB with its status section. The struct owns it. */
    struct agent_name agent; /* The resource agent whose metadata are being read. */
    char path[PATH_MAX];     /* The file with the copy of the CIB, or "". */
    /*
     * The running simulation is the first step, which stops the resources that the commit removes.
     */
    bool stops;
    struct forecast forecast;
};

static void plan(struct preview *preview);

static void finish(struct preview *preview, enum outcome outcome, struct error *err)
{
    LIST_REMOVE(preview, link);
    preview->question.done(preview->question.arg, outcome, preview->forecast.moves,
                           outcome == DONE ? preview->forecast.count : 0, err);
    error_clear(err);
    if (*preview->path)
        unlink(preview->path);
    forecast_clear(&preview->forecast);
    xmlFreeDoc(preview->document);
    free(preview);
}

/*
 * Write the copy of the CIB to a file that only the agent can read, since it contains all the
 * cluster's secrets.
 */
static enum outcome write_copy(struct preview *preview, const char *text, struct error *err)
{
    if (*preview->path)
        unlink(preview->path);
    snprintf(preview->path, sizeof(preview->path), "%s/cluster-preview.XXXXXX",
             preview->host->folder);
    const int fd = mkostemp(preview->path, O_CLOEXEC);
    const bool written = fd >= 0 && file_write(fd, text, strlen(text));
    if (fd < 0)
        *preview->path = '\0';
    else if (!close(fd) && written)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "Cannot write a copy of the cluster's configuration: %s.", strerror(errno));
}

static void run(struct preview *preview, char *const *arguments,
                void (*done)(void *arg, const struct program_result *result))
{
    /*
     * crm_simulate makes a shadow copy of the CIB. Its default folder for that is read-only in the
     * agent's sandbox.
     */
    const struct program_variable variables[] = {
        {"TZ", "UTC"}, {"CIB_shadow_dir", preview->host->folder}, {NULL, NULL}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .output_max = OUTPUT_MAX,
                                            .errors_max = 4096,
                                            .limit_ms = LIMIT_MS,
                                            .done = done,
                                            .arg = preview};
    command_start(preview->host->loop, options, &preview->program);
}

static enum outcome check_result(const char *name, const struct program_result *result,
                                 struct error *err)
{
    char ending[PROGRAM_ENDING_SIZE];
    if (command_succeeded(result) && !result->output.cut)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "%s %s: %s", name, program_ending(result, ending),
                result->errors.text);
}

/*
 * Continue the preview with the CIB that the named program has produced.
 * @param text The CIB as XML. NULL fails the preview.
 */
static void plan_against(struct preview *preview, const char *name, const char *text)
{
    struct error err = {0};
    xmlFreeDoc(preview->document);
    preview->document = text ? cib_parse(text, strlen(text), true) : NULL;
    if (preview->document)
        plan(preview);
    else
        finish(preview, fail(&err, TAG_OPERATION_FAILED, NULL, "%s has given no CIB.", name), &err);
}

static void on_simulated(void *arg, const struct program_result *result)
{
    struct preview *preview = arg;
    struct error err = {0};
    enum outcome outcome = check_result("crm_simulate", result, &err);
    if (outcome == DONE)
        outcome = forecast_read(&preview->forecast, preview->host->schema->ctx, result->output.text,
                                &err);
    if (outcome != DONE || !preview->stops) {
        finish(preview, outcome, &err);
        return;
    }
    AUTO_FREE char *text = file_read_at(AT_FDCWD, preview->path, OUTPUT_MAX, NULL);
    plan_against(preview, "crm_simulate", text);
}

static void simulate(struct preview *preview)
{
    const struct cluster_question *question = &preview->question;
    CLEANUP(arguments_free) struct arguments arguments = {0};
    arguments_add(&arguments, "crm_simulate", "--output-as=xml",
                  preview->stops ? "--simulate" : "--run");
    arguments_format(&arguments, "--xml-file=%s", preview->path);
    if (preview->quorate)
        arguments_format(&arguments, "--quorum=%d", preview->quorate == CLUSTER_YES);
    if (preview->stops)
        arguments_format(&arguments, "--save-output=%s", preview->path);
    if (question->without)
        arguments_format(&arguments, "--node-down=%s", question->without);
    for (const char *const *node = question->joining; *node && !preview->stops; node++)
        arguments_format(&arguments, "--node-up=%s", *node);
    run(preview, arguments.list, on_simulated);
}

/*
 * Apply the commit's next step to the copy of the CIB, and write the result to the temporary file.
 * Write nothing if a resource agent's metadata must be read first.
 */
static enum outcome write_step(struct preview *preview, struct cib *cib, struct error *err)
{
    const struct cib_change change = {
        .schema = preview->host->schema, .changes = preview->question.changes, .guarded = true};
    const struct cib_advice advice = {.metadata = preview->previews->metadata,
                                      .since = preview->begun,
                                      .before = preview->document,
                                      .checks = !preview->question.restores,
                                      .lacks_agent = preview->question.lacks_agent,
                                      .arg = preview->question.arg};
    struct cib_leaving leaving = {0};
    cib_leaving_unmark(cib);
    enum outcome outcome = cib_plan(cib, &change, err);
    if (outcome == DONE)
        outcome = cib_advise(cib, &change, &advice, err);
    if (outcome != DONE || *advice.metadata->missing.text)
        return outcome;
    if (!preview->stops)
        cib_leaving_mark(cib, preview->document, clock_now() / 1000000000, &leaving);
    preview->stops = leaving.names;
    cib_leaving_clear(&leaving);
    AUTO_FREE char *text = cib->failed ? NULL : cib_print(xmlDocGetRootElement(cib->document));
    return text ? write_copy(preview, text, err) : fail_memory(err);
}

static void on_metadata(void *arg, const struct program_result *result)
{
    struct preview *preview = arg;
    metadata_store(preview->previews->metadata, preview->agent.text, result);
    plan(preview);
}

static void plan(struct preview *preview)
{
    struct metadata *metadata = preview->previews->metadata;
    struct error err = {0};
    struct cib cib;
    cib_open(&cib, preview->document);
    const enum outcome outcome = write_step(preview, &cib, &err);
    cib_close(&cib);
    if (*metadata->missing.text) {
        error_clear(&err);
        preview->program =
            metadata_read(metadata, preview->host->loop, &preview->agent, on_metadata, preview);
    } else if (outcome == DONE) {
        simulate(preview);
    } else {
        finish(preview, outcome, &err);
    }
}

static void on_queried(void *preview, const struct program_result *result)
{
    struct error err = {0};
    if (check_result("cibadmin --query", result, &err) == DONE)
        plan_against(preview, "cibadmin --query", result->output.text);
    else
        finish(preview, FAILED, &err);
}

static enum outcome review_nodes(struct preview *preview, const struct cluster_state *members,
                                 struct error *err)
{
    const struct schema *schema = preview->host->schema;
    const struct cluster_question *question = &preview->question;
    const enum cluster_truth quorate =
        nodes_foresee_quorum(schema, question->changes, members, question->without);
    preview->quorate = quorate == members->quorate ? CLUSTER_UNTOLD : quorate;
    if (preview->quorate == CLUSTER_NO)
        forecast_add(&preview->forecast, (struct cluster_move){.action = "lose-quorum"});
    return nodes_review(schema, question->changes, members, question->peers, err);
}

void cib_preview(struct previews *previews, const struct cluster_host *host,
                 const struct cluster_state *members, const struct cluster_question *question)
{
    struct preview *preview = xmalloc(sizeof(*preview));
    struct error err = {0};
    *preview = (struct preview){
        .previews = previews, .host = host, .question = *question, .begun = milliseconds_now()};
    LIST_INSERT_HEAD(&previews->list, preview, link);
    const enum outcome outcome = members ? review_nodes(preview, members, &err) : DONE;
    if (outcome == DONE)
        run(preview, (char *[]){"cibadmin", "--query", NULL}, on_queried);
    else
        finish(preview, outcome, &err);
}

void cib_previews_end(struct previews *previews)
{
    for (struct preview *preview = LIST_FIRST(&previews->list), *next; preview; preview = next) {
        struct error err = {0};
        next = LIST_NEXT(preview, link);
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster.");
        program_cancel(preview->program);
        finish(preview, outcome, &err);
    }
}
