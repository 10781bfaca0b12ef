/*
 * Converts the elements of a request body to YANG data trees (RFC 7950; RFC 7951). The data are not
 * validated. Any thread may call the functions on trees that it owns.
 */
#ifndef NORIA_RESTCONF_DECODE_H
#define NORIA_RESTCONF_DECODE_H

#include "agent/restconf/syntax/body.h"
#include "agent/restconf/syntax/path.h"

/** Return the JSON types that can encode a value of a YANG type, as a set of enum json_kind. */
unsigned decode_kinds(const struct lysc_type *type);

/** Return whether an element has the name of the request's target. */
bool decode_is_target(const struct target *target, const struct element *element);

/**
 * Decode `element` into the request's target, the resource that the URL names. The target must not
 * be a whole list. The element may omit the target's keys, but cannot change them. If the target is
 * the datastore, the top-level nodes become siblings in target->tree.
 */
enum outcome decode_target(const struct models *models, struct target *target,
                           const struct element *element, struct error *err);

/** Decode an element as a new child of target->node, and make that child the target. */
enum outcome decode_child(const struct models *models, struct target *target,
                          const struct element *element, struct error *err);

/**
 * Decode the children of an element, and add them to `node`, which is a container, a list entry or
 * an operation.
 */
enum outcome decode_children(const struct models *models, struct lyd_node *node,
                             const struct element *element, struct error *err);

#endif
