/*
 * Find and check the programs on this node that an imported file names.
 */
#ifndef NORIA_IMPORT_PROGRAM_H
#define NORIA_IMPORT_PROGRAM_H

#include <sys/types.h>

#include "importer/import.h"

/**
 * Search for a program in PATH, and then in the folders that systemd searches for its services.
 * @return The full path, which the caller frees, or NULL if it is not found.
 */
char *program_find(const char *name);

/**
 * Replace the program at the start of a command line with its full path.
 * @return The new command line, which the caller frees, or NULL if the program is not found.
 */
char *program_complete(const char *command);

/**
 * Explain why the program with this full path cannot run on this node.
 * @return A message, which the caller frees. NULL if the program can run, or if the importing user
 *     has no permission to see it.
 */
char *program_find_fault(const char *path);

/** Report a command whose program is missing or not executable on this node. */
void program_note_fault(struct import *import, struct place place, const char *keyword,
                        const char *command);

/** Whether a file or folder is missing. One that the user of the import may not see is not. */
bool program_is_missing(const char *path);

/**
 * Say why a user other than root cannot run a program.
 * @return To be freed; NULL: the user can, or that is not known.
 */
char *program_find_denial(const char *path, uid_t user, gid_t group);

/**
 * Find out whether only root can change a program and its folders, as keepalived's
 * enable_script_security demands.
 * @return What to do if others can; to be freed. NULL: they cannot.
 */
char *program_advise_protection(const char *path);

/** The advice to import a copy of a file in /etc/noria. @return To be freed. */
char *program_advise_copy(const char *path, const char *mode);

#endif
