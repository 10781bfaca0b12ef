/*
 * Writing HTML: text from the configuration and from engines stays text.
 *
 * Plain values of the thread that writes a page.
 */
#ifndef NORIA_PAGE_HTML_H
#define NORIA_PAGE_HTML_H

#include <stdint.h>

#include "base/text.h"

/** Add a text with all that HTML gives a meaning escaped, in elements and in quoted attributes. */
void html_escape(struct text *html, const char *text);

/**
 * Add HTML with values in it.
 * @param format HTML, in which each "%s" is a text that is escaped; NULL is "". Nothing else has a
 *        meaning to it, and "%%" is "%".
 */
void html_put(struct text *html, const char *format, ...);

/** A short text. */
struct shown {
    char text[160];
};

/** A number with few digits: "12.3 k". */
struct shown show_amount(double number);
/** Octets: "1.2 MiB". */
struct shown show_octets(double number);
/** printf() into a short text, which is cut where it is longer. */
struct shown show(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
