/*
 * Builds the messages that tell the user which data a rollback leaves on the disks.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "backends/storage/plan.h"
#include "base/text.h"

static void note_removed(const struct storage_case *of, struct text *notes)
{
    if (!of->after)
        text_printf(notes, "The volume group %s stays on its disks.\n", of->before->name);
    for (size_t i = 0; i < of->before->volume_count; i++) {
        const char *name = of->before->volumes[i].name;
        if (!storage_volume_find(of->after, name) && lvm_volume_find(of->there, name))
            text_printf(
                notes,
                "The logical volume %s/%s stays with its data. Configure it again to use it, "
                "or remove it by lvremove.\n",
                of->before->name, name);
    }
    for (size_t i = 0; of->after && i < of->before->disk_count; i++) {
        const struct storage_disk *disk = &of->before->disks[i];
        const struct lvm_disk *there = storage_disk_leaving(of, disk);
        if (there && there->used)
            text_printf(notes,
                        "%s stays in the volume group %s: it holds %" PRIu64 " MiB of volumes.\n",
                        disk->device, of->before->name, there->used / MEBIBYTE);
    }
}

static void note_sizes(const struct storage_case *of, struct text *notes)
{
    for (size_t i = 0; of->after && i < of->after->volume_count; i++) {
        const struct storage_volume *volume = &of->after->volumes[i];
        const struct storage_volume *before = storage_volume_find(of->before, volume->name);
        const struct lvm_volume *there = lvm_volume_find(of->there, volume->name);
        const uint64_t extent = of->there->extent;
        if (there && before && storage_is_resized(before, volume) &&
            there->size > storage_extents(volume, extent, of->there->size) * extent)
            text_printf(notes, "The logical volume %s/%s keeps its size of %" PRIu64 " MiB.\n",
                        of->after->name, volume->name, there->size / MEBIBYTE);
    }
}

char *storage_plan_notes(const struct storage_case *of, const struct storage_plan *plan)
{
    struct text notes = {0};

    if (of->there && of->before) {
        note_removed(of, &notes);
        note_sizes(of, &notes);
    }
    for (size_t i = 0; i < plan->count; i++)
        if (plan->steps[i].verb == STORAGE_CREATE_VOLUME)
            text_printf(&notes,
                        "The logical volume %s/%s was gone. It is made anew, and is empty.\n",
                        of->after->name, plan->steps[i].volume->name);
    return text_take(&notes);
}
