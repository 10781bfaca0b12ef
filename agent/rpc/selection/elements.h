/*
 * A message as elements, whatever the schema says of them.
 */
#ifndef NORIA_RPC_ELEMENTS_H
#define NORIA_RPC_ELEMENTS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/**
 * Read a message. libyang takes no element without a namespace, as elements of filters may be
 * (RFC 6241, 6.2.1): here such ones have the namespace "".
 * @param bare A context without modules, which outlives the tree.
 * @param[out] tree The outermost element, to be freed with lyd_free_all(); NULL if it is no XML.
 * @return Whether it is XML; if not, ly_errmsg() of the context says why.
 */
bool elements_read(const struct ly_ctx *bare, const char *message, struct lyd_node **tree);

#endif
