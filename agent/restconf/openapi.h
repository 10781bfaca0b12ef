/*
 * An OpenAPI 3.0 description of the RESTCONF server, generated from the YANG modules that the node
 * serves. Any thread.
 */
#ifndef NORIA_RESTCONF_OPENAPI_H
#define NORIA_RESTCONF_OPENAPI_H

#include <jansson.h>

#include "agent/restconf/request.h"

/** Serve GET /restconf/openapi.json. */
enum outcome openapi_read(struct request *request);

/*
 * The following functions are in openapi_schema.c. The caller owns their results. JSON results are
 * NULL if out of memory.
 */

/** Return the schema of a leaf's value in the JSON encoding of RFC 7951. */
json_t *openapi_value(const struct lysc_node *leaf);

/**
 * Return the object schema for the children of a container, a list entry, an input or an output.
 * @param schemas The document's component schemas. One is added for each container and list below
 *     the node.
 */
json_t *openapi_object(json_t *schemas, const struct lysc_node *node);

/**
 * Return a "$ref" to the schema of a container or a list entry. The schema is added to `schemas` if
 * it is not there yet.
 */
json_t *openapi_reference(json_t *schemas, const struct lysc_node *node);

/**
 * Return a node's name, prefixed with "module:" unless its parent is in the same module. The caller
 * frees the name.
 */
char *openapi_name(const struct lysc_node *node);

#endif
