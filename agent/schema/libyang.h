/*
 * What differs between the major versions of libyang: libyang_2.c and libyang_3.c, of which the one
 * that fits the installed libyang is built. All else is the same in both.
 */
#ifndef NORIA_SCHEMA_LIBYANG_H
#define NORIA_SCHEMA_LIBYANG_H

#include <libyang/libyang.h>
#include <stdbool.h>

/** Have libyang write to our log, in the area of YANG. Before other threads use libyang. */
void libyang_begin_log(void);

/**
 * The path of the data that an error is about, "/module:container/list[key='x']"; what is missing
 * in them may be at its end.
 * @return To be freed; NULL: libyang tells none, or there is no memory.
 */
char *libyang_data_path(const struct ly_err_item *item);

/** The path of the schema node that an error is about, if it is about no data. @return As above. */
char *libyang_schema_path(const struct ly_err_item *item);

/**
 * The node that an error says is missing, or the choice of which nothing is there.
 * @return NULL: the error is about something else.
 */
const struct lysc_node *libyang_missing(const struct ly_ctx *ctx, const struct ly_err_item *item);

/**
 * Parse an operation from XML as lyd_parse_op() does, without losing memory where it fails.
 * @param type LYD_TYPE_RPC_NETCONF or LYD_TYPE_RPC_YANG.
 * @param[out] tree, operation As those of lyd_parse_op(); to be freed, also after an error.
 */
LY_ERR libyang_parse_operation(const struct ly_ctx *ctx, const char *xml, enum lyd_type type,
                               struct lyd_node **tree, struct lyd_node **operation);

/**
 * Add an anydata or anyxml node to the output of an operation.
 * @param value Of the given type; the node owns it if it is made.
 */
LY_ERR libyang_add_any(struct lyd_node *output, const char *name, void *value,
                       LYD_ANYDATA_VALUETYPE type);

/** Add a leaf to a node. @param value In its canonical form, which is not checked. */
LY_ERR libyang_add_canonical(struct lyd_node *parent, const char *name, const char *value);

/** Whether a node has metadata, beside what libyang keeps there for itself. */
bool libyang_has_metadata(const struct lyd_node *node);

/**
 * Take from a node what libyang keeps to insert further instances of its list in their order: it is
 * made anew when it is needed.
 */
void libyang_drop_order(struct lyd_node *node);

/** Whether libyang prints a prefix in XML also for an identity of the leaf's own module. */
bool libyang_prefixes_own_identities(void);

#endif
