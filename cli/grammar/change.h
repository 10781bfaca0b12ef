/*
 * The edit that makes one tree of configuration of another. Pure functions; any thread.
 */
#ifndef NORIA_CLI_CHANGE_H
#define NORIA_CLI_CHANGE_H

#include <libyang/libyang.h>
#include <stdbool.h>

#include "base/outcome.h"

/**
 * Make the edit, for the default operation merge of edit-config. It names what differs and nothing
 * else: what neither tree has (a part that was not read, secrets, changes of others) stays.
 * @param old May be NULL.
 * @param new May be NULL.
 * @param[out] edit Owned by the caller; NULL: the trees are the same.
 */
enum outcome change_between(const struct lyd_node *old, const struct lyd_node *new,
                            struct lyd_node **edit, struct error *err);

/**
 * Find a node that two changes of one tree have both changed, in different ways. To delete an
 * entry is to change all that is in it.
 * @param[out] path Of that node, to be freed; NULL: there is none.
 */
enum outcome change_find_conflict(const struct lyd_node *old, const struct lyd_node *one,
                                  const struct lyd_node *other, char **path, struct error *err);

/**
 * Take all secrets out of a tree, so that an edit of what people see leaves them alone.
 * @param[in,out] tree The first node, which may be another one then. @return Whether there were
 * any. */
bool change_drop_secrets(struct lyd_node **tree);

#endif
