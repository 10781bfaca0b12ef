/*
 * The files of a backup in the state folder.
 *
 * A restore unpacks them into 'restore.new', where the agent can try them. Renaming that folder to
 * 'restore' decides the restore. The next start exchanges the files before it reads any, and keeps
 * the former ones in 'before-restore'; after a crash it goes on where it was.
 *
 * Any thread, but one restore at a time.
 */
#ifndef NORIA_BACKUP_FOLDER_H
#define NORIA_BACKUP_FOLDER_H

#include "agent/backup/format.h"

#define BACKUP_STAGED "restore.new"
#define BACKUP_FORMER "before-restore"

/** The refusal of a backup or a restore during a confirmed commit. */
#define BACKUP_UNCONFIRMED "A commit waits to be confirmed: confirm it or cancel it first."

/**
 * Read the files of a state folder as they were at one moment, while the agent works in it.
 * @return REFUSED during a confirmed commit, which a restore would make permanent.
 */
enum outcome backup_collect(const char *state_dir, struct backup *backup, struct error *err);

/** Unpack a backup into BACKUP_STAGED; durable on return. */
enum outcome backup_stage(const char *state_dir, const struct backup *backup, struct error *err);

/** Remove BACKUP_STAGED. */
void backup_unstage(const char *state_dir);

/**
 * Give the state folder those files of 'host-keys' that it lacks, as a commit of the backup's
 * configuration needs them.
 * @param[in,out] lent Gets their names.
 */
enum outcome backup_lend_keys(const char *state_dir, const struct backup *backup,
                              struct backup *lent, struct error *err);

/** Remove what backup_lend_keys() has added. */
void backup_take_keys_back(const char *state_dir, const struct backup *lent);

/** Decide that the next start uses the staged files. A failure changes nothing. */
enum outcome backup_decide(const char *state_dir, struct error *err);

/**
 * Exchange the files, if a restore was decided and no agent uses the folder. Before the start.
 * @param[out] done Whether there was one.
 */
enum outcome backup_exchange(const char *state_dir, bool *done, struct error *err);

/** Whether this life of the agent has begun with such an exchange. Core thread. */
bool backup_was_exchanged(void);

/** Have the next backup_exchange() bring the former files back. @return false with errno. */
bool backup_undo_exchange(const char *state_dir);

#endif
