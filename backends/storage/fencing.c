/*
 * Checks the fencing settings, which keep lost nodes away from shared disks, and writes dlm.conf.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/program/generated_file.h"
#include "backends/storage/storage.h"
#include "base/file.h"
#include "base/string_match.h"
#include "base/text.h"
#include "distribution.h"

#define DLM_CONF "/etc/dlm/dlm.conf"
#define DLM_CONF_MARK "# Noria writes this file: what others change in it is lost.\n"
#define DLM_CONF_MAX 65536

/*
 * The file in the run folder that holds a copy of the dlm.conf that the running dlm_controld read
 * at its start.
 */
#define BEGUN "dlm.conf"

/* Return the name of the cluster's option that turns pacemaker's fencing off, or NULL. */
static const char *find_fencing_off(const struct schema *schema, const struct snapshot *running)
{
    static const char *const words_for_false[] = {"false", "off", "no", "n", "0", NULL};
    const struct lyd_node *option = /* the name since pacemaker 3.0.2 */
        lookup_node(schema, running, STORAGE_CLUSTER "/option", "fencing-enabled");
    if (!option)
        option = lookup_node(schema, running, STORAGE_CLUSTER "/option", "stonith-enabled");
    for (const char *const *word = words_for_false; *word; word++)
        if (!strcasecmp(leaf_value_or(option, "value", ""), *word))
            return leaf_value(option, "name");
    return NULL;
}

enum outcome storage_check_fencing(const struct schema *schema, const struct snapshot *running,
                                   struct error *err)
{
    const struct lyd_node *node = storage_lock_manager(schema, running);
    const char *fencing = leaf_value(node, "fencing");
    if (!storage_is_shared(schema, running))
        return DONE;
    if (storage_has_sanlock(schema, running))
        return refuse(err, TAG_INVALID_VALUE, STORAGE_GROUP,
                      "lvmlockd has one kind of locks for all shared volume groups of a node: give "
                      "all of them the lock type dlm, or all sanlock.");
    if (!fencing)
        return refuse(err, TAG_MISSING_ELEMENT, STORAGE_TOP "/lock-manager",
                      "A shared volume group needs fencing: without it, both parts of a divided "
                      "cluster would write to the same disk, or all would wait for ever after the "
                      "loss of a node. Set 'fencing' in the lock-manager; 'none' is the word that "
                      "you do without.");
    if (!strcmp(fencing, "agent") && !leaf_value(node, "fence-agent"))
        return refuse(err, TAG_MISSING_ELEMENT, STORAGE_TOP "/lock-manager",
                      "Name the program of the fence agent by 'fence-agent'.");
    const char *turned_off_by = find_fencing_off(schema, running);
    if (!strcmp(fencing, "cluster-manager") && turned_off_by)
        return refuse(err, TAG_INVALID_VALUE, STORAGE_TOP "/lock-manager/fencing",
                      "The cluster manager is to fence lost nodes, and the cluster's option "
                      "%s keeps it from that. Remove the option, or set 'fencing' to none.",
                      turned_off_by);
    if (storage_is_lent(schema, running) && !strcmp(fencing, "agent"))
        return refuse(err, TAG_INVALID_VALUE, STORAGE_TOP "/lock-manager/fencing",
                      "With cluster-resources, the cluster manager fences nodes: set 'fencing' to "
                      "cluster-manager, or to none.");
    return DONE;
}

/*
 * Build the text of dlm.conf. enable_helper lets lvextend refresh a volume's device on all nodes.
 * Startup fencing is off, because the first node to start a shared volume group would otherwise
 * fence all the others.
 */
static char *make_conf(const struct lyd_node *node)
{
    const char *fencing = leaf_value(node, "fencing");
    struct text conf = {0};

    text_printf(&conf,
                DLM_CONF_MARK "enable_helper=1\nenable_startup_fencing=0\nenable_fencing=%d\n",
                fencing && strcmp(fencing, "none") != 0);
    /* The default, dlm_stonith, cannot reach pacemaker 3 without this script. */
    if (same_string(fencing, "cluster-manager") && !access(NORIA_FENCING_LIBRARY, F_OK))
        text_add_string(&conf, "fence_all " NORIA_DLM_FENCE "\n");
    if (same_string(fencing, "agent")) {
        text_printf(&conf, "fence_all %s", leaf_value(node, "fence-agent"));
        for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
            if (!strcmp(LYD_NAME(child), "fence-parameter") ||
                !strcmp(LYD_NAME(child), "fence-secret"))
                text_printf(&conf, " %s=%s", leaf_value(child, "name"), leaf_value(child, "value"));
        text_add_string(&conf, "\n");
    }
    return text_take(&conf);
}

