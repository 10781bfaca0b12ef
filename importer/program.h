/*
 * Programs that are named without a folder.
 */
#ifndef NORIA_IMPORT_PROGRAM_H
#define NORIA_IMPORT_PROGRAM_H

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

#endif
