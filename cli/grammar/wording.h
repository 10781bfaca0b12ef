/*
 * What the agent says to programs, in the words of 'noria set'. The schema is not needed. Pure
 * functions; any thread.
 */
#ifndef NORIA_CLI_WORDING_H
#define NORIA_CLI_WORDING_H

#include <stdbool.h>
#include <stddef.h>

/**
 * A path as words: "vrrp instance web version" for "/noria-vrrp:vrrp/instance[name='web']/version".
 * @return To be freed; NULL for want of memory.
 */
char *wording_of_path(const char *path);

/**
 * With how many words of a line the words of a path begin.
 * @param[out] whole Whether those are all words of the path. May be NULL.
 */
size_t wording_shared_words(const char *path, char *const *words, size_t count, bool *whole);

/**
 * A message with words in place of its paths, and of libyang's phrases.
 * @return To be freed; NULL for want of memory.
 */
char *wording_of_message(const char *message);

#endif
