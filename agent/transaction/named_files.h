/*
 * Checks the programs and files on this node that the configuration refers to. Core thread.
 */
#ifndef NORIA_TRANSACTION_NAMED_FILES_H
#define NORIA_TRANSACTION_NAMED_FILES_H

#include "agent/datastore/snapshot.h"

struct agent;

/**
 * What kind of file the path in a configuration leaf refers to. Files that are only watched have no
 * kind here, because they need not exist.
 */
enum named_kind {
    NAMED_NOTHING,
    NAMED_PROGRAM, /**< The path of a program. */
    NAMED_COMMAND, /**< The path of a program, with arguments. */
    NAMED_HOOK,    /**< A command whose failure raises the alarm hook-failed. */
    /** A file that the agent's libraries open by its path, inside the agent's sandbox. */
    NAMED_OWN_FILE,
};

/** A leaf that names a program or a file. */
struct named_leaf {
    const char *parent; /**< The name of the parent node. NULL matches any parent. */
    const char *name;   /**< NULL terminates an array of leaves. */
    enum named_kind kind;
};

/**
 * The leaves of one YANG module that name programs or files. An engine defines them in
 * backends/NAME/named_files.c.
 */
struct named_files {
    const char *module;
    const struct named_leaf *leaves;
};

/** The named_files of all engines in this build, NULL-terminated (backends/registry.cmake). */
extern const struct named_files *const named_files_registry[];

/**
 * Check the programs and files that a change newly names or enables. Paths that were already
 * configured are not checked, so that a file which has since disappeared does not block unrelated
 * changes.
 * @return REFUSED if a program is missing or not executable, or if the agent cannot read a file.
 */
enum outcome named_files_check(const struct change_set *changes, struct error *err);

/**
 * Clear the hook-failed alarms of the hook commands that an applied change has modified or deleted.
 */
void named_files_forget(struct agent *agent, const struct change_set *changes);

#endif
