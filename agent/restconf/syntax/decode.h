/*
 * From the elements of a body to data of the modules (RFC 7950; RFC 7951). The data are not
 * validated. Any thread, on trees of its own.
 */
#ifndef NORIA_RESTCONF_DECODE_H
#define NORIA_RESTCONF_DECODE_H

#include "agent/restconf/syntax/body.h"
#include "agent/restconf/syntax/path.h"

/** How values of a type are written in JSON: a set of enum json_kind. */
unsigned decode_kinds(const struct lysc_type *type);

/** Whether an element stands for the target itself. */
bool decode_is_target(const struct target *target, const struct element *element);

/**
 * Give a target, which is no whole list, the content of the element that stands for it. Its keys
 * may be left out, and cannot be changed. The datastore gets top-level siblings in target->tree.
 */
enum outcome decode_target(const struct models *models, struct target *target,
                           const struct element *element, struct error *err);

/** Add an element below target->node, and make it the target. */
enum outcome decode_child(const struct models *models, struct target *target,
                          const struct element *element, struct error *err);

/** Add the children of an element to a node: a container, a list entry or an operation. */
enum outcome decode_children(const struct models *models, struct lyd_node *node,
                             const struct element *element, struct error *err);

#endif
