/*
 * Make untrusted text safe for XML. Such text comes from servers, from peers, and from error
 * messages that quote a client. Pure functions.
 */
#ifndef NORIA_YANG_STRING_H
#define NORIA_YANG_STRING_H

#include <stddef.h>
#include <stdint.h>

/**
 * Return the length of the longest prefix that is a valid YANG string (RFC 7950, 9.4), which means
 * UTF-8 characters that XML allows.
 * @param limit The maximum length in bytes.
 */
size_t yang_string_length(const char *text, size_t limit);

/**
 * Turn a text into a valid YANG string in place. Each byte that is not part of a valid character
 * becomes "?".
 */
void yang_string_mend(char *text);

#endif
