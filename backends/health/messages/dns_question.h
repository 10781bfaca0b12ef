/*
 * Builds DNS queries. The functions are pure. Any thread.
 */
#ifndef NORIA_HEALTH_DNS_QUESTION_H
#define NORIA_HEALTH_DNS_QUESTION_H

#include <stddef.h>

/** The maximum size of a query: a header, a name, a type and a class. */
#define DNS_QUESTION_MAX (12 + 255 + 4)

/**
 * Build a recursive query for the class IN, with the identifier 0 (RFC 1035, 4.1).
 * @param name The final dot is optional, and "." is the root. A backslash escapes the next
 *     character (RFC 1035, 5.1).
 * @return The size of the query, or 0 if `name` is not a valid domain name (RFC 1035, 2.3.4).
 */
size_t dns_question_make(const char *name, int type, unsigned char question[DNS_QUESTION_MAX]);

#endif
