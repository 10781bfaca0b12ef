/*
 * Adoption: builds the configuration of the running DRBD resources from drbdadm's files.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "agent/schema/schema.h"
#include "backends/volume/volume.h"
#include "base/clock.h"
#include "base/text.h"
#include "distribution.h"

#define OUTPUT_MAX ((size_t)1 << 26)
#define LIMIT_MS 30000

/* The exit status of noria-import if it could not import everything. */
#define SOME_LEFT 3

struct adoption {
    const struct schema *schema;
    struct drbd_table table;
    struct lyd_node *tree;
    enum outcome outcome;
    struct error *err;
};

/* Return whether a program has succeeded. If not, mark the adoption as failed. */
static bool is_fine(struct adoption *adoption, const char *name,
                    const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    if (result->fault || result->late || result->status)
        adoption->outcome = fail(adoption->err, TAG_OPERATION_FAILED, VOLUME_TOP, "'%s' %s. %s",
                                 name, program_ending(result, ending), result->errors.text);
    return adoption->outcome == DONE;
}

static void on_running(void *arg, const struct program_result *result)
{
    struct adoption *adoption = arg;
    char *rest = NULL, *text = xstrdup(result->output.text);
    if (is_fine(adoption, "drbdsetup events2", result))
        for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
            struct drbd_event event;
            if (drbd_event_read(line, &event))
                drbd_table_take(&adoption->table, &event, clock_now(), NULL);
        }
    free(text);
}

static void on_imported(void *arg, const struct program_result *result)
{
    struct adoption *adoption = arg;
    struct program_result whole = *result;
    /*
     * A missing noria-import is only a warning, so that the configuration of the other backends is
     * still adopted.
     */
    if (result->fault == PROGRAM_NO_FILE) {
        fprintf(stderr,
                "volumes: %zu resources run and are left out, as noria-import is missing. Install "
                "the package " NORIA_PACKAGE_TOOLS ".\n",
                adoption->table.count);
        return;
    }
    /* Pass on noria-import's report of what it has left out, and why. */
    fputs(result->errors.text, stderr);
    if (result->status == SOME_LEFT)
        whole.status = 0;
    if (is_fine(adoption, "noria-import drbd", &whole) &&
        lyd_parse_data_mem(adoption->schema->ctx, result->output.text, LYD_XML,
                           LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &adoption->tree))
        adoption->outcome = fail(adoption->err, TAG_OPERATION_FAILED, VOLUME_TOP,
                                 "What 'noria-import drbd' prints is not understood: %s.",
                                 ly_errmsg(adoption->schema->ctx));
}

static bool run(struct adoption *adoption, char *const *arguments,
                void (*done)(void *arg, const struct program_result *result))
{
    const struct program_options options = {.arguments = arguments,
                                            .output_max = OUTPUT_MAX,
                                            .errors_max = 65536,
                                            .limit_ms = LIMIT_MS,
                                            .done = done,
                                            .arg = adoption};
    if (!program_run(&options, NULL))
        adoption->outcome = fail_memory(adoption->err);
    return adoption->outcome == DONE;
}

/* Build the option --yang-dirs from the schema's search folders. The caller frees it. */
static char *modules_option(const struct schema *schema)
{
    const char *const *folders = ly_ctx_get_searchdirs(schema->ctx);
    struct text option = {0};

    for (size_t i = 0; folders && folders[i]; i++)
        text_printf(&option, "%s%s", i ? ":" : "--yang-dirs=", folders[i]);
    return text_take(&option);
}

/*
 * Drop the imported resources that are not running, and warn about running resources that
 * /etc/drbd.conf lacks.
 */
static void keep_running(struct adoption *adoption)
{
    struct lyd_node *node, *next, *top = adoption->tree;
    size_t kept = 0;
    LY_LIST_FOR_SAFE(lyd_child(top), next, node)
    {
        if (strcmp(LYD_NAME(node), "resource") != 0)
            continue;
        if (drbd_resource_find(&adoption->table, leaf_value(node, "name")))
            kept++;
        else
            lyd_free_tree(node);
    }
    if (kept < adoption->table.count)
        fprintf(stderr, "volumes: %zu resources run that /etc/drbd.conf does not have\n",
                adoption->table.count - kept);
    if (kept)
        return;
    lyd_free_all(adoption->tree);
    adoption->tree = NULL;
}

enum outcome volume_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err)
{
    char *events[] = {"drbdsetup", "events2", "--now", NULL};
    AUTO_FREE char *option = modules_option(schema);
    char *import[] = {"noria-import", option, "drbd", "/etc/drbd.conf", NULL};
    struct adoption adoption = {.schema = schema, .outcome = DONE, .err = err};
    *tree = NULL;
    if (!access("/proc/drbd", F_OK) && run(&adoption, events, on_running) && adoption.table.count &&
        run(&adoption, import, on_imported) && adoption.tree)
        keep_running(&adoption);
    drbd_table_clear(&adoption.table);
    if (adoption.outcome == DONE)
        *tree = adoption.tree;
    else
        lyd_free_all(adoption.tree);
    return adoption.outcome;
}
