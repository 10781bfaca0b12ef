/*
 * The actions that give a volume its disk: create-metadata, convert-metadata and attach.
 *
 * Called without the input "confirm", an action that would erase a disk is refused, and the error
 * names one disk: the meta-disk if it holds foreign data, otherwise the data disk. Repeating the
 * call with "confirm" erases only that disk.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/disk/content.h"
#include "backends/volume/action.h"
#include "backends/volume/owners.h"

/*
 * DRBD's metadata take 36 KiB, plus a bitmap with one bit per 4 KiB of data for each peer. On a
 * shared meta-disk, each volume has a slot of 128 MiB.
 */
#define METADATA_HEAD (UINT64_C(36) << 10)
#define OCTETS_OF_A_MAP_OCTET 32768
#define SLOT (UINT64_C(128) << 20)

/* New metadata of DRBD 9 get bitmap slots for this many peers, so that nodes can be added later. */
#define SPARE_PEERS 3

/*
 * The size from which on drbdmeta miscalculates the size of an ext4 file system, because it reads
 * only the lower 32 bits of the block count.
 */
#define EXT_MOST (UINT64_C(1) << 44)

/* How long an attach may compare its data with the peers'. It covers two cures by negotiation.c. */
#define ATTACH_SECONDS 15

enum word { NO_WORD, OVERWRITE_DISK, KEEP_DATA };

/* The state of a running action create-metadata or convert-metadata. */
struct creation {
    struct volume_job job; /* Must be first, for the cast from a job. */
    struct action *action;
    struct drbd_place place;
    struct volume_disk disk; /* A copy of the disk's state, for the job's thread. */
    struct volume_owners *owners;
    enum word word;
    unsigned peers;
    unsigned slots; /* The number of bitmap slots. 0 means one for each peer. */
    /* `slots` includes spare slots that the agent has chosen, so it may retry with fewer. */
    bool spare;
    bool ours;   /* The meta-disk is the same device that the volume used before. */
    bool shared; /* Another volume has its metadata on the same meta-disk. */
    /* A connected peer has data of the volume, and would refuse different data. */
    bool peer_has_data;
    bool up;    /* The DRBD device exists in the kernel. */
    bool apart; /* Attach the disk while the peers are disconnected. */
    struct disk_content data, meta;
    bool valid; /* DRBD metadata already exist. */
    bool keeps, erased;
    enum outcome outcome;
    char fault[VOLUME_FAULT_SIZE];
};

/* The code that runs on the job's thread. */

static bool look(struct creation *creation, const char *device, struct disk_content *content)
{
    disk_judge(device, creation->place.hurry, content);
    if (content->state == DISK_UNKNOWN)
        return volume_fail(creation->fault, "Nobody can tell what %s holds: %s", device,
                           content->text);
    return !*content->user || (creation->shared && device == creation->place.meta) ||
           volume_fail(creation->fault, "%s is in use: %s.", device, content->user);
}

static bool clear(struct creation *creation, const char *device)
{
    log_notice(AREA_VOLUME, "%s: %s is erased", creation->action->target, device);
    if (disk_clear(device, creation->place.hurry, creation->fault))
        return true;
    creation->outcome = FAILED;
    return false;
}

/*
 * Return whether the meta-disk holds data other than DRBD metadata. A meta-disk that other volumes
 * share never counts as holding such data: their external metadata have no signature, and so would
 * look like unknown data.
 */
static bool has_foreign_meta(const struct creation *creation)
{
    const struct disk_content *meta = &creation->meta;
    return creation->place.meta && meta->state == DISK_HOLDS && !creation->shared &&
           (meta->signatures || !creation->valid);
}

/*
 * Return the size in bytes of the metadata for a disk, calculated as in bm_bytes() of drbdmeta.c.
 */
static uint64_t metadata_size(uint64_t disk, unsigned peers)
{
    const uint64_t map = ((disk + OCTETS_OF_A_MAP_OCTET - 1) / OCTETS_OF_A_MAP_OCTET + 7) / 8 * 8;
    return METADATA_HEAD + (map * peers + 4095) / 4096 * 4096;
}

/*
 * Return whether there is room for metadata that cover all existing data. Otherwise DRBD would
 * silently cut off the end of the data.
 */
