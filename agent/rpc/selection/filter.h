/*
 * The filters of get and get-config (RFC 6241, 6 and 8.9), which select a part of the data.
 *
 * The configuration is stored as many small trees, called entries. A filter first determines which
 * entries it can match at all, so that a request for one of ten thousand entries touches only that
 * one. It then determines what to show of each entry. A filter has no lock, and belongs to one
 * thread.
 */
#ifndef NORIA_RPC_FILTER_H
#define NORIA_RPC_FILTER_H

#include "agent/datastore/snapshot.h"

/** How much of a node a filter selects. */
enum selection { SELECT_NOTHING, SELECT_PART, SELECT_ALL };

/** The parsed filter of a read request. */
struct filter {
    const struct schema *schema;
    enum { FILTER_NONE, FILTER_SUBTREE, FILTER_XPATH, FILTER_PATH } kind;
    struct lyd_node *message;     /**< The tree that holds a subtree filter's elements. Owned. */
    const struct lyd_node *first; /**< The first element of the subtree filter, or NULL. */
    char *xpath; /**< The XPath expression, with module names as prefixes. Owned. */
    /**
     * The configuration entries that the filter can match, with one element for each list or
     * container in schema->units. Owned.
     */
    struct entry_choice *units;
    /** The LYD_PRINT_WD_* mode that decides which defaults the filter treats as data (RFC 6243). */
    uint32_t defaults;
    /** The only top-level node that the XPath or path can match, or NULL for any. Owned. */
    char *xpath_top;
};

/**
 * Parse the filter of a request.
 * @param node The parameter <filter>, or NULL.
 * @param message The raw request. It is needed because libyang's tree lacks the filter's
 *     attributes.
 * @param bare A libyang context without modules, for parsing the message. It must outlive the
 *     filter.
 * @param[out] filter The caller frees it with filter_free(), also after a failure.
 * @return DONE or REFUSED.
 */
enum outcome filter_read(const struct schema *schema, const struct lyd_node *node,
                         const char *message, const struct ly_ctx *bare, struct filter *filter,
                         struct error *err);

/**
 * Parse a subtree filter that is in a parameter other than <filter>, as in get-data (RFC 8526).
 * @param name The name of the parameter that holds the filter.
 */
enum outcome filter_read_subtree(const struct schema *schema, const char *name, const char *message,
                                 const struct ly_ctx *bare, struct filter *filter,
                                 struct error *err);

/** Create a filter from an XPath expression whose prefixes are module names. */
enum outcome filter_read_xpath(const struct schema *schema, const char *expression,
                               struct filter *filter, struct error *err);

/**
 * Create a filter from the path to one node, as a RESTCONF URL gives it. Defined in filter_path.c.
 * @param node The schema node. NULL selects all data.
 * @param tree The data nodes of the path from the top down: the node's ancestors, and perhaps the
 *     node itself. May be NULL.
 */
void filter_read_path(const struct schema *schema, const struct lysc_node *node,
                      const struct lyd_node *tree, struct filter *filter);

/**
 * Note that a path filter needs a node with its subtree. Call it for each such node, and then
 * filter_narrow().
 */
void filter_want_part(struct filter *filter, const struct lysc_node *node);

/** Make a path filter read only the nodes that filter_want_part() was given, and their ancestors.
 */
void filter_narrow(struct filter *filter);

/**
 * Return whether the filter may match a node. A default value that nobody has set is matched only
 * if the reply would show it. This makes filters behave the same on validated trees, which contain
 * such defaults, and on the candidate's trees, which do not.
 */
bool filter_sees(const struct filter *filter, const struct lyd_node *node);

/**
 * Return whether the filter can match a top-level node of server state that has no configuration,
 * such as the YANG library.
 */
bool filter_wants_top(const struct filter *filter, const struct lysc_node *top);

/**
 * Return whether the filter has selected this node itself, and so its whole subtree. The node must
 * be in a filter's result tree, which also holds the unselected ancestors of the selected nodes.
 */
bool filter_named(const struct lyd_node *node);

/** Mark a node as selected by the filter, for filter_named(). The node must be a private copy. */
void filter_name(struct lyd_node *node);

/** Free what a filter owns. */
void filter_free(struct filter *filter);

/* Subtree filters: */

/** An element of a subtree filter. */
struct filter_element {
    const struct lyd_node_opaq *node; /**< Borrowed from the filter. */
    char *value; /**< In a sorted set, what a leaf of each matching node holds, or NULL. Owned. */
};

/** The elements of a subtree filter that apply to the children of one data node. */
struct filter_set {
    struct filter_element *all; /**< Owned. */
    size_t count, room;
    size_t valued; /**< So many elements have a value. They come first, sorted by that value. */
};

/**
 * Collect the filter elements that apply to the children of a top-level container.
 * @param container The container's data, without those lists whose instances are stored separately.
 *     Content match nodes are compared with it.
 * @param[out] set The caller frees it with filter_set_free().
 * @return SELECT_PART if there are such elements, or SELECT_ALL if the filter selects the whole
 *     container.
 */
enum selection filter_top(const struct filter *filter, const struct lyd_node *container,
                          struct filter_set *set);

/**
 * Return how much of a node the filter selects.
 * @param set The result of filter_top() if the node is a child of that container, or NULL if it is
 *     a top-level node.
 * @param[out] part For SELECT_PART, a copy of the selected part. The caller frees it.
 */
enum selection filter_select(const struct filter *filter, const struct lyd_node *node,
                             const struct filter_set *set, struct lyd_node **part);

/**
 * Like filter_select(), but cheaper: for SELECT_PART, `node` itself becomes the selected part. It
 * may also lose descendants for SELECT_NOTHING.
 */
enum selection filter_prune(const struct filter *filter, struct lyd_node *node,
                            const struct filter_set *set);

/** Free what a set owns. */
void filter_set_free(struct filter_set *set);

/* XPath filters (filter_xpath.c): */

/**
 * Return the elements of a subtree filter that selects the same as an expression, if that is only a
 * path of data nodes such as "/module:top/list/leaf". Otherwise return NULL. A subtree filter looks
 * at one entry at a time, while XPath needs them all in one tree. The caller frees the result.
 */
struct lyd_node *filter_xpath_as_subtree(const struct schema *schema, const char *expression);

/**
 * Determine which configuration entries the filter's XPath expression can match, and record them in
 * filter->units.
 */
enum outcome filter_xpath_units(struct filter *filter, struct error *err);

/**
 * Prune a tree to the nodes that the XPath expression selects, with their ancestors and the
 * ancestors' keys.
 */
enum outcome filter_xpath_prune(const struct filter *filter, struct lyd_node **tree,
                                struct error *err);

#endif
