/*
 * Collects the files of a backup from the state folder, and puts them back for a restore.
 */
#include "agent/backup/folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "agent/datastore/acknowledged.h"
#include "agent/datastore/history.h"
#include "base/file.h"
#include "base/record.h"
#include "base/state_folder.h"
#include "base/string_match.h"

#define DECIDED "restore"

/*
 * A marker inside the folder DECIDED. It is created once the restore has moved all the old files
 * out of the state folder.
 */
#define HALF_DONE "restore/half-done"

/*
 * The old files that an earlier restore saved in BACKUP_FORMER are moved to this path. They are
 * then deleted together with the current restore's staging folder.
 */
#define OUTDATED BACKUP_STAGED "/outdated"

#define FILE_MAX (1 << 30)

/*
 * The maximum number of attempts to read the files. Compacting the journal renames files, and all
 * files must then be read again.
 */
#define TRIES 10

static int open_folder(int parent, const char *name)
{
    return openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static bool sync_folder(int parent, const char *name)
{
    AUTO_CLOSE const int fd = open_folder(parent, name);
    return fd >= 0 && !fsync(fd);
}

/*
 * Call a function with the path of each entry in a folder, and stop at the first failure. A missing
 * folder counts as empty.
 * @param folder Relative to the state folder; "" is the state folder itself.
 * @return false on failure, with errno set.
 */
static bool each_name(int state, const char *folder,
                      bool (*each)(int state, const char *path, void *arg), void *arg)
{
    struct dirent **names;
    const int count = scandirat(state, *folder ? folder : ".", &names, NULL, alphasort);
    bool good = true;
    int reason = 0;
    if (count < 0)
        return errno == ENOENT;
    for (int i = 0; i < count; i++) {
        char path[1024];
        snprintf(path, sizeof(path), "%.700s%s%s", folder, *folder ? "/" : "", names[i]->d_name);
        if (good && strcmp(names[i]->d_name, ".") != 0 && strcmp(names[i]->d_name, "..") != 0 &&
            !(good = each(state, path, arg)))
            reason = errno;
        free(names[i]);
    }
    free(names);
    errno = reason;
    return good;
}

static bool remove_all(int state, const char *path, void *arg)
{
    if (!unlinkat(state, path, 0) || errno == ENOENT)
        return true;
    return errno == EISDIR && each_name(state, path, remove_all, NULL) &&
           !unlinkat(state, path, AT_REMOVEDIR);
}

static enum outcome fail_in(const char *what, const char *state_dir, struct error *err)
{
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot %s in %s: %s%s.", what, state_dir,
                state_folder_strerror(errno), file_advice(errno));
}

/* Collecting the files for a backup. */

/* The result of one scan of the state folder. */
struct pass {
    struct backup *backup; /* receives the files; if NULL, they are not read */
    uint64_t sum;          /* checksum of the files' names and inodes */
};

static bool look_at(int state, const char *path, void *arg)
{
    struct pass *pass = arg;
    struct stat status;
    size_t size;
    if (backup_holds_folder(path))
        return each_name(state, path, look_at, arg);
    if (!backup_holds(path))
        return true;
    if (fstatat(state, path, &status, 0))
        return errno == ENOENT && fstatat(state, path, &status, AT_SYMLINK_NOFOLLOW) == 0;
    if (!S_ISREG(status.st_mode))
        return true;
    pass->sum = pass->sum * 31 + status.st_ino;
    for (const char *at = path; *at; at++)
        pass->sum = pass->sum * 31 + (unsigned char)*at;
    char *data = pass->backup ? file_read_at(state, path, FILE_MAX, &size) : NULL;
    if (data)
        backup_add(pass->backup, path, data, size);
    return data || !pass->backup;
}

/*
 * Whether a snapshot or journal file is too damaged to restore. An incomplete last record in a
 * journal is not damage, because a commit may be appending it right now.
 */