static bool has_room(struct creation *creation)
{
    static const char *const sized[] = {"ext2", "ext3", "ext4", "xfs", "LVM2_member"};
    const struct drbd_place *place = &creation->place;
    const uint64_t size = drbd_disk_size(place->disk);
    const uint64_t needed =
        metadata_size(size, creation->slots ? creation->slots : creation->peers);
    if (place->meta)
        return (place->index ? SLOT : drbd_disk_size(place->meta)) >= needed ||
               volume_fail(creation->fault,
                           "%s is too small: the metadata for %s need %" PRIu64 " KiB.",
                           place->meta, place->disk, needed >> 10);
    for (size_t i = 0; i < COUNT(sized); i++)
        if (!strcmp(creation->data.name, sized[i]) && (size < EXT_MOST || *sized[i] != 'e'))
            /*
             * drbdmeta can determine the size of this kind of content, and itself refuses to write
             * metadata over it.
             */
            return true;
    return volume_fail(creation->fault,
                       "%s holds %s, and nobody can tell whether the %" PRIu64 " KiB at its end "
                       "are free for metadata. Give the volume a meta-disk to keep the data.",
                       place->disk, creation->data.text, needed >> 10);
}

static bool can_keep(struct creation *creation)
{
    if (creation->peer_has_data)
        return volume_fail(creation->fault,
                           "%s holds %s, which cannot be kept: the peer has data of the volume "
                           "already. With confirm overwrite-disk they replace what %s holds.",
                           creation->place.disk, creation->data.text, creation->place.disk);
    if (creation->valid && !creation->place.meta)
        return volume_fail(creation->fault,
                           "%s has metadata already: call up or attach to use its data.",
                           creation->place.disk);
    return has_room(creation);
}

static bool settle_meta(struct creation *creation)
{
    const struct drbd_place *place = &creation->place;
    const bool holds = creation->data.state == DISK_HOLDS;
    if (creation->word != OVERWRITE_DISK)
        return volume_fail(creation->fault,
                           "The meta-disk %s holds %s. Call this with confirm overwrite-disk to "
                           "erase %s alone.%s%s%s%s%s",
                           place->meta, creation->meta.text, place->meta, holds ? " What " : "",
                           holds ? place->disk : "", holds ? " holds (" : "",
                           holds ? creation->data.text : "", holds ? ") is kept." : "");
    creation->keeps = holds;
    return (!holds || has_room(creation)) && clear(creation, place->meta) &&
           (!holds || can_keep(creation));
}

/*
 * Decide from the disks' content and the input "confirm" whether to proceed. Erase a disk if the
 * operator has confirmed that.
 */
static bool settle(struct creation *creation)
{
    const struct drbd_place *place = &creation->place;
    const bool holds = creation->data.state == DISK_HOLDS;
    if (has_foreign_meta(creation))
        return settle_meta(creation);
    if (holds && creation->word == NO_WORD)
        return volume_fail(
            creation->fault,
            "Found %s on %s. Call this with confirm keep-data to make that the data of "
            "the volume, or with confirm overwrite-disk to erase %s.",
            creation->data.text, place->disk, place->disk);
    if (creation->valid && place->meta && !creation->ours && creation->word == NO_WORD)
        return volume_fail(creation->fault,
                           "The meta-disk %s holds metadata of DRBD, perhaps those of another "
                           "volume. Call this with confirm overwrite-disk to replace them.",
                           place->meta);
    creation->keeps = holds && creation->word == KEEP_DATA;
    creation->erased = holds && creation->word == OVERWRITE_DISK;
    return creation->keeps ? can_keep(creation) : !creation->erased || clear(creation, place->disk);
}

/*
 * Delete the DRBD device, so that the next reconciliation creates it again. A device that has
 * connected to a smaller peer would attach the disk with that peer's size, and so cut off existing
 * data on the disk. A new device instead refuses a peer that is too small.
 */
static bool renew_device(struct creation *creation)
{
    struct command tool = {.hurry = creation->place.hurry};
    volume_tool_run(&tool, ARGUMENTS("drbdadm", "-c", creation->action->volume->file, "disconnect",
                                     creation->action->name));
    return volume_tool_run(&tool, ARGUMENTS("drbdsetup", "del-minor", creation->place.minor)) ||
           volume_fail(creation->fault, "%s", tool.text);
}

static bool create_md(const struct creation *creation, unsigned slots, struct command *tool)
{
    command_add(tool, "drbdadm", "-c", creation->action->volume->file, "create-md", "--force");
    if (slots)
        command_format(tool, "--max-peers=%u", slots);
    return volume_tool_run(tool, ARGUMENTS(creation->action->target));
}

