/*
 * Writes and reads drbd.conf in the run folder. After a restart, the agent assumes that the
 * kernel's DRBD configuration matches this file, except for the resources that the file marks as
 * pending. A reboot removes the file.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/generated_file.h"
#include "backends/volume/volume.h"
#include "base/file.h"
#include "base/text.h"

#define FILE_MAX ((size_t)1 << 28)
#define PENDING "# pending "

char *volume_file_text(const struct volume *volume, const struct snapshot *running,
                       struct error *err)
{
    size_t size;
    char *text = NULL;
    FILE *out = open_memstream(&text, &size);

    if (out) {
        fputs(VOLUME_FILE_HEAD, out);
        EACH_ENTRY(volume->backend->schema, running, VOLUME_RESOURCE, entry)
            volume_resource_write(out, entry->node, volume->version);
    }
    if (out && !fclose(out))
        return text;
    free(text);
    fail_memory(err);
    return NULL;
}

bool volume_file_put(struct volume *volume, const char *text)
{
    char *made = text ? NULL : volume_file_text(volume, volume->running, NULL);
    struct text all = {.may_fail = true, .failed = !text && !made};
    text_add_string(&all, text ? text : made ? made : "");
    for (size_t i = 0; i < volume->runtime_count; i++)
        if (volume->runtimes[i].pending)
            text_printf(&all, PENDING "%s\n", volume->runtimes[i].name);
    errno = ENOMEM;
    const bool put = !all.failed && generated_text_put(GENERATED_RUN, volume->file, all.data);
    const int error = errno;
    volume->unwritten = !put;
    if (!put)
        log_error(AREA_VOLUME, "cannot write %s: %s", volume->file, strerror(error));
    text_free(&all);
    free(made);
    errno = error;
    return put;
}

static char *read_file(const struct volume *volume)
{
    return file_read_at(AT_FDCWD, volume->file, FILE_MAX, NULL);
}

/*
 * Read the drbd.conf that the previous run of the agent has left. A resource that is in the file
 * but not in the configuration comes from a commit that was not stored, or was rolled back. The
 * parser also accepts unquoted names, which earlier versions wrote.
 */
void volume_file_recall(struct volume *volume)
{
    char name[DRBD_NAME_SIZE], *rest = NULL, *text = read_file(volume);
    const bool loaded = text && volume_module_look(volume);
    for (char *line = loaded ? strtok_r(text, "\n", &rest) : NULL; line;
         line = strtok_r(NULL, "\n", &rest)) {
        const bool pending = sscanf(line, PENDING "%64s", name) == 1;
        if (!pending && sscanf(line, "resource%*[ \"]%64[^ \"]", name) != 1)
            continue;
        struct volume_runtime *runtime = volume_runtime_add(volume, name);
        if (pending || !runtime->configured)
            runtime->needs_reconcile = runtime->pending = runtime->not_undone = true;
    }
    for (size_t i = 0; !text && i < volume->runtime_count; i++)
        volume->runtimes[i].met = false; /* A missing file means that the node has rebooted. */
    free(text);
}

/*
 * Return whether `text`, the drbd.conf of the previous agent run, contains exactly the section that
 * would now be written for a resource.
 */
static bool is_written(const struct volume *volume, const char *text, const struct lyd_node *node)
{
    AUTO_FREE char *section = NULL;
    size_t size;
    FILE *out = text ? open_memstream(&section, &size) : NULL;
    if (out)
        volume_resource_write(out, node, volume->version);
    return out && !fclose(out) && strstr(text, section);
}

/*
 * Classify the disks that are detached when the agent starts. If a diskless DRBD device has a size,
 * it must have had a disk, so that disk is marked as lost. The other detached disks are examined
 * again.
 */
static void look_at_disks(struct volume *volume, struct volume_runtime *runtime,
                          const struct lyd_node *node, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct drbd_device *device = drbd_device_find(resource, disk->number);
        if ((device && strcmp(device->disk, "Diskless") != 0) ||
            !volume_on_node(volume_place_of(node, disk->number), volume->node, "disk"))
            continue;
        if (device &&
            (disk->state == VOLUME_DISK_LOST || (disk->state == VOLUME_DISK_FINE && device->size)))
            volume_disk_lose(volume, disk);
        else
            runtime->needs_reconcile = true;
    }
}

void volume_take_over(struct volume *volume)
{
    AUTO_FREE char *before = read_file(volume);
    for (size_t i = 0; i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        const struct lyd_node *node = volume_node_of(volume, runtime->name);
        const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
        if (!resource != !volume_is_to_be_up(node, runtime)) {
            runtime->needs_reconcile = true;
        } else if (resource) { /* Reconcile a running resource only if necessary. */
            runtime->needs_reconcile = runtime->needs_reconcile ||
                                       !is_written(volume, before, node) || runtime->order.kind;
            look_at_disks(volume, runtime, node, resource);
        }
    }
    volume_file_put(volume, NULL);
    volume->taken_over = true;
}
