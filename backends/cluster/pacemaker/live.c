/*
 * Each request queries the CIB, plans its change and sends a patch. It starts again if somebody
 * else has changed the CIB first.
 */
#include "backends/cluster/pacemaker/live.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/cluster/pacemaker/patch.h"

/*
 * The timeout for cibadmin, which waits for replies from all nodes. If cibadmin takes longer, it is
 * assumed to be blocked by a hung pacemaker.
 */
#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)64 << 20)

/*
 * How long a cached CIB may be used: RECENT_MS if a change has been reported since it was read, and
 * QUIET_MS otherwise.
 */
#define RECENT_MS 3000
#define QUIET_MS 300000

/* The maximum number of attempts for a patch that keeps losing the race against other changes. */
#define TRIES 20

struct cib_job {
    struct cib_live *live;
    LIST_ENTRY(cib_job) link;
    struct cib_request request;
    struct program *program; /* The running program, or NULL. */
    struct cib planned;      /* The planned CIB, kept while its patch is pending. */
    bool conditional;        /* The pending patch applies only to the planned CIB version. */
    unsigned long epoch;     /* The CIB epoch that the patch was planned against. */
    unsigned tries;
    struct agent_name agent; /* The resource agent whose metadata are being read. */
};

static void query(struct cib_job *job);
static void begin(struct cib_job *job);

static void finish(struct cib_job *job, enum outcome outcome, bool unsure, struct error *err)
{
    LIST_REMOVE(job, link);
    cib_close(&job->planned);
    job->request.done(job->request.arg, outcome, unsure, err);
    error_clear(err);
    free(job);
}

static void know(struct cib_live *live, xmlDoc *document)
{
    xmlFreeDoc(live->known);
    live->known = document;
    live->seen = uv_now(live->loop);
}

void cib_live_forget(struct cib_live *live)
{
    know(live, NULL);
}

static void fail_by(struct cib_job *job, const char *what, const struct program_result *result,
                    bool unsure)
{
    struct error err = {0};
    char ending[PROGRAM_ENDING_SIZE];
    int length = (int)result->errors.size;
    while (length && result->errors.text[length - 1] == '\n')
        length--;
    fail(&err, TAG_OPERATION_FAILED, NULL, "%s %s%s%.*s", what, program_ending(result, ending),
         length ? ": " : "", length, result->errors.text);
    cib_live_forget(job->live);
    finish(job, FAILED, unsure, &err);
}

/*
 * Cache the locally edited CIB, with its epoch incremented. After a version-checked patch has
 * succeeded, the cluster's CIB is identical to this copy, so no query is needed.
 */
static void know_planned(struct cib_job *job)
{
    char epoch[24];
    snprintf(epoch, sizeof(epoch), "%lu", job->epoch + 1);
    allocated(
        xmlSetProp(xmlDocGetRootElement(job->planned.document), BAD_CAST "epoch", BAD_CAST epoch));
    know(job->live, TAKE(job->planned.document));
}

static void on_patched(void *arg, const struct program_result *result)
{
    struct cib_job *job = arg;
    struct error err = {0};
    job->program = NULL;
    job->live->stale = true;
    cib_live_forget(job->live);
    if (!result->fault && !result->status) {
        if (job->conditional)
            know_planned(job);
        finish(job, DONE, false, &err);
    } else if (!result->fault && result->status > 0 && !result->late && job->conditional &&
               job->tries < TRIES) {
        query(job);
    } else {
        fail_by(job, "Cannot change the cluster: cibadmin", result, result->late);
    }
}

/* Send a patch to the cluster with cibadmin. */
static void send_patch(struct cib_job *job, const char *patch)
{
    char *arguments[] = {"cibadmin", "--patch", "--xml-pipe", NULL};
    struct program_options options = {.arguments = arguments,
                                      .input = patch,
                                      .input_size = strlen(patch),
                                      .errors_max = 4096,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_patched,
                                      .arg = job};
    job->program = program_start(job->live->loop, &options);
}

