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

/** The name of a library function, and the pointer that receives its address. */
struct library_function {
    const char *name;
    void *place;
};

/** Declare a table member that points to the function. */
#define LIBRARY_MEMBER(table, function)                                                            \
    __typeof__(&function) function; // NOLINT(bugprone-macro-parentheses)

/** Expand to the struct library_function that fills the table's member for a function. */
#define LIBRARY_FUNCTION(table, function) {#function, &(table).function},

/** A library that is loaded on demand. */
struct library {
    const char *file;                         /**< The soname, such as "libcurl.so.4". */
    const char *package;                      /**< Its package (dist/distribution.cmake). */
    const struct library_function *functions; /**< An entry with a NULL name ends the array. */
    bool open;                                /**< The library is loaded, and stays loaded. */
};

/**
 * Load a library unless it is already loaded. It is never unloaded.
 * @param error Receives the remedy and the cause of a failure, as a clause without a full stop. May
 *     be NULL.
 * @return Whether the library is loaded. A failed call may be retried, as the library may be
 *     installed later.
 */
bool library_open(struct library *library, char *error, size_t size);

#endif
