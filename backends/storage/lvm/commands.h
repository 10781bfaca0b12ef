/*
 * Runs the tools of LVM, of the file systems and of the lock manager, and builds their error
 * messages. The functions block, so only the backend's own threads may call them.
 */
#ifndef NORIA_STORAGE_COMMANDS_H
#define NORIA_STORAGE_COMMANDS_H

#include "agent/program/command.h"
#include "backends/storage/model/group.h"

/**
 * The timeouts for a tool that only reads, one that changes LVM's metadata, and one that writes a
 * lot of data.
 */
#define TOOL_READS_MS 15000
#define TOOL_CHANGES_MS 60000
#define TOOL_WRITES_MS 600000

/**
 * Add an LVM command to `tool`, with options that restrict the command to the group's disks, and
 * that enable locking if the group is shared.
 */
void tool_add_lvm(struct command *tool, const char *command, const struct storage_group *group);

/**
 * Run a tool with command_run(), and keep its output. tool->output is set on success; the caller
 * frees it.
 */
bool tool_run(struct command *tool, unsigned limit_ms, const atomic_bool *hurry);

/** Run a tool like tool_run(), but discard the output and copy any error message to `text`. */
bool tool_do(struct command *tool, unsigned limit_ms, const atomic_bool *hurry, char text[512]);

/** Run a tool that only reads. Return its output, which the caller frees, or NULL if it fails. */
char *tool_read(const char *const *arguments, const atomic_bool *hurry);

#endif