/*
 * Write the new metadata. If that fails on a disk whose existing data are kept, retry without spare
 * bitmap slots: only drbdmeta knows whether the data leave room for them.
 */
static bool write_metadata(struct creation *creation)
{
    struct command tool = {.hurry = creation->place.hurry, .limit_ms = 10 * COMMAND_MS};
    if (!create_md(creation, creation->slots, &tool) &&
        !(creation->spare && creation->keeps && create_md(creation, 0, &tool)))
        return creation->keeps && !creation->place.meta
                   ? volume_fail(creation->fault,
                                 "%s holds %s, which leaves no room for metadata at its end. "
                                 "Enlarge the disk, or give the volume a meta-disk. DRBD says: %s",
                                 creation->place.disk, creation->data.text, tool.text)
                   : volume_fail(creation->fault, "%s", tool.text);
    /* Ignore a failure of renew_device(): the attach may still succeed. */
    if (!creation->keeps && creation->apart)
        renew_device(creation);
    return !creation->keeps || (drbd_metadata_declare(&creation->place, creation->fault) &&
                                (!creation->up || renew_device(creation)));
}

static void run(struct volume_job *job)
{
    struct creation *creation = (struct creation *)job;
    const struct drbd_place *place = &creation->place;
    creation->outcome = REFUSED;
    if (!look(creation, place->disk, &creation->data) ||
        (place->meta && !look(creation, place->meta, &creation->meta)))
        return;
    const enum drbd_metadata found = drbd_metadata_look(place, &creation->disk.found_uuid);
    if (!volume_owners_search(creation->owners, place, &creation->disk)) {
        volume_fail(creation->fault, "%s", creation->disk.why);
        return;
    }
    const bool other = found == DRBD_METADATA_OTHER;
    creation->valid = other || found == DRBD_METADATA_VALID;
    if (other && creation->word != OVERWRITE_DISK)
        volume_fail(creation->fault, "%s Or call this with confirm overwrite-disk to erase %s.",
                    volume_disk_version_advice(place),
                    has_foreign_meta(creation) ? place->meta : place->disk);
    /*
     * Wipe any metadata of the other DRBD version first. create-md would otherwise convert those
     * metadata, although the data that they describe have been erased.
     */
    else if (settle(creation))
        creation->outcome =
            (!other || drbd_metadata_wipe_other(place, creation->fault)) && write_metadata(creation)
                ? DONE
                : FAILED;
}

/*
 * Convert metadata of DRBD 8.4. The DRBD device is deleted first, because a device that has
 * connected to a peer accepts only a disk with that peer's data.
 */
static void convert(struct volume_job *job)
{
    struct creation *creation = (struct creation *)job;
    const struct drbd_place *place = &creation->place;
    struct volume_disk *disk = &creation->disk;
    creation->outcome = REFUSED;
    if (!volume_disk_survey(creation->owners, place, disk) || place->version != DRBD_9)
        volume_fail(creation->fault, "%s",
                    disk->state != VOLUME_DISK_FINE
                        ? disk->why
                        : "No metadata of DRBD 8.4 need a conversion. Call attach.");
    else
        creation->outcome = (!creation->up || renew_device(creation)) &&
                                    drbd_metadata_convert(place, creation->fault)
                                ? DONE
                                : FAILED;
}

/* The code that runs on the core thread. */

/* With a connected peer, DRBD answers an attach before the disk can be used. */
static bool is_attached(struct action *action)
{
    const char *state = action->device ? action->device->disk : "Diskless";
    if (strcmp(state, "Attaching") != 0 && strcmp(state, "Negotiating") != 0 &&
        strcmp(state, "Diskless") != 0)
        return true;
    return volume_fail(action->fault, "The disk is still %s. 'dmesg' says why.", state);
}

static void on_reconciled(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    action_look(action);
    struct volume_disk *disk = volume_disk_find(action->runtime, action->number);
    if (disk)
        disk->confirmed = false;
    if (!fault && disk && action->device && !strcmp(action->device->disk, "Diskless"))
        fault = disk->state == VOLUME_DISK_FINE || disk->state == VOLUME_DISK_LOST
                    ? "DRBD has not taken the disk. 'dmesg' says why."
                    : disk->why;
    if (fault || !action->device || is_attached(action))
        action_answer(action, name, fault);
    else
        action_await(action, ATTACH_SECONDS, is_attached);
}

