/*
 * The single leaf that the last word of 'noria config' or 'noria show' names. Main thread.
 */
#ifndef NORIA_CLIENT_NAMED_LEAF_H
#define NORIA_CLIENT_NAMED_LEAF_H

#include "cli/grammar/draft.h"

/**
 * Reduce a reply to the named leaf, with its ancestors and their keys. If the leaf is absent, free
 * the whole reply, and tell the user why.
 * @param path The filter of the request, from draft_path_to_leaf(), as is `end`.
 * @param end Must have a leaf.
 * @param[in,out] tree The reply, which the caller owns. NULL afterwards if the leaf is absent.
 */
void named_leaf_keep(const struct lyd_node *path, const struct path_end *end,
                     struct lyd_node **tree);

#endif
