/*
 * Programs and files of the node that the configuration names. Core thread.
 */
#ifndef NORIA_TRANSACTION_NAMED_FILES_H
#define NORIA_TRANSACTION_NAMED_FILES_H

#include "agent/datastore/snapshot.h"

struct agent;

/**
 * Check those that a change newly names or enables: one that has gone since its commit holds no
 * other change up.
 * @return REFUSED if a program is missing or not executable, or the agent cannot read a file.
 */
enum outcome named_files_check(const struct change_set *changes, struct error *err);

/** Clear the alarms of hooks that an applied change has changed or deleted. */
void named_files_forget(struct agent *agent, const struct change_set *changes);

#endif
