/*
 * Whether a device's content may be overwritten: the one check for all plans and steps. Any thread.
 */
#ifndef NORIA_STORAGE_CONSENT_H
#define NORIA_STORAGE_CONSENT_H

#include "backends/storage/model/group.h"

/** What kind of transaction a change is; see struct backend_step. All false outside of commits. */
struct storage_terms {
    bool rollback, ends_unconfirmed, keeps_data, unconfirmed;
    bool catches_up; /**< The device group has made the commit without this node. */
    bool creates;    /**< No transaction, but the action create. */
};

/** Whether a disk may join a group. @param[out] text Why not. */
bool storage_may_take_disk(const struct storage_terms *terms, const struct storage_disk *disk,
                           const struct disk_content *content, char text[512]);

/**
 * Whether another device, such as a replicated volume, is built on a logical volume. Reads /sys.
 * @param[out] text What it is, and what to do.
 */
bool storage_is_held(const char *group, const char *volume, char text[512]);

/** Whether a volume holds the file system that it is configured to have. */
bool storage_has_file_system(const struct storage_volume *volume,
                             const struct disk_content *content);

/** Whether a volume that lacks its file system may get it. @param[out] text Why not. */
bool storage_may_format(const struct storage_terms *terms, const char *group,
                        const struct storage_volume *volume, const struct disk_content *content,
                        char text[512]);

#endif
