/*
 * Stores the state that must survive a restart of the agent and a reboot: which disks the volumes
 * had, and whether this node's data may be stale. The file has a line for each resource, followed
 * by one for each of its volumes:
 *
 *     resource NAME MET AHEAD STRANGER [LAST-COPY RESUMES GUARDED]
 *     volume NUMBER STATE IDENTITY META-IDENTITY USED ERASED [UUID [FRESH]]
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "backends/volume/volume.h"

#define FILE_MAX ((size_t)1 << 24)

static const char *const states[] = {"fine", "lost", "bare", "missing", "foreign"};

static bool write_state(FILE *stream, const void *arg)
{
    const struct volume *volume = arg;
    /*
     * Also store the resources that were removed from the configuration (`retired`). A restart
     * rolls back an unconfirmed commit, and so may restore them.
     */
    for (size_t i = 0; i < volume->runtime_count + volume->retired_count; i++) {
        const struct volume_runtime *runtime = i < volume->runtime_count
                                                   ? &volume->runtimes[i]
                                                   : &volume->retired[i - volume->runtime_count];
        if (!runtime->known)
            continue;
        fprintf(stream, "resource %s %d %d %d %d %d %d\n", runtime->name, runtime->met,
                runtime->ahead, runtime->stranger, runtime->last_copy, runtime->succession.resumes,
                runtime->guarded);
        for (size_t j = 0; j < runtime->disk_count; j++) {
            const struct volume_disk *disk = &runtime->disks[j];
            fprintf(stream, "volume %u %s %" PRIx64 " %" PRIx64 " %d %d %" PRIx64 " %d\n",
                    disk->number, states[disk->state], disk->identity, disk->meta_identity,
                    disk->used, disk->erased, disk->uuid, disk->fresh);
        }
    }
    return true;
}

static bool read_resource(struct volume *volume, const char *line, struct volume_runtime **runtime)
{
    char name[DRBD_NAME_SIZE], met, ahead, stranger, last_copy = 0, resumes = 0, guarded = 0;
    if (sscanf(line, "resource %64s %c %c %c %c %c %c", name, &met, &ahead, &stranger, &last_copy,
               &resumes, &guarded) < 4)
        return false;
    if ((*runtime = volume_runtime_find(volume, name))) {
        (*runtime)->known = true;
        (*runtime)->met = met == '1';
        (*runtime)->ahead = ahead == '1';
        (*runtime)->stranger = stranger == '1';
        (*runtime)->last_copy = last_copy == '1';
        (*runtime)->succession.resumes = resumes == '1';
        (*runtime)->guarded = guarded == '1';
    }
    return true;
}

static bool read_volume(const struct volume_runtime *runtime, const char *line)
{
    struct volume_disk read = {.probe = true};
    char state[16], used, erased, fresh = 0;
    if (sscanf(line, "volume %u %15s %" SCNx64 " %" SCNx64 " %c %c %" SCNx64 " %c", &read.number,
               state, &read.identity, &read.meta_identity, &used, &erased, &read.uuid, &fresh) < 6)
        return false;
    for (size_t i = 0; i < COUNT(states); i++)
        if (!strcmp(state, states[i]))
            read.state = (enum volume_disk_state)i;
    read.used = used == '1';
    read.erased = erased == '1';
    read.fresh = read.postponed = fresh == '1';
    struct volume_disk *disk = runtime ? volume_disk_find(runtime, read.number) : NULL;
    if (disk)
        *disk = read;
    return true;
}

static enum outcome read_state(void *arg, char *data, size_t size, struct error *err)
{
    struct volume_runtime *runtime = NULL;
    char *rest = NULL;
    for (char *line = strtok_r(data, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
        if (!read_resource(arg, line, &runtime) && !read_volume(runtime, line))
            return fail(err, TAG_OPERATION_FAILED, NULL, "A line of it is not understood.");
    return DONE;
}

static const struct state_file_type type = {
    .name = "volume-disks",
    .what = "the disks of volumes",
    .area = AREA_VOLUME,
    .limit = FILE_MAX,
    .delay_ms = 10,
    .write = write_state,
    .read = read_state,
};

void volume_stored_state_open(struct volume *volume)
{
    const struct agent *agent = volume->backend->agent;
    volume->stored_state =
        state_file_open(&type, volume->backend->loop, agent->options.state_dir, volume);
}
