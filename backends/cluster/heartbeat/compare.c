/*
 * Both nodes must have the same Heartbeat files. Each agent generates the expected files from its
 * own configuration, and compares them with those on its node to detect changes made by hand.
 */
#include "backends/cluster/heartbeat/compare.h"

#include <stdio.h>
#include <string.h>

#include "backends/cluster/heartbeat/files.h"
#include "backends/cluster/heartbeat/groups.h"

/* The names of the files that differ. Names that do not fit are omitted. */
struct names {
    char text[512];
    size_t length;
};

static void compare(struct names *names, const char *folder, const char *name, const char *wanted)
{
    AUTO_FREE char *text = heartbeat_read(folder, name);
    size_t room = sizeof(names->text) - names->length;
    if (!text || strcmp(text, wanted) != 0) {
        int length = snprintf(names->text + names->length, room, "%s%s/%s",
                              names->length ? ", " : "", folder, name);
        if (length > 0 && (size_t)length < room)
            names->length += (size_t)length;
        names->text[names->length] = '\0';
    }
}

void heartbeat_compare(const struct schema *schema, const struct cluster_check *check)
{
    CLEANUP(heartbeat_files_free) struct heartbeat_files files = {0};
    struct names names = {.length = 0};
    CLEANUP(error_clear) struct error err = {0};
    enum outcome outcome = heartbeat_files_make(schema, check->wanted, &files, &err);
    if (outcome == DONE && files.ha_cf) {
        compare(&names, HEARTBEAT_FOLDER, "ha.cf", files.ha_cf);
        compare(&names, HEARTBEAT_FOLDER, "haresources", files.haresources);
        compare(&names, HEARTBEAT_FOLDER, "authkeys", files.authkeys);
        for (size_t i = 0; i < files.script_count; i++)
            compare(&names, HEARTBEAT_SCRIPTS, files.scripts[i].name, files.scripts[i].text);
    }
    check->done(check->arg, outcome, names.text, &err);
}
