/*
 * Defaults that all instances of a very long list share.
 *
 * Two of three nodes of a usual virtual server are defaults. Its entry leaves out those that hold
 * whatever else is configured, of the virtual server itself and of the lists right below it. The
 * schema keeps one node for each, where child_node() and leaf_value() find it. Such a node has no
 * parent, and so no path. A loop over children and libyang's searches do not see it: they need
 * entry_copy().
 *
 * Made with the schema and constant from then on: any thread may read them.
 */
#ifndef NORIA_SCHEMA_DEFAULTS_H
#define NORIA_SCHEMA_DEFAULTS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * Make the shared defaults of the very long lists, and the canonical text of every default.
 * @return false for want of memory.
 */
bool defaults_share(const struct ly_ctx *ctx);

/** Free them, before the context. */
void defaults_free(const struct ly_ctx *ctx);

/** Whether the instances of a list share defaults. */
static inline bool defaults_are_shared(const struct lysc_node *list)
{
    return list->priv;
}

/** The first shared default of a node's children; the others follow by 'next'. NULL: none. */
static inline const struct lyd_node *defaults_of(const struct lyd_node *node)
{
    return node->schema ? node->schema->priv : NULL;
}

/** Free the nodes of an instance that shared defaults stand for. */
void defaults_leave_out(struct lyd_node *instance);

/** Give an instance a node for each shared default in use. @return false for want of memory. */
bool defaults_put_back(struct lyd_node *instance);

#endif
