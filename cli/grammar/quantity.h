/*
 * Times, sizes and rates with a unit: "5s", "1h30m", "10G", "100Mbit". A leaf stores a number in
 * the unit that its "units" statement names; these functions convert to and from that number.
 *
 * K, M, G and KiB, MiB, GiB count by 1024; kB, MB, GB and kbit, Mbit, Gbit by 1000. Pure functions;
 * any thread.
 */
#ifndef NORIA_CLI_QUANTITY_H
#define NORIA_CLI_QUANTITY_H

#include <stdbool.h>

/** Room for any text of these functions. */
#define QUANTITY_SIZE 48

/** What a word is for a leaf. */
enum quantity_fit {
    QUANTITY_NONE,    /**< No number with a unit of the leaf's kind, or too large a one. */
    QUANTITY_INEXACT, /**< The leaf cannot store it without rounding. */
    QUANTITY_EXACT,
};

/**
 * Convert a number with a unit into the leaf's unit.
 * @param units As the YANG module has them. NULL: bytes or seconds, whichever the word has, as for
 * a threshold on any metric.
 * @param digits How many decimal places the leaf has.
 */
enum quantity_fit quantity_read(const char *word, const char *units, unsigned digits,
                                char number[QUANTITY_SIZE]);

/**
 * Write a leaf's number with a unit, so that quantity_read() gives the same number.
 * @return false: the number is 0 or none, or the units are no time, size or rate.
 */
bool quantity_write(const char *number, const char *units, char text[QUANTITY_SIZE]);

/** The units for a sentence: "bytes" for "octets". A static text, or the argument. */
const char *quantity_name(const char *units);

/**
 * Read the time that an option has: seconds, or a number with a unit.
 * @param digits How many decimal places the seconds may have.
 * @return false: it is no time, or has more places.
 */
bool quantity_seconds(const char *word, unsigned digits, double *seconds);

#endif
