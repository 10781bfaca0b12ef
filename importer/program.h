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

/**
 * Return whether a file or folder is missing. A path that the importing user may not access does
 * not count as missing.
 */
bool program_is_missing(const char *path);

/**
 * Return why a user other than root may not run a program.
 * @return A string that the caller frees. NULL if the user may run the program, or if that is
 *     unknown.
 */
char *program_find_denial(const char *path, uid_t user, gid_t group);

/** Escape a text so that the shell reads it as one word. The caller frees the result. */
char *program_quote(const char *text);

/**
 * Check that only root can modify a program and its folders, as keepalived's enable_script_security
 * demands.
 * @return NULL if only root can modify them. Otherwise advice on how to protect the program, which
 *     the caller frees.
 */
char *program_advise_protection(const char *path);

/**
 * Build a message that advises the operator to copy a file to /etc/noria, and to import again with
 * the copy.
 * @return A string that the caller frees.
 */
char *program_advise_copy(const char *path, const char *mode);

/** Return whether users other than root can change the file that a path resolves to. */
bool program_is_unprotected(const char *path);

/** Return whether a program is set-user-ID or set-group-ID root. */
bool program_gains_root(const char *path);

#endif
