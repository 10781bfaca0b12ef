#include "backends/vrrp/lost_files.h"

#include <libgen.h>
#include <stdlib.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"
#include "agent/program/node_file.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/objects.h"
#include "backends/vrrp/vrrp.h"

static bool is_tracked(const struct vrrp *vrrp, const char *list, const char *name)
{
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, list, entry)
        if (!leaf_is(entry->node, "enabled", "false") &&
            child_with_keys(child_node(entry->node, "track-file"), (const char *[]){name, NULL}))
            return true;
    return false;
}

/* Return whether a reload would correct `object`, which is NULL if the record lacks the file. */
static bool is_lost(const struct vrrp *vrrp, const struct lyd_node *file,
                    const struct vrrp_object *object)
{
    const char *name = leaf_value(file, "name");
    AUTO_FREE char *path = xstrdup(leaf_value(file, "file"));
    char text[NODE_FILE_READ_SIZE];
    struct stat status;
    if (object)
        return node_file_read(path, text) > 0 && strtol(text, NULL, 0) != object->number;
    return (is_tracked(vrrp, VRRP_INSTANCE, name) || is_tracked(vrrp, VRRP_GROUP, name)) &&
           node_file_stat(dirname(path), &status);
}

/* Return a hash of the lost files and their recorded numbers, or 0 if no file is lost. */
static uint64_t hash_lost(const struct vrrp *vrrp)
{
    uint64_t hash = 0;
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_TOP "/file", entry) {
        const struct vrrp_object *object =
            vrrp_object_find(&vrrp->states, VRRP_KIND_FILE, leaf_value(entry->node, "name"));
        hash *= 31;
        if (is_lost(vrrp, entry->node, object))
            hash += object ? UINT64_C(2) + (uint32_t)object->number : 1;
    }
    return hash;
}

void vrrp_lost_files_recover(struct vrrp *vrrp)
{
    struct vrrp_process *process = &vrrp->process;
    const uint64_t before = process->lost_files;
    process->lost_files = hash_lost(vrrp);
    if (process->lost_files != before) {
        process->lost_files_reloaded = false;
        if (!before) /* the file may merely have changed since the record */
            vrrp_process_account(process);
    } else if (before && process->recorded && !process->lost_files_reloaded) {
        log_notice(AREA_VRRP, "reloading keepalived, which does not follow a tracked file");
        process->lost_files_reloaded = true;
        vrrp_process_reload(process);
        vrrp_process_account(process);
    }
}
