/*
 * Restores a backup while the agent runs.
 *
 * The backup's configuration is committed first, so that the backends apply it with their usual
 * safety checks, and a refusal changes nothing. Then the agent restarts with the backup's files
 * (folder.h), because it reads the SNMP engine ID, the host keys, the row numbers of SNMP tables
 * and the commit history only at start-up. Services keep running.
 *
 * Any thread except the core thread.
 */
#ifndef NORIA_BACKUP_RESTORE_H
#define NORIA_BACKUP_RESTORE_H

#include "agent/backup/format.h"
#include "agent/core/agent.h"
#include "agent/core/origin.h"

/** The state of one restore. Zero-initialise it, and free it with restore_end(). */
struct restore {
    struct agent *agent;       /**< NULL until the restore has begun. */
    struct backup backup;      /**< The files. */
    struct snapshot *snapshot; /**< The backup's running configuration; holds one reference. */
    /**
     * True if the node or the backup belongs to a device group. The restore then makes no commit,
     * because a commit would also change the other members. After the restore, the node gets the
     * current shared configuration from the group.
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
 * Check that a device group would not undo the restore at once.
 * @return REFUSED if this member is in sync with another, and the shared configuration differs from
 *     the backup's.
 */
enum outcome restore_check_group(const struct restore *restore, struct error *err);

/**
 * Commit the backup's configuration, and make the agent restart with the backup's files. The
 * requesting session keeps the running datastore locked, because a later commit would be lost in
 * the restart.
 * @param config The backup's configuration, as for datastore_replace().
 * @param commits If false, validate the configuration but do not commit it. The backends then apply
 *     it after the restart, as at any start.
 */
enum outcome restore_finish(struct restore *restore, const struct origin *origin,
                            struct lyd_node *config, bool commits, struct error *err);

/**
 * Free what the restore owns. Also remove the unpacked files, unless the restore has been made
 * final.
 */
void restore_end(struct restore *restore);

/**
 * Whether the agent has stopped for a restore and must start again. Returns true only once for each
 * restore.
 */
bool restore_wants_start(void);

#endif
