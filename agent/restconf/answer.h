/*
 * Builds RESTCONF replies: headers, data and errors, in JSON or XML. Runs on the request's thread.
 */
#ifndef NORIA_RESTCONF_ANSWER_H
#define NORIA_RESTCONF_ANSWER_H

#include "agent/restconf/request.h"
#include "agent/restconf/syntax/patch.h"

/** Add a header to the HTTP reply. */
void answer_header(struct answer *answer, const char *name, const char *value);

/**
 * Append JSON to the reply's body, and take over the reference to `json`. If `json` is NULL, as
 * after a failed allocation, the reply is marked as failed.
 */
void answer_add_json(struct answer *answer, struct json_t *json);

/**
 * Print data in the request's format. Return a string to be freed. On failure, mark the reply as
 * failed and return NULL.
 * @param options LYD_PRINT_* flags.
 */
char *answer_print(struct request *request, const struct lyd_node *node, uint32_t options);

/**
 * Refuse a request with an explicit HTTP status, where the error-tag does not imply the right one.
 * Return REFUSED.
 */
enum outcome answer_refuse(struct request *request, unsigned status, enum error_tag tag,
                           const char *format, ...) __attribute__((format(printf, 4, 5)));

/** Reply with request->rpc.error (RFC 8040, 7), unless the body already describes the error. */
void answer_error(struct request *request);

/** Reply with a patch's yang-patch-status (RFC 8072, 2.3), according to request->rpc.error. */
void answer_patch_status(struct request *request, const struct patch *patch);

#endif
