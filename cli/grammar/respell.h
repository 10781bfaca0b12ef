/*
 * Respelling translates a line as users type it, for example with keepalived's keywords, into the
 * names and values of the schema. Here, the first line becomes the other two:
 *
 *     vrrp_instance web nopreempt advert_int 1 virtual_ipaddress 192.0.2.1/24
 *
 *     vrrp instance web preempt enabled false
 *     vrrp instance web advertise-interval 1s virtual-address 192.0.2.1 prefix-length 24
 *
 * Words of the schema keep their meaning. Unknown words are left unchanged, so that the parser of
 * the result reports them. value.h handles the spellings of a single value. Pure functions. Any
 * thread.
 */
#ifndef NORIA_CLI_RESPELL_H
#define NORIA_CLI_RESPELL_H

#include "cli/grammar/line.h"
#include "cli/grammar/place.h"

/** What a line is for. */
enum respell_purpose {
    RESPELL_SET,   /**< The line sets values. */
    RESPELL_BEGUN, /**< The line sets values, but is not complete yet. */
    RESPELL_NAME,  /**< The line names one node to show or delete. The result is one line. */
};

/** The lines that respell() has made from one line. Free them with respelt_clear(). */
struct respelt {
    struct line *lines; /**< Owned. */
    size_t count;       /**< The number of lines, which is at least 1. */
    size_t room;
    /** The last list whose entry has been named like one of its own settings, or NULL. */
    const struct lysc_node *list;
    size_t doubtful; /**< The index of that name among the typed words. */
};

/**
 * Translate a line into the names and values of the schema.
 * @param top The place in the schema at which the line begins.
 */
void respell(struct place top, enum respell_purpose purpose, char *const *words, size_t count,
             struct respelt *result);

/** Return whether a word is a name at a position in the schema, in any spelling. */
bool respell_knows(struct place place, const char *word);

/** Free the lines, and leave the result empty. */
void respelt_clear(struct respelt *result);

#endif
