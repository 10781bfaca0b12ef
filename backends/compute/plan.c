/*
 * Drafts the new slurm.conf for a change, and interprets the dry run of Slurm's parser on it.
 */
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "agent/program/generated_file.h"
#include "backends/compute/change.h"
#include "backends/compute/model/validate.h"
#include "base/file.h"
#include "base/ip_address.h"
#include "base/path_probe.h"
#include "base/string_match.h"
#include "distribution.h"

static void state_path(const struct conf_pool *pool, const char *file, char path[PATH_MAX])
{
    const char *folder = conf_top_value(pool, "StateSaveLocation");
    snprintf(path, PATH_MAX, "%s/%s", *folder ? folder : "/var/spool", file);
}

bool compute_has_saved_jobs(const struct conf_pool *pool)
{
    char path[PATH_MAX];
    state_path(pool, "job_state", path);
    return !path_answers(path) || !access(path, F_OK) || errno != ENOENT;
}

/* Slurm's state file "clustername" contains "NAME", or since Slurm 24.11 "NAME|NUMBER". */
void compute_saved_name(const struct conf_pool *pool, char name[COMPUTE_REASON_SIZE])
{
    char path[PATH_MAX];
    state_path(pool, "clustername", path);
    AUTO_FREE char *text =
        path_answers(path) ? file_read_at(AT_FDCWD, path, COMPUTE_REASON_SIZE, NULL) : NULL;
    snprintf(name, COMPUTE_REASON_SIZE, "%.*s", text ? (int)strcspn(text, "|\n") : 0,
             text ? text : "");
    if (!strcasecmp(name, conf_top_value(pool, "ClusterName")))
        *name = '\0';
}

static enum outcome check_name(const struct compute_draft *draft, struct error *err)
{
    const char *name = conf_top_value(&draft->wanted, "ClusterName");
    char path[PATH_MAX];
    if (!*draft->saved_name || !draft->impact.former ||
        !strcasecmp(name, conf_top_value(draft->impact.former, "ClusterName")))
        return DONE;
    state_path(&draft->wanted, "clustername", path);
    return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/cluster-name",
                  "slurmctld would not start again: its saved state is of the cluster %s. To "
                  "rename the cluster with its jobs, run 'rm %s' and commit again.",
                  draft->saved_name, path);
}

/* Whether a text is an IP address that no interface of this machine has. */
static bool is_foreign(const char *text)
{
    struct ip_address address;
    struct ifaddrs *all;
    bool found = false;
    if (!ip_parse(text, &address) || starts_with(text, "127.") || getifaddrs(&all))
        return false;
    for (const struct ifaddrs *one = all; one && !found; one = one->ifa_next)
        found = ip_equal(ip_of_socket(one->ifa_addr), address);
    freeifaddrs(all);
    return !found;
}

/*
 * Reject a new address of the local controller if this machine does not have it. slurmctld would
 * start anyway, and would log nothing although nobody can reach it.
 */
static enum outcome check_address(const struct compute_draft *draft, struct error *err)
{
    const struct conf_controller *own = compute_own_controller(&draft->wanted);
    const struct conf_controller *old = compute_own_controller(&draft->disk);
    if (!own || !own->address || (old && old->address && !strcmp(old->address, own->address)) ||
        !is_foreign(own->address))
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/controller",
                  "The controller %s is this machine, which does not have the address %s. Give one "
                  "of its addresses, or a host name if the address is translated.",
                  own->name, own->address);
}

static enum outcome load_made(const struct schema *schema, const struct snapshot *running,
                              const char *name, const struct conf_pool *disk,
                              struct conf_pool *pool, struct error *err)
{
    AUTO_FREE char *text = conf_make(schema, running, disk);
    return text ? conf_pool_load(name, text, pool, err) : fail_memory(err);
}

