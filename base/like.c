/*
 * Spelling suggestions by edit distance.
 */
#include "base/like.h"

#include <string.h>

/* Candidates longer than this are never suggested. */
#define LIKENESS_MAX 64

/* Return the Levenshtein distance between two names. */
static size_t distance(const char *name, const char *other)
{
    size_t length = strlen(other), row[LIKENESS_MAX + 1];
    if (length > LIKENESS_MAX)
        return LIKENESS_MAX;
    for (size_t i = 0; i <= length; i++)
        row[i] = i;
    for (size_t i = 1; *name; name++, i++) {
        size_t corner = row[0];
        row[0] = i;
        for (size_t j = 1; j <= length; j++) {
            size_t changed = corner + (*name != other[j - 1]);
            size_t shifted = (row[j] < row[j - 1] ? row[j] : row[j - 1]) + 1;
            corner = row[j];
            row[j] = changed < shifted ? changed : shifted;
        }
    }
    return row[length];
}

/*
 * Return whether two words differ only by a swap of adjacent letters, which counts as one error
 * instead of two.
 */
static bool is_swapped(const char *word, const char *other)
{
    while (*word && *word == *other) {
        word++;
        other++;
    }
    return *word && *other && word[0] == other[1] && word[1] == other[0] &&
           !strcmp(word + 2, other + 2);
}

size_t like_limit(const char *word)
{
    return strlen(word) < 5 ? 2 : 3;
}

bool like_better(const char *word, const char *other, size_t *least)
{
    size_t changes = is_swapped(word, other) ? 1 : distance(word, other);
    if (changes >= *least)
        return false;
    *least = changes;
    return true;
}
