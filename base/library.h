/*
 * Libraries that are opened when something needs them: a node where nothing does can do without.
 *
 * Whoever uses one lists the functions that it calls, X(TABLE, FUNCTION) each. From the list come
 * the table, whose members have the names and the types of the header's functions, and the places
 * that library_open() fills:
 *
 *     #define GREETER_FUNCTIONS(X) X(greeter, greet) X(greeter, greet_all)
 *     static struct { GREETER_FUNCTIONS(LIBRARY_MEMBER) } greeter;
 *     static const struct library_function functions[] = {
 *         GREETER_FUNCTIONS(LIBRARY_FUNCTION){NULL}};
 *     static struct library library = {"libgreeter.so.1", NORIA_PACKAGE_GREETER, functions};
 *
 * Each library is opened by one thread.
 */
#ifndef NORIA_LIBRARY_H
#define NORIA_LIBRARY_H

#include <stdbool.h>
#include <stddef.h>

/** A function, and where its address is put. */
struct library_function {
    const char *name;
    void *place;
};

/** Member of a table: a pointer to the function. */
#define LIBRARY_MEMBER(table, function)                                                            \
    __typeof__(&function) function; // NOLINT(bugprone-macro-parentheses)

/** The struct library_function that fills this member. */
#define LIBRARY_FUNCTION(table, function) {#function, &(table).function},

/** A library. */
struct library {
    const char *file;                         /**< Its name with the version of its interface. */
    const char *package;                      /**< Its package (dist/distribution.cmake). */
    const struct library_function *functions; /**< Ended by a name NULL. */
    bool open;                                /**< Its functions can be called, from now on. */
};

/**
 * Open a library if it is not open yet. It stays open.
 * @param error What to do and what has happened, as a clause without a full stop; may be NULL.
 * @return Whether it is open. If not, it may be tried again: somebody may have installed it.
 */
bool library_open(struct library *library, char *error, size_t size);

#endif
