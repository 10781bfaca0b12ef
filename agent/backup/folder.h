/*
 * Collects the files of a backup from the state folder, and puts them back for a restore.
 *
 * A restore unpacks the files into 'restore.new', where the agent can test them. Renaming that
 * folder to 'restore' makes the restore final ("decides" it). The next start swaps the files in
 * before it reads any, and keeps the previous files in 'before-restore'. After a crash, the swap
 * resumes where it stopped.
 *
 * Any thread, but only one restore at a time.
 */
#ifndef NORIA_BACKUP_FOLDER_H
#define NORIA_BACKUP_FOLDER_H

#include "agent/backup/format.h"

#define BACKUP_STAGED "restore.new"
#define BACKUP_FORMER "before-restore"

/**
 * Read a consistent set of the state folder's files into a backup, even while the agent writes to
 * the folder. While a commit is unconfirmed, the files include its rollback point, so a restore
 * takes that commit back.
 */
enum outcome backup_collect(const char *state_dir, struct backup *backup, struct error *err);

/** Unpack a backup into the folder BACKUP_STAGED. The files are on stable storage on return. */
enum outcome backup_stage(const char *state_dir, const struct backup *backup, struct error *err);

/** Remove BACKUP_STAGED. */
void backup_unstage(const char *state_dir);

/**
 * Copy into the state folder those files of the backup's 'host-keys' folder that are missing there.
 * The commit of the backup's configuration needs these keys.
 * @param[in,out] lent Receives the names of the copied files.
 */
enum outcome backup_lend_keys(const char *state_dir, const struct backup *backup,
                              struct backup *lent, struct error *err);

/** Remove what backup_lend_keys() has added. */
void backup_take_keys_back(const char *state_dir, const struct backup *lent);

/**
 * Make the restore final, so that the next start uses the staged files. A failure changes nothing.
 */
enum outcome backup_decide(const char *state_dir, struct error *err);

/**
 * If a restore is pending (see backup_decide()) and no agent is using the state folder, replace the
 * folder's files with those of the backup. Call it before the agent starts.
 * @param[out] done Whether there was a pending restore to carry out.
 */
enum outcome backup_exchange(const char *state_dir, bool *done, struct error *err);

/**
 * Whether backup_exchange() restored a backup's files at the start of this run of the agent. Core
 * thread.
 */
bool backup_was_exchanged(void);

/**
 * Make the next backup_exchange() bring back the files from before the restore. @return false on
 * failure, with errno set.
 */
bool backup_undo_exchange(const char *state_dir);

#endif
