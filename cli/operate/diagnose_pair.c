/*
 * noria diagnose: settings that a pair of directors needs. vrrp.md has the same recipes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/operate/diagnosis.h"
#include "view/data.h"

/* Seconds: the master repeats each busy connection, and a node that returns waits for that. */
#define REFRESH_PERIOD 4
#define HOLD_TIME 12

static const char filter_pair[] =
    "<directors xmlns=\"urn:noria:yang:noria-director\"><director><name>main</name>"
    "<parameters/><effective-parameters/><sync-daemon/></director></directors>"
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><strict/><instance><name/><strict/>"
    "<initial-state/></instance></vrrp>";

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

/* The command that gives an instance a hold time; "" if keepalived allows it none. */
static void advise_hold(const struct lyd_node *vrrp, const char *name, char *command, size_t size)
{
    *command = '\0';
    DATA_FOR(vrrp, "instance", instance) {
        const struct lyd_node *strict = data_find(instance, "strict") ? instance : vrrp;
        if (data_is(instance, "name", name) && !data_is(strict, "strict", "true"))
            snprintf(command, size, "noria set vrrp instance %s %spreempt hold-time %d; ", name,
                     data_is(instance, "initial-state", "master") ? "initial-state backup " : "",
                     HOLD_TIME);
    }
}

/* The kernel repeats a connection in time only if it does not go by packets. */
static void check_return(struct diagnosis *diagnosis, const struct lyd_node *instance,
                         const struct lyd_node *director, const struct lyd_node *vrrp)
{
    char hold[160];
    advise_hold(vrrp, data_text(instance, "name"), hold, sizeof(hold));
    const unsigned long refresh = strtoul(parameter_of(director, "sync-refresh-period"), NULL, 10);
    if (!data_find(director, "sync-daemon/master") || !data_find(director, "sync-daemon/backup") ||
        data_is(instance, "preempt/enabled", "false") ||
        (refresh && (!*hold || data_number(instance, "preempt/hold-time") > refresh) &&
         !strcmp(parameter_of(director, "sync-threshold"), "0") &&
         !strcmp(parameter_of(director, "sync-period"), "0")))
        return;
    diagnosis_begin_line(diagnosis, STATUS_WARNING, "synchronisation");
    table_cell(diagnosis->table, PLAIN,
               "a director that comes back after a boot takes the address before it knows the open "
               "connections");
    table_cell(diagnosis->table, PLAIN,
               "%snoria set director main "
               "parameters sync-refresh-period %d sync-threshold 0 sync-period 0; noria commit",
               hold, REFRESH_PERIOD);
}

void diagnosis_check_pair(struct diagnosis *diagnosis, const struct lyd_node *instance)
{
    struct lyd_node *data = NULL;
    const char *own = data_text(diagnosis->server, "director");
    if (*own && strcmp(own, "main") != 0) /* VRRP works in the agent's own namespace alone */
        return;
    session_get(diagnosis->session, filter_pair, &data, NULL);
    const struct lyd_node *director = data_find(data_sibling(data, "directors"), "director");
    check_loop(diagnosis, instance, director);
    check_return(diagnosis, instance, director, data_sibling(data, "vrrp"));
    lyd_free_all(data);
}
