/*
 * noria diagnose: check the settings that a VRRP pair of directors needs. vrrp.md gives the same
 * advice.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/group/group.h"
#include "cli/operate/diagnosis.h"
#include "view/data.h"

/*
 * The advised values, in seconds. The master synchronises each busy connection again every
 * REFRESH_PERIOD. A node that comes back waits for HOLD_TIME before it preempts, so that it has
 * received all busy connections by then.
 */
#define REFRESH_PERIOD 4
#define HOLD_TIME 12

static const char *parameter_of(const struct lyd_node *director, const char *name)
{
    const char *held = data_text(data_find(director, "effective-parameters"), name);
    return *held ? held : data_text(data_find(director, "parameters"), name);
}

/*
 * Return whether this node is itself a real server, and another real server uses dr or tun and so
 * gets packets for the virtual address.
 */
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

/*
 * Warn of the IPVS parameter backup_only on a director that is a real server, too. While the
 * address moves, such a node gets packets of other real servers' connections, and answers them with
 * a reset. The agent prevents loops between the directors without that parameter.
 */
static void check_backup_only(struct diagnosis *diagnosis, const struct lyd_node *director)
{
    if (!is_real_server_too(diagnosis) ||
        strcmp(parameter_of(director, "backup-only"), "true") != 0)
        return;
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "backup-only");
    table_cell(diagnosis->table, PLAIN,
               "resets open connections when the address moves; only firewall marks and members "
               "of an earlier version need it");
    table_cell(diagnosis->table, PLAIN,
               "noria set director main parameters backup-only false; noria commit");
}

/*
 * Write the commands that delete the per-member overrides of a VRRP leaf, because they would take
 * precedence over the value that the group shares.
 */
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

/*
 * Write the commands that give a VRRP instance a hold time, which delays preemption. The commands
 * also set initial-state to backup, because keepalived ignores the hold time of an instance that
 * starts as master. They remove the overrides of every group member, because a commit applies to
 * the whole group.
 */
static void advise_hold(FILE *out, struct session *session, const char *name)
{
    struct lyd_node *rows = NULL;
    session_get_config(
        session, NC_DATASTORE_RUNNING,
        "<group-sync xmlns=\"" GROUP_SYNC_NAMESPACE "\"><member-value/></group-sync>", &rows, NULL);
    advise_members(out, rows, name, "initial-state", "initial-state");
    advise_members(out, rows, name, "preempt/hold-time", "preempt hold-time");
    lyd_free_all(rows);
    fprintf(out, "noria set vrrp instance %s initial-state backup preempt hold-time %ds; ", name,
            HOLD_TIME);
}

/*
 * Warn if a director that comes back would take the virtual address before it has received the open
 * connections. The kernel synchronises connections at fixed intervals only if synchronisation by
 * packet count is off (sync-threshold and sync-period are 0).
 */
static void check_return(struct diagnosis *diagnosis, const struct lyd_node *instance,
                         const struct lyd_node *director)
{
    const bool strict =
        data_is(data_find(instance, "strict") ? instance : diagnosis->vrrp, "strict", "true");
    const unsigned long refresh = strtoul(parameter_of(director, "sync-refresh-period"), NULL, 10);
    const bool waits = data_is(instance, "track-readiness", "true") ||
                       data_number(instance, "preempt/hold-time") > refresh;
    if (!data_find(director, "sync-daemon/master") || !data_find(director, "sync-daemon/backup") ||
        data_is(instance, "preempt/enabled", "false") ||
        (refresh && (strict || waits) && !strcmp(parameter_of(director, "sync-threshold"), "0") &&
         !strcmp(parameter_of(director, "sync-period"), "0")))
        return;
    char *hold = NULL;
    size_t size;
    /* Strict mode does not allow a hold time. */
    FILE *out = strict ? NULL : open_memstream(&hold, &size);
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
               "parameters sync-refresh-period %ds sync-threshold 0 sync-period 0; noria commit",
               hold ? hold : "", REFRESH_PERIOD);
    free(hold);
}

void diagnosis_check_pair(struct diagnosis *diagnosis)
{
    if (!diagnosis->moving)
        return;
    check_backup_only(diagnosis, diagnosis->director);
    check_return(diagnosis, diagnosis->moving, diagnosis->director);
}
