/*
 * Running the tools of LVM, of file systems and of the lock manager, and the wording of their
 * errors. On the backend's own threads, which may wait.
 */
#ifndef NORIA_STORAGE_COMMANDS_H
#define NORIA_STORAGE_COMMANDS_H

#include "agent/program/command.h"
#include "backends/storage/model/group.h"

/** How long a tool may take that reads, that changes LVM's metadata, and that writes much. */
#define TOOL_READS_MS 15000
#define TOOL_CHANGES_MS 60000
#define TOOL_WRITES_MS 600000

/** Add a command of LVM that sees only a group's disks, and takes locks if the group is shared. */
void tool_add_lvm(struct command *tool, const char *command, const struct storage_group *group);

/** command_run() that keeps the output: tool->output is to be freed, and is set on success. */
bool tool_run(struct command *tool, unsigned limit_ms, const atomic_bool *hurry);

/** tool_run() where only the error text matters. */
bool tool_do(struct command *tool, unsigned limit_ms, const atomic_bool *hurry, char text[512]);

/** The output of a tool that only reads. @return To be freed; NULL if the tool fails. */
char *tool_read(const char *const *arguments, const atomic_bool *hurry);

#endif
