/*
 * The manual pages that the build makes from the YANG modules.
 */
#ifndef NORIA_CLI_REFERENCE_PAGES_H
#define NORIA_CLI_REFERENCE_PAGES_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

/**
 * Write noria.conf(5), the reference of all settings.
 * @param examples The folder of the examples.
 * @return false if an example cannot be read.
 */
bool page_write_settings(FILE *out, const struct ly_ctx *ctx, const char *examples);

/**
 * Write the manual page noria-alarms(7).
 * @return false if the modules define no alarms.
 */
bool page_write_alarms(FILE *out, const struct ly_ctx *ctx);

#endif
