/*
 * The programs that the cluster backend may run as root, and the files that it may write as root.
 */
#include "privilege/grants.h"

#include "distribution.h"

static const struct granted_program programs[] = {
    /* Services */
    {.name = "install"},
    {.name = NORIA_SERVICE_PROGRAM},
    {.name = "systemctl"},
    /* corosync and pacemaker */
    {.name = "cibadmin"},
    {.name = "corosync"},
    {.name = "corosync-cfgtool"},
    {.name = "corosync-cmapctl"},
    {.name = "corosync-quorumtool"},
    {.name = "crm_attribute"},
    {.name = "crm_mon"},
    {.name = "crm_resource"},
    {.name = "crm_simulate"},
    {.name = "pacemakerd"},
    {.name = "stdbuf", .options = {"-oL"}},
    {.name = "stonith_admin"},
    /* Heartbeat */
    {.name = "noria-heartbeat", .companion = true},
    {.name = NORIA_HEARTBEAT_DAEMON},
    {.name = NORIA_HEARTBEAT_SCRIPTS "/ResourceManager"},
    {.name = NORIA_HEARTBEAT_SCRIPTS "/hb_standby"},
    {.name = NORIA_HEARTBEAT_SCRIPTS "/hb_takeover"},
    {.name = NORIA_HEARTBEAT_SCRIPTS "/req_resource"},
    {.name = NULL},
};

static const struct granted_file files[] = {
    {.pattern = "/etc/corosync/authkey", .mode = 0600},
    {.pattern = "/etc/corosync/authkey.tried", .mode = 0600},
    {.pattern = "/etc/corosync/corosync.conf", .mode = 0600},
    {.pattern = "/etc/corosync/corosync.conf.kept", .mode = 0600},
    {.pattern = "/etc/corosync/corosync.conf.tried", .mode = 0600},
    {.pattern = "/etc/ha.d/authkeys", .mode = 0600},
    {.pattern = "/etc/ha.d/authkeys.kept", .mode = 0600},
    {.pattern = "/etc/ha.d/ha.cf", .mode = 0600},
    {.pattern = "/etc/ha.d/ha.cf.kept", .mode = 0600},
    {.pattern = "/etc/ha.d/haresources", .mode = 0600},
    {.pattern = "/etc/ha.d/haresources.kept", .mode = 0600},
    {.pattern = "/etc/ha.d/resource.d/*", .mode = 0700},
    {.mode = 0},
};

const struct grants cluster_grants = {.programs = programs, .files = files};
