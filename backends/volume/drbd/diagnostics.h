/*
 * What DRBD's tools say when something fails, for operators. Pure; any thread.
 */
#ifndef NORIA_VOLUME_DIAGNOSTICS_H
#define NORIA_VOLUME_DIAGNOSTICS_H

#include <stddef.h>

/** One of the calls that drbdadm makes for its resources, and that failed. */
struct complaint {
    char *object; /**< What it was about: a minor, a resource's name, or "ipv4:ADDRESS:PORT". */
    char *text;   /**< What it said, as command_complaint() has it; perhaps empty. */
};

/**
 * What DRBD's tools say as one line, without what is of no use to an operator.
 * It never has the command lines that they print, in which a secret may be.
 * @return To be freed; NULL for want of memory.
 */
char *command_complaint(const char *output);

/**
 * Tell apart the failed calls of a 'drbdadm -v' that had several resources. It tells each call
 * before it makes it, and then comes what the call says.
 * @param[out] count How many there are; those that no memory was left for are not among them.
 * @return To be freed by complaints_free(); NULL: there is none.
 */
struct complaint *complaints_read(const char *output, size_t *count);

/** Free them. */
void complaints_free(struct complaint *complaints, size_t count);

#endif
