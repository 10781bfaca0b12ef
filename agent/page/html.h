/*
 * Helpers that write HTML and escape the text that comes from the configuration and from engines.
 *
 * They work on plain values, on the thread that writes the page.
 */
#ifndef NORIA_PAGE_HTML_H
#define NORIA_PAGE_HTML_H

#include <stdint.h>

#include "base/text.h"

/**
 * Append HTML with escaped strings inserted. They are safe in elements and in quoted attributes.
 * A misleading character becomes "?", as on a terminal.
 * @param format HTML in which each "%s" takes a string argument and escapes it. A NULL argument
 *     counts as "". "%%" gives "%", and there are no other conversions.
 */
void html_put(struct text *html, const char *format, ...);

/** A short string that is returned by value. */
struct shown {
    char text[160];
};

/** Format a short string like printf(). A result that is too long is truncated. */
struct shown show(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
