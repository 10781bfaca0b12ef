/*
 * The file that drbdadm reads (drbd.conf(5)), from the YANG data. Pure functions; any thread.
 */
#ifndef NORIA_VOLUME_RESOURCE_FILE_H
#define NORIA_VOLUME_RESOURCE_FILE_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stdio.h>

#include "backends/volume/model/version.h"
#include "base/outcome.h"

/** The head of the file. A busy node may need more than the default time-out of 5 s. */
#define VOLUME_FILE_HEAD                                                                           \
    "# Written by noriad: changes are overwritten.\nglobal { usage-count no; cmd-timeout-short "   \
    "30; }\n"

/**
 * Refuse what the loaded DRBD lacks.
 * @param resource An instance of the list resource.
 * @return REFUSED with the path of the leaf.
 */
enum outcome volume_resource_check(const struct lyd_node *resource, enum drbd_version version,
                                   struct error *err);

/**
 * Refuse values that DRBD cannot hold or use, where a commit sets them. Earlier versions have
 * stored such values, and those stay.
 * @param before The resource as it was, or NULL.
 * @return REFUSED with the path of the leaf.
 */
enum outcome volume_values_check(const struct lyd_node *before, const struct lyd_node *resource,
                                 struct error *err);

/** Write the section of one resource that volume_resource_check() has passed. */
void volume_resource_write(FILE *out, const struct lyd_node *resource, enum drbd_version version);

/**
 * What a volume has on a node: the leaf of its on-node, else the volume's own.
 * @param leaf "disk", "meta-disk" or "meta-disk-index".
 * @return NULL if it is not configured, or if the node is diskless on purpose.
 */
const char *volume_on_node(const struct lyd_node *volume, const char *node, const char *leaf);

/** The device of a volume's external metadata on a node; NULL: they are internal. */
const char *volume_meta_disk(const struct lyd_node *volume, const char *node);

/**
 * Whether a volume has another minor, disk or place of metadata on a node than before.
 * @param before NULL: it is new.
 */
bool volume_disks_differ(const struct lyd_node *before, const struct lyd_node *after,
                         const char *node);

/**
 * The next entry of a list below a node.
 * @param parent May be NULL.
 * @param after NULL: the first one.
 * @return NULL behind the last one.
 */
const struct lyd_node *volume_next(const struct lyd_node *parent, const char *list,
                                   const struct lyd_node *after);

/** The configuration of a volume of a resource, or NULL. @param resource May be NULL. */
const struct lyd_node *volume_place_of(const struct lyd_node *resource, unsigned number);

/** Whether a cluster manager gives a resource its role. */
bool volume_is_clustered(const struct lyd_node *resource);

/** Whether DRBD fences a peer that the primary has lost. */
bool volume_fences(const struct lyd_node *resource);

/** Whether a resource has a VRRP instance, a cluster manager, a file system or a service. */
bool volume_is_managed(const struct lyd_node *resource);

/** Whether DRBD 9 is to promote a resource when a program opens its device for writing. */
bool volume_auto_promotes(const struct lyd_node *resource);

#endif
