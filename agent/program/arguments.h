/*
 * Argument vectors of any length. Plain values of their owner; any thread.
 */
#ifndef NORIA_PROGRAM_ARGUMENTS_H
#define NORIA_PROGRAM_ARGUMENTS_H

#include <stdbool.h>
#include <stddef.h>

/** A constant vector, which the first NULL ends. Valid in the enclosing block. */
#define ARGUMENTS(...) ((const char *const[]){__VA_ARGS__, NULL})

/** A vector that grows. Begin with {0}, and end with arguments_free(). */
struct arguments {
    char **list; /**< Copies, ended by NULL; NULL while there is none. Owned. */
    size_t count, room;
    bool failed; /**< Memory has run out: the vector is incomplete, and must not be run. */
};

/** Append copies of some strings. A NULL among them is skipped, as for an optional flag. */
#define arguments_add(VECTOR, ...)                                                                 \
    arguments_add_array(VECTOR, ARGUMENTS(__VA_ARGS__),                                            \
                        sizeof(ARGUMENTS(__VA_ARGS__)) / sizeof(char *))

/** arguments_add() of an array. */
void arguments_add_array(struct arguments *arguments, const char *const *array, size_t count);

/** Append copies of a vector that NULL ends. @param vector NULL is legal. */
void arguments_add_all(struct arguments *arguments, const char *const *vector);

/** Append one argument, made as by printf(3). */
void arguments_format(struct arguments *arguments, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Free the copies, and empty the vector. */
void arguments_free(struct arguments *arguments);

#endif