static bool is_damaged(const struct backup_file *file)
{
    const unsigned char *data = (const unsigned char *)file->data;
    size_t rest = file->size, length = 0;
    if (!strcmp(file->name, RUNNING_FILE))
        return !record_check(data, rest, &length);
    if (!starts_with(file->name, JOURNAL_PREFIX))
        return false;
    while (record_check(data, rest, &length)) {
        data += RECORD_HEADER_SIZE + length;
        rest -= RECORD_HEADER_SIZE + length;
    }
    return rest >= RECORD_HEADER_SIZE + length;
}

enum outcome backup_collect(const char *state_dir, struct backup *backup, struct error *err)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    bool whole = false;
    for (int i = 0; i < TRIES && state >= 0 && !whole; i++) {
        struct pass reading = {.backup = backup}, after = {.backup = NULL};
        backup_clear(backup);
        if (each_name(state, "", look_at, &reading) && each_name(state, "", look_at, &after)) {
            whole = reading.sum == after.sum;
            errno = EAGAIN;
        }
    }
    if (!whole)
        return fail_in("read the files", state_dir, err);
    for (size_t i = 0; i < backup->count; i++)
        if (is_damaged(&backup->files[i]))
            return fail(err, TAG_OPERATION_FAILED, NULL,
                        "%s/%s is damaged, so a backup could not be restored. Save the output of "
                        "'noria config --show-secrets' before the agent stops.",
                        state_dir, backup->files[i].name);
    backup->time = time(NULL);
    gethostname(backup->host, sizeof(backup->host) - 1);
    for (char *at = backup->host; *at || at == backup->host; at++)
        if (*at <= ' ' || *at > '~')
            *at = '?';
    return DONE;
}

/* Unpacking a backup into the staging folder. */

/*
 * Create a new file, and its parent folder if necessary. @return false on failure, with errno set.
 */
static bool write_file(int folder, const struct backup_file *file)
{
    char inner[BACKUP_NAME_SIZE] = ".";
    const char *slash = strchr(file->name, '/');
    if (slash)
        *(char *)mempcpy(inner, file->name, (size_t)(slash - file->name)) = '\0';
    if (slash && mkdirat(folder, inner, 0700) && errno != EEXIST)
        return false;
    AUTO_CLOSE const int fd =
        openat(folder, file->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd >= 0 && file_write(fd, file->data, file->size) && !fsync(fd) &&
           sync_folder(folder, inner);
}

enum outcome backup_stage(const char *state_dir, const struct backup *backup, struct error *err)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    bool good = state >= 0 && state_folder_answers() && remove_all(state, BACKUP_STAGED, NULL) &&
                !mkdirat(state, BACKUP_STAGED, 0700);
    AUTO_CLOSE const int staged = good ? open_folder(state, BACKUP_STAGED) : -1;
    good = staged >= 0;
    for (size_t i = 0; good && i < backup->count; i++)
        good = write_file(staged, &backup->files[i]);
    return good && !fsync(staged) ? DONE : fail_in("unpack the backup", state_dir, err);
}

void backup_unstage(const char *state_dir)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    if (state >= 0 && state_folder_answers())
        remove_all(state, BACKUP_STAGED, NULL);
}

enum outcome backup_lend_keys(const char *state_dir, const struct backup *backup,
                              struct backup *lent, struct error *err)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    bool good = state >= 0;
    for (size_t i = 0; good && i < backup->count; i++) {
        const struct backup_file *file = &backup->files[i];
        if (starts_with(file->name, "host-keys/") &&
            faccessat(state, file->name, F_OK, AT_SYMLINK_NOFOLLOW) && errno == ENOENT) {
            backup_add(lent, file->name, xstrdup(""), 0);
            good = write_file(state, file);
        }
    }
    return good ? DONE : fail_in("write the host keys", state_dir, err);
}

