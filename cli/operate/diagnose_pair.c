/*
 * noria diagnose: settings that a pair of directors needs. vrrp.md has the same recipes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/group/group.h"
#include "cli/operate/diagnosis.h"
#include "view/data.h"

/* Seconds: the master repeats each busy connection, and a node that returns waits for that. */
#define REFRESH_PERIOD 4
#define HOLD_TIME 12

static const char *parameter_of(const struct lyd_node *director, const char *name)
{
    const char *held = data_text(data_find(director, "effective-parameters"), name);
    return *held ? held : data_text(data_find(director, "parameters"), name);
}

/* Whether this node is one of several real servers that get packets for the virtual address. */
static bool is_real_server_too(const struct diagnosis *diagnosis)
{
    char interface[NODE_INTERFACE_SIZE];
    bool here = false, elsewhere = false;
    DATA_FOR(diagnosis->server, "real-server", real) {
        if (data_is(real, "enabled", "false"))
            continue;
        if (node_has_address(data_text(real, "address"), interface))
            here = true;
        else
            elsewhere |= !diagnosis_forwards_by(diagnosis, real, "nat");
    }
    return here && elsewhere;
}

/* backup_only works only while the backup daemon runs, and must not work on the master. */
static void check_loop(struct diagnosis *diagnosis, const struct lyd_node *instance,
                       const struct lyd_node *director)
{
    char daemons[512] = "";
    const bool follows = data_find(director, "sync-daemon/vrrp-instance");
    const bool has_backup = data_find(director, "sync-daemon/backup");
    if (!is_real_server_too(diagnosis) ||
        (follows && has_backup && !strcmp(parameter_of(director, "backup-only"), "true")))
        return;
    size_t length = 0;
    if (!follows)
        length = (size_t)snprintf(daemons, sizeof(daemons),
                                  "noria set director main sync-daemon vrrp-instance %.128s; ",
                                  data_text(instance, "name"));
    if (!has_backup)
        snprintf(daemons + length, sizeof(daemons) - length,
                 "noria set director main sync-daemon backup interface %.64s; ",
                 data_text(instance, "interface"));
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "backup-only");
    table_cell(diagnosis->table, PLAIN,
               "this node is a real server, too: as a backup it sends packets back to the master, "
               "and their connections fail");
    table_cell(diagnosis->table, PLAIN,
               "%snoria set director main parameters backup-only true; noria commit", daemons);
}

/* Write the commands that delete members' own values of a leaf, which hide the shared one. */
static void advise_members(FILE *out, const struct lyd_node *rows, const char *name,
                           const char *leaf, const char *words)
{
    char path[256];
    snprintf(path, sizeof(path), "/noria-vrrp:vrrp/instance[name='%s']/%s", name, leaf);
    DATA_FOR(rows, "member-value", row)
        if (data_is(row, "path", path))
            fprintf(out, "noria delete --member %s vrrp instance %s %s; ", data_text(row, "member"),
                    name, words);
}

/* keepalived gives an initial master no hold time, and a commit holds for all members. */
static void advise_hold(FILE *out, struct session *session, const char *name)
{
    struct lyd_node *rows = NULL;
    session_get_config(
        session, NC_DATASTORE_RUNNING,
        "<group-sync xmlns=\"" GROUP_SYNC_NAMESPACE "\"><member-value/></group-sync>", &rows, NULL);
    advise_members(out, rows, name, "initial-state", "initial-state");
    advise_members(out, rows, name, "preempt/hold-time", "preempt hold-time");
    lyd_free_all(rows);
    fprintf(out, "noria set vrrp instance %s initial-state backup preempt hold-time %d; ", name,
            HOLD_TIME);
}

/* The kernel repeats a connection in time only if it does not go by packets. */
static void check_return(struct diagnosis *diagnosis, const struct lyd_node *instance,
                         const struct lyd_node *director)
{
    const bool strict =
        data_is(data_find(instance, "strict") ? instance : diagnosis->vrrp, "strict", "true");
    const unsigned long refresh = strtoul(parameter_of(director, "sync-refresh-period"), NULL, 10);
    if (!data_find(director, "sync-daemon/master") || !data_find(director, "sync-daemon/backup") ||
        data_is(instance, "preempt/enabled", "false") ||
        (refresh && (strict || data_number(instance, "preempt/hold-time") > refresh) &&
         !strcmp(parameter_of(director, "sync-threshold"), "0") &&
         !strcmp(parameter_of(director, "sync-period"), "0")))
        return;
    char *hold = NULL;
    size_t size;
    FILE *out = strict ? NULL : open_memstream(&hold, &size); /* strict allows no hold time */
    if (out) {
        advise_hold(out, diagnosis->session, data_text(instance, "name"));
        fclose(out);
    }
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "synchronisation");
    table_cell(diagnosis->table, PLAIN,
               "a director that comes back after a boot takes the address before it knows the open "
               "connections");
    table_cell(diagnosis->table, PLAIN,
               "%snoria set director main "
               "parameters sync-refresh-period %d sync-threshold 0 sync-period 0; noria commit",
               hold ? hold : "", REFRESH_PERIOD);
    free(hold);
}

void diagnosis_check_pair(struct diagnosis *diagnosis)
{
    if (!diagnosis->moving)
        return;
    check_loop(diagnosis, diagnosis->moving, diagnosis->director);
    check_return(diagnosis, diagnosis->moving, diagnosis->director);
}