static void reconcile(struct action *action)
{
    volume_reconcile(&action->turn,
                     &(struct volume_callback){.done = on_reconciled, .arg = action});
}

/*
 * Reset the stored state of a volume that has new metadata. If a new resource keeps the existing
 * data of its disk, this node counts as ahead of its peers: those are the resource's first data, so
 * no peer can have newer ones.
 */
static void note_new_life(const struct action *action, const struct creation *creation)
{
    struct volume_runtime *runtime = action->runtime;
    bool first = true;
    *volume_disk_find(runtime, action->number) = (struct volume_disk){
        .number = action->number, .used = creation->keeps, .erased = creation->erased};
    for (size_t i = 0; i < runtime->disk_count; i++)
        first = first && !runtime->disks[i].identity;
    runtime->stranger = runtime->stranger || first;
    if (runtime->stranger)
        runtime->ahead = creation->keeps || (runtime->ahead && !first);
    state_file_changed(action->volume->stored_state);
}

static void on_created(struct volume_job *job)
{
    struct creation *creation = (struct creation *)job;
    struct action *action = creation->action;
    action_look(action);
    if (!job->ran) {
        action_answer(action, action->name, VOLUME_NOT_RUN);
    } else if (creation->outcome == REFUSED) {
        action_refuse(action, TAG_OPERATION_FAILED, "%s", creation->fault);
    } else if (creation->outcome == FAILED) {
        action_answer(action, action->name, creation->fault);
    } else {
        if (job->run == run)
            note_new_life(action, creation);
        action_run(action, command_queue_new(), reconcile);
    }
    free(creation->owners);
    free(creation);
}

/*
 * Return whether another volume has stored its metadata in a slot of this meta-disk. If so, the
 * meta-disk must not be erased.
 */
static bool shares_meta_disk(const struct action *action, const char *meta)
{
    const struct volume *volume = action->volume;
    for (size_t i = 0; i < volume->runtime_count; i++) {
        const struct lyd_node *node = volume_node_of(volume, volume->runtimes[i].name);
        CHILDREN(node, "volume", place) {
            const char *other = volume_meta_disk(place, volume->node);
            const struct volume_disk *disk =
                volume_disk_find(&volume->runtimes[i], leaf_number(place, "number"));
            if (other && place != action->place && !strcmp(other, meta) && disk && disk->identity)
                return true;
        }
    }
    return false;
}

static bool peer_has_data(const struct action *action)
{
    for (size_t i = 0; action->resource && i < action->resource->connection_count; i++) {
        const struct drbd_peer_device *peer =
            drbd_peer_device_find(&action->resource->connections[i], action->number);
        if (peer && drbd_is_connected(&action->resource->connections[i]) &&
            (!strcmp(peer->disk, "UpToDate") || !strcmp(peer->disk, "Outdated") ||
             !strcmp(peer->disk, "Consistent")))
            return true;
    }
    return false;
}

/*
 * Return whether the volume has a detached disk that this node can attach. If not, reject the
 * action, which ends it.
 */
static bool can_attach(struct action *action, const struct drbd_place *place, const char *more)
{
    if (!place->disk)
        action_refuse(action, TAG_OPERATION_FAILED, "%s has no disk on %s.", action->target,
                      action->volume->node);
    else if (action->device && strcmp(action->device->disk, "Diskless") != 0)
        action_refuse(action, TAG_IN_USE, "%s is attached to %s%s.", action->target, place->disk,
                      more);
    else if (volume_attach_may_hang(action->volume, action->resource, action->number))
        action_refuse(action, TAG_IN_USE,
                      "%s is primary on this node. " VOLUME_ATTACH_MAY_HANG " %s", action->name,
                      volume_demotion_advice(action->node));
    else
        return true;
    return false;
}

/*
 * Return whether the metadata can have spare bitmap slots. The extra slots must not leave too
 * little of the disk for a volume that already has a size.
 */
static bool has_room_to_spare(const struct drbd_place *place, uint64_t size, bool is_new)
{
    const uint64_t disk = drbd_disk_size(place->disk), needed = metadata_size(disk, SPARE_PEERS);
    if (place->meta)
        return (place->index ? SLOT : drbd_disk_size(place->meta)) >= needed;
    return size ? size + needed <= disk : is_new;
}

