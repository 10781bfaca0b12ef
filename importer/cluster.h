/*
 * What the importers of clusters share: nodes with their addresses, and resources.
 */
#ifndef NORIA_IMPORT_CLUSTER_H
#define NORIA_IMPORT_CLUSTER_H

#include <stdint.h>

#include "importer/import.h"

/** Links that a node can have. */
#define CLUSTER_LINKS 8

/** A node; its texts are owned. */
struct cluster_node {
    struct place place;
    char *name;                     /**< NULL: it has none. */
    char *id;                       /**< NULL: the file does not say it. */
    char *votes;                    /**< NULL: one. */
    char *addresses[CLUSTER_LINKS]; /**< Or names of hosts; NULL: none. */
};

/** The nodes of a cluster. */
struct cluster_nodes {
    struct cluster_node *list; /**< Owned. */
    size_t count, room;
    int family;      /**< Of the address that a name stands for first; AF_UNSPEC: any. */
    bool one_family; /**< Addresses of the other family do not count. */
    /** A node without an id has its first IPv4 address under this mask; 0: it needs an id. */
    uint32_t id_mask;
    bool without_ids; /**< The engine has no ids, so that any will do. */
};

/** The container of the cluster. */
struct lyd_node *cluster_top(struct import *import, struct place place);

/** Begin a node. @return Valid until the next one is begun. */
struct cluster_node *cluster_add_node(struct cluster_nodes *nodes, struct place place);

/** Set a text of a node; a later one takes the place of an earlier one. */
void cluster_set(char **text, const char *value);

/** The sum of the votes of the nodes. */
long cluster_count_votes(const struct cluster_nodes *nodes);

/**
 * Make the nodes, or none of them: a part of a cluster is another cluster. A name of a host is
 * looked up in /etc/hosts alone. Frees what 'nodes' owns.
 */
void cluster_make_nodes(struct import *import, struct cluster_nodes *nodes);

/** Set a name and a value in a list: "option". @return Whether it was taken. */
bool cluster_option(struct import *import, struct place place, struct lyd_node *entry,
                    const char *name, const char *value);

/** Set a parameter of a resource: a password goes where access control guards it. */
void cluster_parameter(struct import *import, struct place place, struct lyd_node *resource,
                       const char *name, const char *value);

/**
 * Make a name that no resource of the tree has, out of two parts.
 * @return To be freed.
 */
char *cluster_new_name(struct import *import, const char *first, const char *second);

/**
 * Have a group prefer a node.
 * @param score "100", "-INFINITY".
 */
void cluster_prefer(struct import *import, struct place place, const char *resource,
                    const char *node, const char *score);

#endif
