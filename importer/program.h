/*
 * Programs of this node that a file names.
 */
#ifndef NORIA_IMPORT_PROGRAM_H
#define NORIA_IMPORT_PROGRAM_H

#include <sys/types.h>

#include "importer/import.h"

/**
 * Look a program up in PATH, and then where systemd looks for those of its services.
 * @return Its whole path, to be freed; NULL: there is none.
 */
char *program_find(const char *name);

/**
 * Make a command line begin with the whole path of its program.
 * @return To be freed; NULL: there is no such program.
 */
char *program_complete(const char *command);

/**
 * Say why a program that is named by its whole path cannot run on this node.
 * @return To be freed; NULL: it can, or the user of the import may not see it.
 */
char *program_find_fault(const char *path);

/** List a command whose program has such a fault. */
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
