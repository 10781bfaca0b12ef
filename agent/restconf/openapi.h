/*
 * An OpenAPI 3.0 description of the server, made from the modules that the node serves. Any thread.
 */
#ifndef NORIA_RESTCONF_OPENAPI_H
#define NORIA_RESTCONF_OPENAPI_H

#include <jansson.h>

#include "agent/restconf/request.h"

/** GET /restconf/openapi.json. */
enum outcome openapi_read(struct request *request);

/* openapi_schema.c. Results are the caller's, and NULL for want of memory. */

/** The schema of a leaf's value, as RFC 7951 writes it. */
json_t *openapi_value(const struct lysc_node *leaf);

/**
 * The schema of the children of a container, a list entry, an input or an output.
 * @param schemas The components; gets one for each container and list below.
 */
json_t *openapi_object(json_t *schemas, const struct lysc_node *node);

/** A reference to the schema of a container or a list entry, which is made if it is new. */
json_t *openapi_reference(json_t *schemas, const struct lysc_node *node);

/** A node's name, with that of its module where that is not the parent's. To be freed. */
char *openapi_name(const struct lysc_node *node);

#endif
