/*
 * Programs and files of the node that the configuration names. Core thread.
 */
#ifndef NORIA_TRANSACTION_NAMED_FILES_H
#define NORIA_TRANSACTION_NAMED_FILES_H

#include "agent/datastore/snapshot.h"

struct agent;

/** What a leaf names. Watched files are none of these, as they may come and go. */
enum named_kind {
    NAMED_NOTHING,
    NAMED_PROGRAM,  /**< A path. */
    NAMED_COMMAND,  /**< A path with arguments. */
    NAMED_HOOK,     /**< A command that can raise hook-failed. */
    NAMED_OWN_FILE, /**< A file that the agent's libraries open by its path, in the sandbox. */
};

/** A leaf that names a program or a file. */
struct named_leaf {
    const char *parent; /**< The name of the node above it; NULL: any. */
    const char *name;   /**< NULL ends a list. */
    enum named_kind kind;
};

/** Such leaves of one YANG module. An engine defines them in backends/NAME/named_files.c. */
struct named_files {
    const char *module;
    const struct named_leaf *leaves;
};

/** Those of the engines of this build, ended by NULL (backends/registry.cmake). */
extern const struct named_files *const named_files_registry[];

/**
 * Check those that a change newly names or enables: one that has gone since its commit holds no
 * other change up.
 * @return REFUSED if a program is missing or not executable, or the agent cannot read a file.
 */
enum outcome named_files_check(const struct change_set *changes, struct error *err);

/** Clear the alarms of hooks that an applied change has changed or deleted. */
void named_files_forget(struct agent *agent, const struct change_set *changes);

#endif
