/*
 * Running the tools of LVM, of file systems and of the lock manager, each with a time limit.
 *
 * On threads of the backend alone, which may wait.
 */
#ifndef NORIA_STORAGE_TOOLS_H
#define NORIA_STORAGE_TOOLS_H

#include <stdatomic.h>
#include <stdbool.h>

#include "backends/storage/model/group.h"

/** How long a tool may take that reads, that changes LVM's metadata, and that writes much. */
#define TOOL_READS_MS 15000
#define TOOL_CHANGES_MS 60000
#define TOOL_WRITES_MS 600000

/** What became of a tool. */
struct tool_result {
    bool fine;      /**< It ended with status 0. */
    bool missing;   /**< It is not installed. */
    bool late;      /**< It did not end in time: nobody knows what it has done. */
    int status;     /**< Exit status, or -1. */
    char *output;   /**< Of standard output; may be NULL. Owned. */
    char text[512]; /**< What is wrong, as one line; "" if it is fine. */
};

/** A tool's arguments, as many and as long as they are. One that is begun has to be run. */
struct tool {
    char **arguments; /**< Copies. Owned. */
    size_t count, room;
    bool incomplete; /**< Memory has run out: it is not run. */
};

/** Begin with a program. @param outside In the node's mount namespace, if the agent has its own. */
void tool_begin(struct tool *tool, const char *program, bool outside);

/**
 * Begin with a command of LVM that sees the disks of a group alone, and takes part in locking if
 * the group is shared.
 */
void tool_begin_lvm(struct tool *tool, const char *command, const struct storage_group *group);

/** Add an argument; it is copied. */
void tool_add(struct tool *tool, const char *argument);

/** Add an argument that is made up. */
void tool_format(struct tool *tool, const char *format, ...) __attribute__((format(printf, 2, 3)));

/**
 * Run it, and free what it owns.
 * @param hurry Once it is true, it has two more seconds.
 * @param result To be ended with tool_end().
 * @return Whether it is fine.
 */
bool tool_run(struct tool *tool, unsigned limit_ms, const atomic_bool *hurry,
              struct tool_result *result);

/** tool_run() where only the result's text matters. */
bool tool_do(struct tool *tool, unsigned limit_ms, const atomic_bool *hurry, char text[512]);

/** Free what a result owns. */
void tool_end(struct tool_result *result);

#endif
