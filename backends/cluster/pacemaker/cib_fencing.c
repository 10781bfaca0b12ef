/*
 * Without fencing, a failing node can corrupt the data. So giving up fencing requires the user's
 * explicit consent.
 */
#include "backends/cluster/pacemaker/cib_fencing.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_stop.h"
#include "backends/cluster/pacemaker/cib_value.h"

#define ADVICE ": set without-fencing to true if that is meant."

bool cib_is_device(const struct cib *cib, const xmlNode *element)
{
    if (!element || !xml_is(element, "primitive"))
        return false;
    const xmlNode *template = cib_find(cib, xml_value(element, "template"));
    return !strcmp(xml_value_or(template ? template : element, "class", ""), "stonith");
}

static void count_devices(const struct cib *cib, const xmlNode *parent, struct cib_fencing *fencing)
{
    CIB_EACH(child, parent) {
        bool is_device = cib_is_device(cib, child);
        fencing->devices += is_device;
        fencing->unstopped += is_device && !cib_stop_cause(child);
        if (cib_is_resource(child) && !xml_is(child, "primitive"))
            count_devices(cib, child, fencing);
    }
}

/* Both the new and the old option names are read, because Pacemaker 3.0.2 renamed the options. */
struct cib_fencing cib_fencing_of(const struct cib *cib)
{
    const xmlNode *options = xml_find(cib->configuration, "crm_config");
    const char *enabled = cib_option(options, "fencing-enabled");
    const char *timeout = cib_option(options, "fencing-watchdog-timeout");
    if (!timeout)
        timeout = cib_option(options, "stonith-watchdog-timeout");
    struct cib_fencing fencing = {
        .enabled = !cib_is_false(enabled ? enabled : cib_option(options, "stonith-enabled")),
        .watchdog = cib_is_true(cib_option(options, "have-watchdog")) && timeout &&
                    strtol(timeout, NULL, 10)};
    count_devices(cib, xml_find(cib->configuration, "resources"), &fencing);
    return fencing;
}

static bool is_off(const struct lyd_node *option)
{
    return cib_turns_fencing_off(leaf_value(option, "name"), leaf_value(option, "value"));
}

/*
 * Return whether a configuration entry turns fencing off, either at once or when its rule becomes
 * true.
 */
static bool turns_off(const struct entry *entry)
{
    if (entry && !strcmp(entry->unit->path, CLUSTER_TOP "/option"))
        return is_off(entry->node);
    if (entry && !strcmp(entry->unit->path, CLUSTER_TOP "/option-set"))
        CHILDREN(entry->node, "option", option)
            if (is_off(option))
                return true;
    return false;
}

enum outcome cib_fencing_guard(const struct cib *cib, struct cib_fencing before,
                               const struct schema *schema, const struct change_set *changes,
                               struct error *err)
{
    const struct lyd_node *top = lookup_container(schema, changes->after, CLUSTER_TOP);
    if (top && leaf_is(top, "without-fencing", "true"))
        return DONE;
    const struct cib_fencing after = cib_fencing_of(cib);
    for (size_t i = 0; i < changes->count; i++) {
        if (!turns_off(changes->changes[i].after))
            continue;
        AUTO_FREE char *path = lyd_path(changes->changes[i].after->node, LYD_PATH_STD, NULL, 0);
        return refuse(err, TAG_INVALID_VALUE, path, "This turns fencing off" ADVICE);
    }
    if (before.enabled && !after.enabled)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option",
                      "This turns fencing off" ADVICE);
    if (after.watchdog || after.unstopped)
        return DONE;
    if (before.devices && !after.devices)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/resource",
                      "This removes the last device for fencing" ADVICE);
    if (before.unstopped)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/resource",
                      "This leaves no device for fencing that is to run" ADVICE);
    if (before.watchdog)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option",
                      "This ends fencing by the watchdog, and no device runs" ADVICE);
    return DONE;
}
