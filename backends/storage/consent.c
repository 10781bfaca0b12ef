#include "backends/storage/consent.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/string_match.h"

/*
 * Return the reason why the leaf 'overwrite' is ignored in this transaction, or NULL if the leaf
 * applies.
 */
static const char *find_objection(const struct storage_terms *terms)
{
    if (terms->creates)
        return "The action create overwrites nothing. If the data may be lost, erase them by "
               "'blkdiscard --zeroout --force'.";
    if (terms->keeps_data)
        return "A rollback overwrites nothing: make this change by a commit of its own.";
    if (terms->unconfirmed)
        return "That cannot be taken back: commit it without a confirmation.";
    return NULL;
}

bool storage_may_take_disk(const struct storage_terms *terms, const struct storage_disk *disk,
                           const struct disk_content *content, char text[512])
{
    const char *objection = find_objection(terms);
    if (content->state == DISK_UNKNOWN)
        snprintf(text, 512, "%.200s cannot be read, and so may hold data: %.250s.", disk->device,
                 content->text);
    else if (*content->user)
        snprintf(text, 512, "%.200s holds %.100s and is in use: %s. End that use first.",
                 disk->device, content->text, content->user);
    else if (content->state == DISK_HOLDS && objection)
        snprintf(text, 512, "%.200s holds data (%.100s), which would be lost. %s", disk->device,
                 content->text, objection);
    else if (content->state == DISK_HOLDS && strcmp(content->name, disk->overwrite) != 0)
        snprintf(text, 512,
                 "%.200s holds data (%.100s), which would be lost. Set its leaf overwrite to %s if "
                 "they may be.",
                 disk->device, content->text, content->name);
    else
        return true;
    return false;
}

/*
 * Return whether the volume holds its configured file system. The prefix "dos-" of the detected
 * type is ignored, because a boot sector in front of a file system looks like a DOS partition
 * table.
 */
bool storage_has_file_system(const struct storage_volume *volume,
                             const struct disk_content *content)
{
    const char *name = content->name + (starts_with(content->name, "dos-") ? 4 : 0);
    return content->state == DISK_HOLDS && !strcmp(name, storage_type_name(volume->type));
}

bool storage_is_held(const char *group, const char *volume, char text[512])
{
    char device[STORAGE_PATH_SIZE], user[DISK_USER_SIZE];
    struct stat status;
    snprintf(device, sizeof(device), "/dev/%s/%s", group, volume);
    if (stat(device, &status) || !S_ISBLK(status.st_mode) ||
        !disk_find_holder(status.st_rdev, user))
        return false;
    /* `user` has the kernel's name of the holder, such as drbd0, however it is worded. */
    snprintf(text, 512, "%.100s/%.100s is in use: %s.%s", group, volume, user,
             strstr(user, "drbd") ? " It is the disk of a replicated volume: call down of that "
                                    "resource first, or give it another disk."
                                  : "");
    return true;
}

bool storage_may_format(const struct storage_terms *terms, const char *group,
                        const struct storage_volume *volume, const struct disk_content *content,
                        char text[512])
{
    const bool blank = content->state == DISK_EMPTY;
    const char *word = blank ? DISK_NO_SIGNATURE : content->name,
               *objection = find_objection(terms);
    char finding[400];
    if (storage_is_held(group, volume->name, text))
        return false;
    if (content->state == DISK_UNKNOWN) {
        snprintf(text, 512, "%.100s/%s cannot be read, and so may hold data: %.250s.", group,
                 volume->name, content->text);
        return false;
    }
    if ((blank && !volume->formatted) || (!objection && !strcmp(word, volume->overwrite)))
        return true;
    if (blank)
        snprintf(finding, sizeof(finding),
                 "%.100s/%s has had a file system, and now begins with zeroes: the rest may still "
                 "hold its data.",
                 group, volume->name);
    else
        snprintf(finding, sizeof(finding), "%.100s/%s holds data (%.100s), which %s would destroy.",
                 group, volume->name, content->text, storage_type_name(volume->type));
    if (objection)
        snprintf(text, 512, "%s %s", finding, objection);
    else
        snprintf(text, 512,
                 "%s Set the leaf overwrite of the file system to %s if they may be lost.", finding,
                 word);
    return false;
}
