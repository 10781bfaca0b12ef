/*
 * 'noria set' with a misspelt name begins a new entry, which the commit then refuses as incomplete.
 * This module finds the name that was probably meant.
 */
#ifndef NORIA_CLIENT_MISSPELT_H
#define NORIA_CLIENT_MISSPELT_H

#include "cli/command.h"

/**
 * Print the error of a commit or a validation, as command_failed() does. If the refused entry is
 * new and incomplete, and another entry has a similar name, also print that name and the way on.
 */
enum status misspelt_failed(struct session *session, struct error *err);

#endif
