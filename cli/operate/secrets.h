/*
 * Secrets that a text must not have: collected from data, and blotted out. One thread.
 */
#ifndef NORIA_CLIENT_SECRETS_H
#define NORIA_CLIENT_SECRETS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/** Values that are secret. Zero-initialise it; end it with secrets_clear(). */
struct secrets {
    char **values; /**< Sorted. Owned. */
    size_t count, room;
};

/** Take the values of all nodes that are secret. @return false for want of memory. */
bool secrets_collect(struct secrets *secrets, const struct lyd_node *siblings);

/**
 * Put stars in the place of every secret in a text. One of fewer than four letters counts only as
 * a word of its own, or nothing could be read any more.
 */
void secrets_blot(const struct secrets *secrets, char *text);

void secrets_clear(struct secrets *secrets);

#endif