static void on_metadata(void *arg, const struct program_result *result)
{
    struct cib_job *job = arg;
    job->program = NULL;
    metadata_store(&job->live->metadata, job->agent.text, result);
    begin(job);
}

/*
 * Run the request's plan() on the cached CIB, and send the resulting patch, if any.
 *
 * A patch normally requires a certain CIB version. If it has failed although the version is
 * unchanged, then either the patch has another fault or pacemaker does not understand the version
 * check. The patch is then sent once more without the check, and that result is final.
 * @param present The cached CIB is known to be current.
 */
static void plan(struct cib_job *job, bool present)
{
    const xmlDoc *known = job->live->known;
    struct error err = {0};
    AUTO_FREE char *patch = NULL;
    cib_close(&job->planned);
    cib_open(&job->planned, known);
    enum outcome outcome = job->request.plan(job->request.arg, &job->planned, &err);
    if (*job->live->metadata.missing.text) {
        error_clear(&err);
        job->program =
            metadata_read(&job->live->metadata, job->live->loop, &job->agent, on_metadata, job);
        return;
    }
    if (outcome == DONE && job->request.purpose == CIB_CHANGE) {
        job->conditional = !job->tries || job->epoch != patch_version(known, "epoch");
        job->epoch = patch_version(known, "epoch");
        patch = job->planned.failed ? NULL : patch_make(known, &job->planned, job->conditional);
        outcome = patch ? DONE : fail_memory(&err);
    }
    if (patch && *patch) {
        job->tries++;
        send_patch(job, patch);
        return;
    }
    if (present || (outcome == DONE && job->request.purpose == CIB_TRY)) {
        finish(job, outcome, false, &err);
        return;
    }
    error_clear(&err);
    query(job);
}

static void on_queried(void *arg, const struct program_result *result)
{
    struct cib_job *job = arg;
    bool well = !result->fault && !result->status && !result->output.cut;
    job->program = NULL;
    know(job->live, well ? cib_parse(result->output.text, result->output.size, false) : NULL);
    if (job->live->known)
        plan(job, true);
    else
        fail_by(job,
                job->request.purpose == CIB_LOOK ? "cibadmin --query"
                                                 : "Cannot change the cluster: cibadmin --query",
                result, false);
}

static void query(struct cib_job *job)
{
    char *arguments[] = {"cibadmin", "--query", NULL};
    struct program_options options = {.arguments = arguments,
                                      .output_max = OUTPUT_MAX,
                                      .errors_max = 4096,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_queried,
                                      .arg = job};
    cib_live_forget(job->live);
    job->live->stale = false;
    job->program = program_start(job->live->loop, &options);
}

static void begin(struct cib_job *job)
{
    const struct cib_live *live = job->live;
    const uint64_t age = uv_now(live->loop) - live->seen;
    const bool looks = job->request.purpose == CIB_LOOK;
    if (live->known && (live->stale ? !looks && age < RECENT_MS : age < QUIET_MS))
        plan(job, looks);
    else
        query(job);
}

void cib_live_request(struct cib_live *live, const struct cib_request *request)
{
    CLEANUP(error_clear) struct error err = {0};
    if (live->ended) {
        request->done(request->arg, fail_memory(&err), false, &err);
        return;
    }
    struct cib_job *job = xmalloc(sizeof(*job));
    *job = (struct cib_job){.live = live, .request = *request};
    LIST_INSERT_HEAD(&live->jobs, job, link);
    begin(job);
}

void cib_live_end(struct cib_live *live)
{
    live->ended = true;
    for (struct cib_job *job = LIST_FIRST(&live->jobs), *next; job; job = next) {
        struct error err = {0};
        next = LIST_NEXT(job, link);
        fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster.");
        program_cancel(job->program);
        finish(job, FAILED, false, &err);
    }
    cib_live_forget(live);
    metadata_clear(&live->metadata);
}
