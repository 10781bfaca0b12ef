/*
 * Checks whether this node is the member that its state folder describes, or a clone of that
 * machine.
 */
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <zlib.h>

#include "agent/group/internal.h"
#include "base/checked_text.h"
#include "base/file.h"
#include "base/state_folder.h"

/*
 * The file by which a cloned machine is detected: a hypervisor gives a clone a new product UUID.
 * /etc/machine-id is unsuitable, because it is copied with the disk.
 */
#define MACHINE_UUID "/sys/class/dmi/id/product_uuid"

/*
 * This file holds the member's id and a checksum of MACHINE_UUID. Backups omit it, because a backup
 * may be restored on a new machine.
 */
#define MACHINE_FILE "group-machine"

static bool write_file(int folder, const char *data, size_t size)
{
    return file_replace(folder, MACHINE_FILE, MACHINE_FILE ".new", data, size);
}

/*
 * Whether the machine's UUID differs from the stored one. If none is stored for this member yet,
 * store it.
 */
static bool is_other_machine(const struct group *group)
{
    const char *folder = group->agent->options.state_dir;
    char path[PATH_MAX], text[CHECKED_NUMBER_SIZE];
    uint64_t stored;
    size_t size;
    AUTO_FREE char *uuid = file_read_at(AT_FDCWD, MACHINE_UUID, UINT16_MAX + 1, &size);
    if (!uuid)
        return false;
    const uint64_t found =
        (uint64_t)group->membership.self << 32 | crc32_z(0, (const unsigned char *)uuid, size);
    snprintf(path, sizeof(path), "%s/" MACHINE_FILE, folder);
    checked_number_read(AT_FDCWD, path, &stored);
    if (stored >> 32 == group->membership.self)
        return stored != found;
    if (!state_folder_check())
        state_folder_change(folder, MACHINE_FILE, text, checked_number_print(found, text),
                            write_file);
    return false;
}

/*
 * corosync would not notice that the addresses are gone: with ip_nonlocal_bind, a clone sends from
 * the original's address.
 */
const char *group_lost_address(const struct group *group)
{
    const struct roster *roster = &group->membership.roster;
    const struct roster_member *self = roster_find(roster, group->membership.self);
    if (!self)
        return NULL;
    ROSTER_EACH_LINK(roster, link)
        if (!group_lacks_address(self->addresses[link]))
            return NULL;
    return roster_first_address(self);
}

bool group_check_identity(struct group *group)
{
    const struct roster *roster = &group->membership.roster;
    const struct roster_member *self = roster_find(roster, group->membership.self);
    char fault[sizeof(group->fault)] = "";
    const char *address = roster_first_address(self);
    const bool asking = group_ask_for_twin(group, address);
    if (group_lost_address(group))
        snprintf(fault, sizeof(fault),
                 "This node does not have the address %s. If it is a copy of %s, or has a new "
                 "address, run 'noria group leave' here. It can then join anew.",
                 address, self->name);
    else if (is_other_machine(group))
        snprintf(fault, sizeof(fault),
                 "This is another machine than the one that joined as %s: its firmware has another "
                 "UUID. If it is a copy, run 'noria group leave' here. If it replaces that "
                 "machine, run 'rm %.300s/" MACHINE_FILE "'.",
                 self->name, group->agent->options.state_dir);
    else if (group_has_twin(group))
        snprintf(
            fault, sizeof(fault),
            "Another machine acts as %s at %s. If this node is the copy, run 'noria group leave' "
            "here, and give it another address and host name. If this node replaces the other "
            "machine, switch that one off and run 'systemctl restart noriad'.",
            self->name, address);
    if (*fault || group->is_copy)
        group_set_fault(group, fault);
    group->is_copy = *fault || asking;
    return !group->is_copy;
}

bool group_stored_name(const char *state_dir, char name[GROUP_NAME_SIZE])
{
    struct membership membership;
    membership_load(state_dir, &membership, NULL);
    const struct roster_member *self = roster_find(&membership.roster, membership.self);
    if (self)
        memcpy(name, self->name, GROUP_NAME_SIZE);
    return self;
}
