#include "backends/cluster/heartbeat/check.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/settings.h"
#include "backends/cluster/model/paths.h"
#include "base/string_match.h"

const char *const heartbeat_file_names[HEARTBEAT_FILES] = {"authkeys", "haresources", "ha.cf"};

bool heartbeat_is_concerned(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (starts_with(changes->changes[i].unit->path, CLUSTER_TOP))
            return true;
    return false;
}

bool heartbeat_is_foreign(const char *folder, const char *name)
{
    AUTO_FREE char *text = heartbeat_read(folder, name);
    return text && !strstr(text, HEARTBEAT_MARK);
}

static enum outcome check_foreign(const struct heartbeat_files *files, bool adopt,
                                  struct error *err)
{
    for (size_t i = 0; i < HEARTBEAT_FILES && !adopt; i++)
        if (heartbeat_is_foreign(HEARTBEAT_FOLDER, heartbeat_file_names[i]))
            return refuse(err, TAG_DATA_EXISTS, CLUSTER_TOP "/node",
                          "Somebody else has written " HEARTBEAT_FOLDER
                          "/%s: set adopt to true to have it "
                          "replaced.",
                          heartbeat_file_names[i]);
    for (size_t i = 0; i < files->script_count; i++)
        if (heartbeat_is_foreign(HEARTBEAT_SCRIPTS, files->scripts[i].name))
            return refuse(err, TAG_DATA_EXISTS, CLUSTER_TOP "/resource",
                          "Heartbeat has a script %s of its own: give the resource another name.",
                          files->scripts[i].name);
    return DONE;
}

/*
 * Return whether `name` matches `pattern`, in which "." stands for any character, as in a regular
 * expression.
 */
static bool matches(const char *pattern, const char *name)
{
    while (*pattern && *name && (*pattern == *name || *pattern == '.'))
        pattern++, name++;
    return !*pattern && !*name;
}

/*
 * Reject a configuration in which the name that identifies a group in haresources, read as a
 * regular expression, also matches another resource's name. Heartbeat's ResourceManager looks a
 * group up with egrep, and would start all lines that match.
 */
static enum outcome check_keys(const struct heartbeat_files *files, struct error *err)
{
    CLEANUP(heartbeat_groups_free)
    struct heartbeat_groups groups = heartbeat_groups_read(files->haresources, files);
    for (size_t i = 0; i < groups.count; i++)
        for (size_t j = 0; j < files->script_count; j++) {
            const char *key = groups.groups[i].key, *name = files->scripts[j].name;
            if (strcmp(key, name) != 0 && matches(key, name))
                return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/resource",
                              "Heartbeat cannot tell the resource %s from %s, as it takes a dot "
                              "for any character: rename one of them.",
                              key, name);
        }
    return DONE;
}

enum outcome heartbeat_check(const struct schema *schema, const struct change_set *changes,
                             struct error *err)
{
    CLEANUP(heartbeat_files_free) struct heartbeat_files files = {0};
    if (!heartbeat_is_concerned(changes))
        return DONE;
    enum outcome outcome = heartbeat_check_settings(schema, changes, err);
    if (outcome == DONE)
        outcome = heartbeat_files_make(schema, changes->after, &files, err);
    if (outcome == DONE)
        outcome = check_keys(&files, err);
    if (outcome == DONE && files.ha_cf) {
        const struct lyd_node *top = lookup_container(schema, changes->after, CLUSTER_TOP);
        outcome = check_foreign(&files, leaf_flag(top, "adopt"), err);
    }
    return outcome;
}
