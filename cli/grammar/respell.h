/*
 * A line as people type it, rewritten in the names and values of the schema:
 *
 *     vrrp_instance web nopreempt advert_int 1 virtual_ipaddress 192.0.2.1/24
 *
 *     vrrp instance web preempt enabled false
 *     vrrp instance web advertise-interval 1s virtual-address 192.0.2.1 prefix-length 24
 *
 * Words that the schema has keep their meaning. Words that have no meaning stay as they are, so
 * that whoever reads the result names the mistake. Spellings of a single value are value.h's.
 * Pure functions; any thread.
 */
#ifndef NORIA_CLI_RESPELL_H
#define NORIA_CLI_RESPELL_H

#include "cli/grammar/line.h"
#include "cli/grammar/place.h"

/** What a line is for. */
enum respell_purpose {
    RESPELL_SET,   /**< It sets values. */
    RESPELL_BEGUN, /**< It will set values, and more words are to come. */
    RESPELL_NAME,  /**< It names one thing, to be shown or deleted: the result is one line. */
};

/** The lines that one line has become; end it with respelt_clear(). */
struct respelt {
    struct line *lines; /**< Owned. */
    size_t count;       /**< At least 1. */
    size_t room;
};

/** Rewrite a line. @param top The place at which it begins. @return FAILED for want of memory. */
enum outcome respell(struct place top, enum respell_purpose purpose, char *const *words,
                     size_t count, struct respelt *result, struct error *err);

/** Free the lines and leave none. */
void respelt_clear(struct respelt *result);

#endif
