/*
 * How lists of the YANG module and elements of the CIB correspond: one table, by which cib.c writes
 * and cib_read.c reads.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_SHAPE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_SHAPE_H

#include <stdbool.h>

/** Identifiers of the sets that Noria makes for defaults. */
#define CIB_RESOURCE_SET "rsc_defaults-meta_attributes"
#define CIB_OPERATION_SET "op_defaults-meta_attributes"

/** A leaf, and the attribute that has its value. */
struct cib_attribute_shape {
    const char *leaf; /**< NULL: the end of a table. */
    const char *attribute;
    bool seconds; /**< The leaf is a number of seconds, the attribute a time with its unit. */
};

/** Where the identifier of an element comes from. */
enum cib_naming {
    CIB_BY_NAME = 0,  /**< The key of its entry. */
    CIB_BY_VALUE,     /**< The value in a leaf-list. */
    CIB_BY_OWNER,     /**< That of the element around it, and the name of its container. */
    CIB_BY_NOTHING,   /**< It has none. */
    CIB_BY_OPERATION, /**< Its resource, its name and its interval. */
    CIB_BY_RECIPIENT, /**< Its alert, and the key of its entry. */
};

/** How an element has names and values; the YANG module says in which lists. */
enum cib_lists {
    CIB_HAS_SETS = 1,
    CIB_TIMEOUT = 2,  /**< The option 'timeout' is a leaf. */
    CIB_IS_A_SET = 4, /**< It is a set itself, with the pairs in it. */
};

/** A list, a container or a leaf-list, and its element. */
struct cib_shape {
    const char *node;
    const char *element;
    /** The element that all of its kind are in: of a list of the cluster, the section. Or NULL. */
    const char *within;
    enum cib_naming naming;
    unsigned lists;                               /**< Of enum cib_lists. */
    bool whole;                                   /**< A part of it would mean something else. */
    const struct cib_attribute_shape *attributes; /**< Or NULL. */
    const struct cib_shape *const *parts;         /**< Ended by NULL; or NULL: there are none. */
};

/** The lists of the cluster whose entries are elements with their names, ended by NULL. */
extern const struct cib_shape *const cib_entries[];

/** A member of a group, a clone or a bundle. */
extern const struct cib_shape cib_member;

/** The group in a clone, without its members. */
extern const struct cib_shape cib_inner_group;

/** A set of a resource that has a name; its element depends on what it holds. */
extern const struct cib_shape cib_rule_set;

/** An operation with the name and the interval of another one. */
extern const struct cib_shape cib_role_operation;

/** A list of the cluster whose entries are names and values in the sets of a section. */
struct cib_pair_shape {
    const char *node;    /**< NULL: the end of the table. */
    const char *section; /**< "node": each entry names its node. */
    const char *kind;    /**< Of the sets. */
    const char *set_id;  /**< Of the set that Noria makes; NULL: it is named after its node. */
    const char *named;   /**< The list for other sets of the section; or NULL. */
};

/** These lists. */
extern const struct cib_pair_shape cib_pair_lists[];

/** The shape with a list among some, which may be NULL. @return NULL: there is none. */
const struct cib_shape *cib_shape_find(const struct cib_shape *const *shapes, const char *node);

#endif
