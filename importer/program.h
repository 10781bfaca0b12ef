/*
 * Programs of this node that a file names.
 */
#ifndef NORIA_IMPORT_PROGRAM_H
#define NORIA_IMPORT_PROGRAM_H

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

#endif
