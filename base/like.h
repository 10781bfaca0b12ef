/*
 * Find the word that a user meant after a typing error. Pure functions. Any thread.
 */
#ifndef NORIA_LIKE_H
#define NORIA_LIKE_H

#include <stdbool.h>
#include <stddef.h>

/** Return the edit distance from which other words are too different to be suggested for `word`. */
size_t like_limit(const char *word);

/**
 * Return whether `other` is closer to `word` than all earlier candidates.
 * @param least The smallest edit distance so far, initially like_limit(). Updated if `other` is
 *     closer.
 */
bool like_better(const char *word, const char *other, size_t *least);

#endif