static enum outcome load_without_orders(const char *name, const char *text, struct conf_pool *pool,
                                        struct error *err)
{
    AUTO_FREE char *plain = strdup(text);
    if (!plain)
        return fail_memory(err);
    conf_drop_orders(plain);
    return conf_pool_load(name, plain, pool, err);
}

static enum outcome make(const struct schema *schema, const struct compute_request *request,
                         struct compute_draft *draft, struct compute_result *result)
{
    const struct conf_subject subject = {schema, request->running, request->former};
    const struct snapshot *former = request->former;
    struct error *err = &result->error;
    enum outcome outcome = conf_check(&subject, &draft->disk, err);
    if (outcome != DONE || !result->name)
        return outcome;
    outcome = load_made(schema, request->running, result->name, &draft->disk, &draft->wanted, err);
    if (outcome == DONE)
        outcome = conf_check_result(&subject, &draft->disk, &draft->wanted, err);
    if (outcome != DONE || !former)
        return outcome;
    bool managed =
        leaf_value(compute_top(schema, former), "cluster-name") &&
        load_made(schema, former, result->name, &draft->disk, &draft->former, NULL) == DONE;
    draft->impact.former = managed ? &draft->former : &draft->disk;
    return check_address(draft, err);
}

enum outcome compute_draft_make(const struct schema *schema, const struct compute_request *request,
                                struct compute_draft *draft, struct compute_result *result)
{
    const struct compute_result *earlier = request->earlier;
    const struct lyd_node *top = earlier ? NULL : compute_top(schema, request->running);
    const char *name =
        leaf_value(top, "cluster-name") ? leaf_value(top, "configuration-file") : NULL;
    struct error *err = &result->error;
    enum outcome outcome = DONE;
    draft->impact = (struct conf_impact){.disk = &draft->disk, .wanted = &draft->wanted};
    if (earlier)
        name = earlier->name;
    result->name = xstrdup(name);
    if (name)
        outcome = conf_text_read(name, &result->before, err);
    if (outcome == DONE && name)
        outcome = load_without_orders(name, result->before ? result->before : conf_new,
                                      &draft->disk, err);
    if (outcome == DONE && earlier)
        outcome =
            load_without_orders(name, earlier->before ? earlier->before : "", &draft->wanted, err);
    else if (outcome == DONE)
        outcome = make(schema, request, draft, result);
    if (outcome != DONE || !name)
        return outcome;
    compute_saved_name(&draft->wanted, draft->saved_name);
    return check_name(draft, err);
}

void compute_draft_free(struct compute_draft *draft)
{
    conf_impact_free(&draft->impact);
    conf_pool_free(&draft->disk);
    conf_pool_free(&draft->wanted);
    conf_pool_free(&draft->former);
}

char *compute_amend(struct conf_amendment amendment)
{
    char name[COMPUTE_REASON_SIZE];
    compute_saved_name(amendment.impact->wanted, name);
    amendment.name = *name ? name : NULL;
    return conf_amend(&amendment);
}

char *compute_draft_former(const struct compute_draft *draft, const struct compute_state *live,
                           const struct compute_overrides *overrides)
{
    const struct host_names *kept = &draft->impact.partitions;
    struct conf_impact impact = {.disk = &draft->disk, .wanted = &draft->disk};
    for (size_t i = 0; i < kept->count; i++)
        if (!conf_partition_find(impact.disk, kept->names[i]))
            host_names_add(&impact.partitions, kept->names[i]);
    char *text = compute_amend((struct conf_amendment){&impact, live, NULL, true, overrides});
    host_names_free(&impact.partitions);
    return text;
}

/* Write to the target of a symbolic link, since controllers may share slurm.conf through a link. */
bool compute_put_file(const char *name, const char *text)
{
    if (!path_answers(name))
        return false;
    AUTO_FREE char *real = realpath(name, NULL);
    return generated_text_put(GENERATED_SYSTEM, real ? real : name, text);
}

