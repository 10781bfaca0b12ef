/*
 * The options with which the agent has mounted each volume.
 *
 * The kernel rewrites options, so they cannot be compared with the configured ones. An agent that
 * is killed in a commit would thus leave options in force that were never stored. The notes are in
 * the run folder: like the mounts, they outlive the agent and end with a boot. The worker's thread.
 */
#ifndef NORIA_STORAGE_MOUNT_NOTES_H
#define NORIA_STORAGE_MOUNT_NOTES_H

#include "backends/storage/storage.h"

/**
 * Note a volume's options; a failure is logged.
 * @param in_force false: a mount begins, so that the options are not known until it has ended.
 */
void mount_note_write(const struct storage *storage, const char *group,
                      const struct storage_volume *volume, bool in_force);

/** Give each volume of a group the options that are noted for it, if there are any. */
void mount_notes_read(const struct storage *storage, struct storage_group *group);

#endif
