/*
 * A restore, while the agent runs.
 *
 * The backup's configuration is committed first, so that engines follow it with their guards, and a
 * refusal changes nothing. Then the agent starts anew with the backup's files (folder.h), as the
 * engine ID, host keys, row numbers and history are read only at the start. Services go on.
 *
 * Any thread but the core's.
 */
#ifndef NORIA_BACKUP_RESTORE_H
#define NORIA_BACKUP_RESTORE_H

#include "agent/backup/format.h"
#include "agent/core/agent.h"
#include "agent/core/origin.h"

/** A backup that is being looked at. Zero-initialise it; end it with restore_end(). */
struct restore {
    struct agent *agent;       /**< NULL: it has not begun. */
    struct backup backup;      /**< The files. */
    struct snapshot *snapshot; /**< The backup's running configuration. One reference. */
    /**
     * The node or the backup is of a device group. A commit would change the other members, too,
     * so there is none; the group brings the shared configuration up to date afterwards.
     */
    bool in_group;
};

/**
 * Check and unpack a backup, and read its configuration. Changes nothing.
 * @return REFUSED: the backup is not usable, or another restore is under way.
 */
enum outcome restore_begin(struct restore *restore, struct agent *agent, const char *data,
                           size_t size, struct error *err);

/**
 * Commit the configuration, and have the agent start anew with the backup's files. Running stays
 * locked for the asker's session, so that no later commit is lost.
 * @param config The backup's configuration, as for datastore_replace().
 * @param commits false: only validate it. Engines then meet it as at any start.
 */
enum outcome restore_finish(struct restore *restore, const struct origin *origin,
                            struct lyd_node *config, bool commits, struct error *err);

/** Free what it owns, and remove the unpacked files unless the restore is decided. */
void restore_end(struct restore *restore);

/** Whether the agent has ended for a restore, and is to start again. True once for each restore. */
bool restore_wants_start(void);

#endif
