/*
 * Helpers that all importers of cluster configurations share, for nodes with their addresses and
 * for resources.
 */
#ifndef NORIA_IMPORT_CLUSTER_H
#define NORIA_IMPORT_CLUSTER_H

#include <stdint.h>

#include "importer/import.h"

/** The maximum number of links (network addresses) of a cluster node. */
#define CLUSTER_LINKS 8

/** A cluster node as the imported file describes it. The struct owns its strings. */
struct cluster_node {
    struct place place;
    char *name;  /**< NULL if the node has no name. */
    char *id;    /**< NULL if the file gives no node ID. */
    char *votes; /**< NULL means one vote. */
    /** An IP address or a host name for each link, or NULL if the link is unused. */
    char *addresses[CLUSTER_LINKS];
};

/** The nodes of a cluster. */
struct cluster_nodes {
    struct cluster_node *list; /**< Owned by this struct. */
    size_t count, room;
    int family; /**< The preferred address family for resolving host names. AF_UNSPEC means any. */
    bool one_family; /**< Never fall back to the other address family. */
    /**
     * A node without an ID gets its first IPv4 address, ANDed with this mask, as its ID. 0 means
     * that the file should give each node an ID.
     */
    uint32_t id_mask;
    /** The source program has no node IDs at all, so the importer assigns IDs without a warning. */
    bool without_ids;
};

/** Return the top-level container /noria-cluster:cluster, and create it if necessary. */
struct lyd_node *cluster_top(struct import *import, struct place place);

/** Append an empty node to the list. The returned pointer is valid until the next call. */
struct cluster_node *cluster_add_node(struct cluster_nodes *nodes, struct place place);

/** Set a string field of a cluster_node to a copy of `value`, and free any earlier value. */
void cluster_set(char **text, const char *value);

/** The sum of the votes of the nodes. */
long cluster_count_votes(const struct cluster_nodes *nodes);

/**
 * Add all nodes to the imported tree. If one of them cannot be imported, add none, because a subset
 * would be a different cluster. Host names are resolved only through /etc/hosts. This frees
 * everything that 'nodes' owns.
 */
void cluster_make_nodes(struct import *import, struct cluster_nodes *nodes);

/**
 * Add a name-value pair to the "option" list of a YANG list entry, such as a resource. Return
 * whether the value was accepted.
 */
bool cluster_option(struct import *import, struct place place, struct lyd_node *entry,
                    const char *name, const char *value);

/**
 * Set a parameter of a resource. A password goes into the "secret" list, which access control
 * protects.
 */
void cluster_parameter(struct import *import, struct place place, struct lyd_node *resource,
                       const char *name, const char *value);

/**
 * Join `first` and `second` into a name that no resource in the imported tree has yet.
 * @return The name, which the caller frees.
 */
char *cluster_new_name(struct import *import, const char *first, const char *second);

/**
 * Add a location constraint that gives a resource or a group a score on a node.
 * @param score A pacemaker score, such as "100" or "-INFINITY".
 */
void cluster_prefer(struct import *import, struct place place, const char *resource,
                    const char *node, const char *score);

#endif
