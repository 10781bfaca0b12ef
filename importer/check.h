/*
 * Import the parts of health checks that several input formats have: commands and URLs.
 */
#ifndef NORIA_IMPORT_CHECK_H
#define NORIA_IMPORT_CHECK_H

#include "importer/import.h"

/** Where a command gets ldirectord's four arguments, relative to its own. */
enum import_told { IMPORT_TOLD_NOTHING, IMPORT_TOLD_FIRST, IMPORT_TOLD_LAST };

/**
 * Set the program and the arguments of a check. A shell starts the program if the leaf-list cannot
 * hold the arguments, as when one is repeated. A command that does not fit even then is reported
 * and gets no path, so that import_finish() removes its check. A changed command never results.
 * @param keyword The input's keyword, for the report.
 * @param command The check's container 'command'.
 * @param words The program and its arguments.
 */
void import_command(struct import *import, struct place place, const char *keyword,
                    struct lyd_node *command, char *const *words, size_t count,
                    enum import_told told);

/**
 * Percent-encode the bytes that a request line must not have: blanks, control characters, and all
 * that are not ASCII.
 * @return A string that the caller frees.
 */
char *import_encode_url(const char *text);

#endif