void backup_take_keys_back(const char *state_dir, const struct backup *lent)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    for (size_t i = 0; state >= 0 && i < lent->count; i++)
        unlinkat(state, lent->files[i].name, 0);
}

/*
 * Rename the staging folder to DECIDED, durably. On failure, return false with errno set; the
 * folder then still has its old name.
 */
static bool rename_staged(int state)
{
    if (renameat(state, BACKUP_STAGED, state, DECIDED))
        return false;
    if (!fsync(state))
        return true;
    const int reason = errno;
    if (renameat(state, DECIDED, state, BACKUP_STAGED))
        /*
         * The rename cannot be undone, so the next start will restore the backup. Report success.
         */
        return true;
    fsync(state);
    errno = reason;
    return false;
}

enum outcome backup_decide(const char *state_dir, struct error *err)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    const bool good = state >= 0 &&
                      (!renameat(state, BACKUP_FORMER, state, OUTDATED) || errno == ENOENT) &&
                      rename_staged(state);
    const enum outcome outcome = good ? DONE : fail_in("put the backup in place", state_dir, err);
    if (!good && state >= 0)
        renameat(state, OUTDATED, state, BACKUP_FORMER);
    return outcome;
}

/* Swapping the restored files in at start-up. */

/*
 * Whether a restore replaces a file or folder. Besides the files of a backup, it replaces the files
 * that are only valid together with them.
 */
static bool is_exchanged(const char *name)
{
    return backup_holds(name) || backup_holds_folder(name) || !strcmp(name, ACKNOWLEDGED_FILE);
}

static bool move_out(int state, const char *name, void *arg)
{
    char to[BACKUP_NAME_SIZE + sizeof(BACKUP_FORMER "/")];
    if (!is_exchanged(name))
        return true;
    snprintf(to, sizeof(to), BACKUP_FORMER "/%.127s", name);
    return !renameat(state, name, state, to);
}

static bool move_in(int state, const char *path, void *arg)
{
    const char *name = path + strlen(DECIDED "/");
    return !is_exchanged(name) || !renameat(state, path, state, name);
}

static bool exchange(int state)
{
    if (faccessat(state, HALF_DONE, F_OK, 0)) {
        if ((mkdirat(state, BACKUP_FORMER, 0700) && errno != EEXIST) ||
            !each_name(state, "", move_out, NULL) || !sync_folder(state, BACKUP_FORMER) ||
            fsync(state) || mkdirat(state, HALF_DONE, 0700) || !sync_folder(state, DECIDED))
            return false;
    }
    /*
     * Remove DECIDED atomically, by renaming it first. If a crash left the folder without its
     * HALF_DONE marker, the next start would take it for a new restore.
     */
    return each_name(state, DECIDED, move_in, NULL) && remove_all(state, BACKUP_STAGED, NULL) &&
           !fsync(state) && !renameat(state, DECIDED, state, BACKUP_STAGED) && !fsync(state) &&
           remove_all(state, BACKUP_STAGED, NULL);
}

static bool exchanged;

bool backup_was_exchanged(void)
{
    return exchanged;
}

enum outcome backup_exchange(const char *state_dir, bool *done, struct error *err)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    const bool decided = state >= 0 && !faccessat(state, DECIDED, F_OK, 0);
    AUTO_CLOSE const int lock =
        decided ? openat(state, STATE_FOLDER_LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600) : -1;
    /*
     * If another agent has locked the state folder, do nothing here. The normal start-up code will
     * report the conflict.
     */
    exchanged = *done = lock >= 0 && !flock(lock, LOCK_EX | LOCK_NB);
    const bool good = !*done || exchange(state);
    return good ? DONE : fail_in("put the files of a restore in place", state_dir, err);
}

bool backup_undo_exchange(const char *state_dir)
{
    AUTO_CLOSE const int state = open_folder(AT_FDCWD, state_dir);
    return state >= 0 && !renameat(state, BACKUP_FORMER, state, DECIDED) && !fsync(state);
}
