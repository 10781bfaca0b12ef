/*
 * Answers: headers, data and errors, in JSON or XML. On the request's thread.
 */
#ifndef NORIA_RESTCONF_ANSWER_H
#define NORIA_RESTCONF_ANSWER_H

#include "agent/restconf/request.h"
#include "agent/restconf/syntax/patch.h"

/** Add a header. */
void answer_header(struct answer *answer, const char *name, const char *value);

/** Add to the body, as printf() does. */
void answer_add(struct answer *answer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Add JSON to the body. @param json Taken; NULL: there was no memory. */
void answer_add_json(struct answer *answer, struct json_t *json);

/** Print data. @param options LYD_PRINT_*. @return To be freed; NULL: the answer has failed. */
char *answer_print(struct request *request, const struct lyd_node *node, uint32_t options);

/** refuse() a request with a status that its error-tag does not tell. @return REFUSED. */
enum outcome answer_refuse(struct request *request, unsigned status, enum error_tag tag,
                           const char *format, ...) __attribute__((format(printf, 4, 5)));

/** Answer with request->rpc.error (RFC 8040, 7), unless there is a body that tells of it. */
void answer_error(struct request *request);

/** Answer with the yang-patch-status of a patch (RFC 8072, 2.3), by request->rpc.error. */
void answer_patch_status(struct request *request, const struct patch *patch);

#endif
