#include "backends/cluster/pacemaker/requirements.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/pacemaker/corosync_conf.h"
#include "backends/cluster/pacemaker/nodes_undo.h"
#include "base/file.h"
#include "base/process.h"
#include "distribution.h"

#define SBD_PID "/run/sbd.pid"
#define SBD_ENABLED "/etc/systemd/system/corosync.service.requires/sbd.service"
#define SBD_TIMEOUT "\nSBD_WATCHDOG_TIMEOUT="
#define OPTIONS_MAX ((size_t)1 << 20)
#define CERTIFICATES NODES_FOLDER "/qdevice/net/nssdb"

/* Return the watchdog's time-out that pacemaker reads from sbd's options, or 0. */
static int64_t read_sbd_ms(void)
{
    AUTO_FREE char *text = file_read_at(AT_FDCWD, NORIA_SBD_OPTIONS_FILE, OPTIONS_MAX, NULL);
    const char *line = text ? strstr(text, SBD_TIMEOUT) : NULL;
    const char *value = line ? line + strlen(SBD_TIMEOUT) : "";
    const int64_t seconds = strtol(value + strspn(value, "\"'"), NULL, 10);
    return seconds > 0 && seconds < INT32_MAX ? seconds * 1000 : 0;
}

/*
 * pacemaker exits on each node where pcmk__valid_sbd_timeout() fails, and then takes no correction.
 * It reads a negative value, or one that is no time, as twice the watchdog's time-out.
 */
static enum outcome check_option(const struct lyd_node *option, bool starts, struct error *err)
{
    const char *name = leaf_value(option, "name");
    const int64_t ms = cib_milliseconds(leaf_value_or(option, "value", "0"), false);
    if (!ms || (strcmp(name, "stonith-watchdog-timeout") != 0 &&
                strcmp(name, "fencing-watchdog-timeout") != 0))
        return DONE;
    if (!process_state_by_file(SBD_PID, "sbd") && !(starts && !access(SBD_ENABLED, F_OK)))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option",
                      "%s would end pacemaker, because sbd does not run on this node. First "
                      "enable sbd on all nodes, and restart their cluster one after the other.",
                      name);
    const int64_t least = read_sbd_ms();
    if (ms > 0 && ms < least)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option",
                      "%s would end pacemaker, because it is shorter than SBD_WATCHDOG_TIMEOUT "
                      "in " NORIA_SBD_OPTIONS_FILE ". Set it to %" PRId64 "s.",
                      name, 2 * least / 1000);
    return DONE;
}

static enum outcome check_options(const struct entry *entry, bool starts, struct error *err)
{
    if (!strcmp(entry->unit->path, CLUSTER_TOP "/option"))
        return check_option(entry->node, starts, err);
    if (!strcmp(entry->unit->path, CLUSTER_TOP "/option-set"))
        CHILDREN(entry->node, "option", option)
            if (check_option(option, starts, err) != DONE)
                return REFUSED;
    return DONE;
}

static bool uses_tls(const struct schema *schema, const struct snapshot *configuration)
{
    const struct lyd_node *device = corosync_conf_device(corosync_conf_top(schema, configuration));
    return device && !leaf_is(device, "tls", "off");
}

enum outcome requirements_check(const struct schema *schema, const struct change_set *changes,
                                bool starts, struct error *err)
{
    for (size_t i = 0; i < changes->count; i++)
        if (changes->changes[i].after &&
            check_options(changes->changes[i].after, starts, err) != DONE)
            return REFUSED;
    if (uses_tls(schema, changes->after) && !uses_tls(schema, changes->before) &&
        access(CERTIFICATES, F_OK) && errno == ENOENT)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/quorum/device/tls",
                      "This node has no certificates for the quorum device in " CERTIFICATES
                      ". Make them by corosync-qdevice-net-certutil, or set 'cluster quorum device "
                      "tls off'.");
    return DONE;
}