/* Overrides: settings that were changed with scontrol (overrides.h). */

void compute_note_overrides(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides, struct compute_result *result)
{
    compute_overrides_find(files, state, overrides);
    free(result->stays);
    free(result->lost);
    result->stays = compute_overrides_lines(overrides, false);
    result->lost = compute_overrides_lines(overrides, true);
}

void compute_note_unsure(struct compute_result *result, const char *verb,
                         const struct program_result *scontrol)
{
    char ending[PROGRAM_ENDING_SIZE];
    const char *cause = compute_error_text(scontrol->errors.text);
    if (!cause)
        cause = *scontrol->errors.text ? scontrol->errors.text : program_ending(scontrol, ending);
    snprintf(result->unsure, sizeof(result->unsure),
             "Settings made with scontrol may be lost, as not all could be %s: %.*s.", verb,
             (int)strcspn(cause, "\n"), cause);
    log_warning(AREA_COMPUTE, "%s", result->unsure);
}

/* The trial: a dry run of Slurm's parser on the new file. */

/*
 * Find the line of the current slurm.conf that an error from Slurm's parser is about. Return NULL
 * if the error is in the block that the agent generates.
 * @param rest The part of the line that Slurm quotes, or "" if it quotes nothing.
 */
static const struct conf_statement *find_line(const struct conf_pool *disk, const char *error_text,
                                              const char *rest)
{
    for (size_t i = 0; i < disk->setting_count; i++) {
        const struct conf_setting *setting = &disk->settings[i];
        if (setting->first && !setting->statement->ours &&
            (*rest ? strstr(setting->statement->pairs, rest) : strstr(error_text, setting->name)))
            return setting->statement;
    }
    return NULL;
}

/*
 * Turn the output of Slurm's parser into an error for the client. Slurm prints the first of these
 * messages, and for some errors also the second:
 *
 *     error: _parse_next_key: Parsing error at unrecognized key: Nonsense
 *     Parse error in file PATH line 4: " the rest of the line"
 *
 * The line number refers to the temporary file that was checked, so the line in the real slurm.conf
 * is found by its text instead.
 */
static enum outcome explain(const struct conf_pool *disk, const char *errors, struct error *err)
{
    static const char function[] = "_parse_next_key: ";
    char error_text[COMPUTE_REASON_SIZE] = "", rest[COMPUTE_REASON_SIZE] = "";
    const char *at = compute_error_text(errors), *quote = strstr(errors, ": \" ");
    if (at && starts_with(at, function))
        at += strlen(function);
    if (at)
        snprintf(error_text, sizeof(error_text), "%.*s", (int)strcspn(at, "\n"), at);
    if (quote)
        snprintf(rest, sizeof(rest), "%.*s", (int)strcspn(quote + 4, "\"\n"), quote + 4);
    const struct conf_statement *line = find_line(disk, error_text, rest);
    if (line)
        return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/configuration-file",
                      "Slurm refuses line %u of %s: %s. Correct or remove the line.", line->line,
                      line->file, error_text);
    return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP, "Slurm refuses this configuration: %s%s%s.",
                  error_text, *rest ? ", at " : "", rest);
}

enum outcome compute_draft_judge(const struct compute_draft *draft,
                                 const struct program_result *trial, struct error *err)
{
    char ending[PROGRAM_ENDING_SIZE];
    if (trial->fault == PROGRAM_NO_FILE)
        return fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP,
                    "Slurm's scontrol is missing: install the packages %s and %s.",
                    NORIA_PACKAGE_SLURMCTLD, NORIA_PACKAGE_SCONTROL);
    if (trial->fault || trial->late || trial->status < 0)
        return fail(err, TAG_OPERATION_FAILED, COMPUTE_TOP, "Cannot try slurm.conf: scontrol %s.",
                    program_ending(trial, ending));
    return trial->status ? explain(&draft->disk, trial->errors.text, err) : DONE;
}