void storage_fencing_set(struct storage *storage, const struct snapshot *running)
{
    char *conf = make_conf(storage_lock_manager(storage->backend->schema, running));
    uv_mutex_lock(&storage->lock);
    char *before = storage->dlm_conf;
    storage->dlm_conf = conf;
    if (!same_string(conf, before))
        storage->dlm_conf_written = false;
    uv_mutex_unlock(&storage->lock);
    free(before);
}

bool storage_fencing_is_written(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    const bool written = storage->dlm_conf_written;
    uv_mutex_unlock(&storage->lock);
    return written;
}

static char *copy_conf(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    char *conf = xstrdup(storage->dlm_conf);
    uv_mutex_unlock(&storage->lock);
    return conf;
}

/*
 * Record that dlm.conf is up to date, unless the wanted text has changed since the caller made the
 * copy `conf`.
 */
static void note_written(struct storage *storage, const char *conf)
{
    uv_mutex_lock(&storage->lock);
    storage->dlm_conf_written = !strcmp(storage->dlm_conf, conf);
    uv_mutex_unlock(&storage->lock);
}

static void begun_path(const struct storage *storage, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" BEGUN, storage->backend->agent->options.run_dir);
}

/*
 * Return the dlm.conf that dlm_controld read at its start; the caller frees it. NULL means that the
 * daemon has read the current file.
 */
static char *read_begun(const struct storage *storage)
{
    struct stat noted, began;
    char path[PATH_MAX];
    begun_path(storage, path);
    if (stat(path, &noted) || stat(STORAGE_DLM_PID, &began) ||
        noted.st_mtim.tv_sec < began.st_mtim.tv_sec ||
        (noted.st_mtim.tv_sec == began.st_mtim.tv_sec &&
         noted.st_mtim.tv_nsec < began.st_mtim.tv_nsec))
        return NULL; /* There is no copy, or it belongs to an earlier dlm_controld. */
    return file_read_at(AT_FDCWD, path, DLM_CONF_MAX, NULL);
}

/*
 * Save a copy of the dlm.conf that dlm_controld has read, unless one exists. Call it before the
 * file changes.
 */
static void keep_begun(const struct storage *storage, const char *present)
{
    AUTO_FREE char *begun = read_begun(storage);
    char path[PATH_MAX];
    begun_path(storage, path);
    if (!begun && !generated_text_put(GENERATED_RUN, path, present))
        log_error(AREA_STORAGE, "Cannot write %s: %s", path, strerror(errno));
}

bool storage_fencing_is_in_force(struct storage *storage)
{
    AUTO_FREE char *begun = read_begun(storage);
    AUTO_FREE char *wanted = begun ? copy_conf(storage) : NULL;
    return !begun || !strcmp(begun, wanted);
}

/* Write dlm.conf. An existing file that Noria has not written is left unchanged. */
bool storage_fencing_write(struct storage *storage, char text[512])
{
    AUTO_FREE char *wanted = copy_conf(storage);
    AUTO_FREE char *present = file_read_at(AT_FDCWD, DLM_CONF, DLM_CONF_MAX, NULL);
    bool ours = !present || !*present || starts_with(present, "# Noria"), fine = true;
    if (!ours)
        log_warning(AREA_STORAGE, "%s is not Noria's: it says how nodes are fenced", DLM_CONF);
    if (ours && (!present || strcmp(present, wanted) != 0)) {
        if (storage_runs_dlm())
            keep_begun(storage, present ? present : "");
        fine = generated_text_put(GENERATED_SYSTEM, DLM_CONF, wanted);
        if (!fine)
            snprintf(text, 512, "Cannot write " DLM_CONF ": %s%s.", strerror(errno),
                     file_advice(errno));
    }
    if (fine)
        note_written(storage, wanted);
    return fine;
}