unsigned action_spare_slots(const struct action *action, const struct lyd_node *node, bool is_new)
{
    const struct drbd_place place = volume_disk_place(action->volume, node);
    const bool spares = place.disk && place.version == DRBD_9 &&
                        lookup_count(action->node, "node") <= SPARE_PEERS &&
                        has_room_to_spare(&place, action_read_size(node), is_new);
    return spares ? SPARE_PEERS : 0;
}

static void choose_slots(struct creation *creation)
{
    const struct action *action = creation->action;
    const unsigned wanted = leaf_number(action->call->request, "max-peers");
    const bool is_new = !creation->disk.identity && !creation->peer_has_data;
    creation->slots = wanted ? wanted : action_spare_slots(action, action->place, is_new);
    creation->spare = creation->slots && !wanted;
}

/*
 * Return whether to disconnect the peers while the disk is attached. Attaching while connected may
 * stall for seconds (negotiation.c). Disconnecting is safe only for a secondary that is new to the
 * volume and has no other valid data, since it can do without its peers for a moment.
 */
static bool attaches_apart(const struct action *action, const struct volume_disk *disk)
{
    bool apart = action->volume->version == DRBD_9 && action->device && disk->fresh &&
                 !drbd_is_primary(action->resource);
    for (size_t i = 0; apart && i < action->resource->device_count; i++)
        apart = !strcmp(action->resource->devices[i].disk, "Diskless") ||
                !strcmp(action->resource->devices[i].disk, "Inconsistent");
    return apart;
}

static void begin_creation(struct action *action, void (*job)(struct volume_job *job))
{
    const struct drbd_place place = volume_disk_place(action->volume, action->place);
    struct volume_disk disk = *volume_disk_find(action->runtime, action->number);
    const char *word = action_input(action, "confirm");
    if (!can_attach(action, &place, ", which has metadata"))
        return;
    if (!volume_disk_check_owner(action->volume, &place, &disk)) {
        action_refuse(action, TAG_IN_USE, "%s", disk.why);
        return;
    }
    struct creation *creation = xmalloc(sizeof(*creation));
    *creation = (struct creation){
        .job = {.run = job, .done = on_created},
        .action = action,
        .place = place,
        .disk = disk,
        .owners = volume_owners_copy(action->volume),
        .word = !word                        ? NO_WORD
                : !strcmp(word, "keep-data") ? KEEP_DATA
                                             : OVERWRITE_DISK,
        .ours = place.meta && disk.meta_identity == drbd_disk_identity(place.meta),
        .shared = place.meta && place.index && shares_meta_disk(action, place.meta),
        .peer_has_data = peer_has_data(action),
        .up = action->device,
        .apart = attaches_apart(action, &disk)};
    CHILDREN(action->node, "node", node)
        creation->peers += strcmp(leaf_value(node, "name"), action->volume->node) != 0;
    choose_slots(creation);
    volume_job_start(action->volume, &creation->job);
}

void action_create_metadata(struct action *action)
{
    const unsigned slots = leaf_number(action->call->request, "max-peers");
    unsigned disks = 0;
    CHILDREN(action->node, "node", node)
        disks += !!volume_on_node(action->place, leaf_value(node, "name"), "disk");
    if (slots && action->volume->version != DRBD_9)
        action_refuse(action, TAG_INVALID_VALUE, "max-peers needs DRBD 9.");
    else if (slots && slots + 1 < disks)
        action_refuse(action, TAG_INVALID_VALUE, "%s needs max-peers %u at least.", action->target,
                      disks - 1);
    else
        begin_creation(action, run);
}

void action_convert_metadata(struct action *action)
{
    if (drbd_is_primary(action->resource))
        action_refuse(
            action, TAG_IN_USE,
            "%s is primary on this node, and a conversion disconnects it. Make it secondary first.",
            action->name);
    else
        begin_creation(action, convert);
}

void action_attach(struct action *action)
{
    const struct drbd_place place = volume_disk_place(action->volume, action->place);
    struct volume_disk *disk = volume_disk_find(action->runtime, action->number);
    if (!action_is_up(action) || !can_attach(action, &place, " already"))
        return;
    disk->state = VOLUME_DISK_FINE;
    /*
     * With "confirm", accept whichever disk is there as this volume's disk. monitor.c then checks
     * again whether the disk holds data.
     */
    if (action_input(action, "confirm")) {
        disk->identity = drbd_disk_identity(place.disk);
        disk->meta_identity = place.meta ? drbd_disk_identity(place.meta) : 0;
        disk->confirmed = true;
        disk->used = disk->used && !place.meta;
    }
    reconcile(action);
}
