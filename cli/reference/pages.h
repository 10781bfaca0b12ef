/*
 * The manual pages that the build makes from the YANG modules.
 */
#ifndef NORIA_CLI_REFERENCE_PAGES_H
#define NORIA_CLI_REFERENCE_PAGES_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

/** Write noria.conf(5), the reference of all settings. @return false: out of memory. */
bool page_write_settings(FILE *out, const struct ly_ctx *ctx);

/** Write noria-alarms(7). @return false: out of memory, or the modules have no alarm. */
bool page_write_alarms(FILE *out, const struct ly_ctx *ctx);

#endif
