/*
 * Find the lines of a generated keepalived.conf that keepalived would cut. A dry run cannot find
 * them, because its commands lack the wrapper. Pure functions.
 */
#ifndef NORIA_VRRP_LONG_LINES_H
#define NORIA_VRRP_LONG_LINES_H

#include "base/outcome.h"

/**
 * Check that keepalived reads each line of a text whole.
 * @param former An earlier text, whose lines pass at any length, or NULL.
 * @return REFUSED for a line that is too long. The error quotes no command, which may be secret.
 */
enum outcome vrrp_long_lines_check(const char *text, const char *former, struct error *err);

#endif
