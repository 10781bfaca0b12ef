/*
 * Decides whether the content of a device may be overwritten. Both the planning and the execution
 * of a storage change use these checks. Any thread.
 */
#ifndef NORIA_STORAGE_CONSENT_H
#define NORIA_STORAGE_CONSENT_H

#include "backends/storage/model/group.h"

/**
 * The kind of transaction that makes a change; struct backend_step explains the flags. All are
 * false outside of commits.
 */
struct storage_terms {
    bool rollback, ends_unconfirmed, keeps_data, unconfirmed;
    /** This node is catching up with a commit that the device group made without it. */
    bool catches_up;
    bool follows; /**< Another member has applied the change, and has made what is shared. */
    bool creates; /**< The change comes from the action "create", not from a transaction. */
};

/**
 * Return whether a disk may be added to a volume group, which overwrites its content.
 * @param[out] text The reason for a refusal.
 */
bool storage_may_take_disk(const struct storage_terms *terms, const struct storage_disk *disk,
                           const struct disk_content *content, char text[512]);

/**
 * Return whether another device, such as a DRBD volume, is built on a logical volume. Reads /sys.
 * @param[out] text Names that device, and advises what to do.
 */
bool storage_is_held(const char *group, const char *volume, char text[512]);

/** Return whether a volume holds the file system that it is configured to have. */
bool storage_has_file_system(const struct storage_volume *volume,
                             const struct disk_content *content);

/**
 * Return whether a volume that lacks its configured file system may be formatted.
 * @param[out] text The reason for a refusal.
 */
bool storage_may_format(const struct storage_terms *terms, const char *group,
                        const struct storage_volume *volume, const struct disk_content *content,
                        char text[512]);

#endif
