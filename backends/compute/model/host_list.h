/*
 * Lists of host names as Slurm writes them: "n[1-40],rack[1-4]-[01-32]".
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_HOST_LIST_H
#define NORIA_COMPUTE_HOST_LIST_H

#include <stdbool.h>
#include <stddef.h>

#include "base/outcome.h"

/** The most names that all lists of a pool may have. */
#define HOST_NAMES_MAX 65533

/** Names. Zero-initialise it, and end it with host_names_free(). */
struct host_names {
    char **names; /**< Owned, and each of them. */
    size_t count, room;
};

/**
 * Add the names of a list.
 * @param path Of the leaf that has the list, for the error.
 * @return REFUSED if a range is wrong or there are too many; FAILED for want of memory.
 */
enum outcome host_list_expand(const char *list, const char *path, struct host_names *names,
                              struct error *err);

/** Add one name. @return false for want of memory. */
bool host_names_add(struct host_names *names, const char *name);

/** Put names in order, so that host_names_has() finds them. */
void host_names_sort(struct host_names *names);

/** Put names in order, and leave each of them once. */
void host_names_unique(struct host_names *names);

/** Write an IPv6 address as RFC 5952 does, unless that is longer. Other text stays. */
void host_address_normalize(char *address);

/** The place of a name in a sorted list; the count of the list if it lacks the name. */
size_t host_names_find(const struct host_names *names, const char *name);

/** Whether a sorted list has a name. */
bool host_names_has(const struct host_names *names, const char *name);

/** Free what it owns, and empty it. */
void host_names_free(struct host_names *names);

#endif
