#include "agent/restconf/answer.h"

#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/yang_string.h"

void answer_header(struct answer *answer, const char *name, const char *value)
{
    text_add(&answer->headers, name, strlen(name) + 1);
    text_add(&answer->headers, value, strlen(value) + 1);
}

static int add_piece(const char *piece, size_t length, void *body)
{
    text_add(body, piece, length);
    return 0;
}

void answer_add_json(struct answer *answer, json_t *json)
{
    if (!json || json_dump_callback(json, add_piece, &answer->body, JSON_COMPACT | JSON_ENCODE_ANY))
        answer->body.failed = true;
    json_decref(json);
}

char *answer_print(struct request *request, const struct lyd_node *node, uint32_t options)
{
    char *text = NULL;
    if (lyd_print_mem(&text, node, request->format == FORMAT_JSON ? LYD_JSON : LYD_XML,
                      options | LYD_PRINT_SHRINK)) {
        free(text);
        text = NULL;
    } else if (!text) {
        text = xstrdup("");
    }
    request->answer.body.failed |= !text;
    return text;
}

/* Errors. */

enum outcome answer_refuse(struct request *request, unsigned status, enum error_tag tag,
                           const char *format, ...)
{
    va_list values;
    va_start(values, format);
    AUTO_FREE char *message = xvformat(format, values);
    va_end(values);
    request->answer.status = status;
    rpc_refuse(&request->rpc, tag, NULL, "%s", message);
    return REFUSED;
}

/*
 * Return the HTTP status for an error (RFC 8040, 7). A 4xx status promises that nothing was
 * changed. That is true for the outcome REFUSED, but not always for FAILED.
 */
static unsigned status_of(const struct error *err)
{
    const bool refused = err->outcome == REFUSED;
    switch (err->tag) {
    case TAG_OPERATION_FAILED:
        return refused ? 412 : 500;
    case TAG_ROLLBACK_FAILED:
        return 500;
    case TAG_RESOURCE_DENIED:
        return refused ? 409 : 503;
    case TAG_OPERATION_NOT_SUPPORTED:
        return 501;
    case TAG_ACCESS_DENIED:
        return 403;
    case TAG_TOO_BIG:
        return 413;
    case TAG_IN_USE:
    case TAG_LOCK_DENIED:
    case TAG_DATA_EXISTS:
    case TAG_DATA_MISSING:
        return 409;
    default:
        return 400;
    }
}

/*
 * Create a JSON string from text that may hold invalid bytes from a client. Return NULL if the text
 * is empty or if out of memory.
 */
static json_t *new_string(const char *text, size_t length)
{
    AUTO_FREE char *mended = text && length ? strndup(text, length) : NULL;
    if (mended)
        yang_string_mend(mended);
    return mended ? json_string(mended) : NULL;
}

/* Build the error-info that RFC 7950, 15.1 and 15.6 require, or return NULL if there is none. */
static json_t *new_error_info(const struct error *err)
{
    json_t *paths = err->non_unique ? json_array() : NULL;
    for (const char *at = err->non_unique; at && *at; at += strcspn(at, ERROR_PATH_END) + 1)
        json_array_append_new(paths, new_string(at, strcspn(at, ERROR_PATH_END)));
    return paths || err->missing_choice ? json_pack("{so*ss*}", "yang:non-unique", paths,
                                                    "yang:missing-choice", err->missing_choice)
                                        : NULL;
}

/* Append the content of the container "errors". */
static void add_error(struct request *request)
{
    const struct rpc *rpc = &request->rpc;
    const struct error *err = &rpc->error;
    if (!request->answer.status)
        request->answer.status = status_of(err);
    if (request->format == FORMAT_XML) {
        rpc_error_write(request->models->agent, err, rpc->protocol, RPC_ERROR_RESTCONF,
                        &request->answer.body);
        return;
    }
    AUTO_FREE char *path = rpc_error_path(err);
    answer_add_json(&request->answer,
                    json_pack("{s[{ssssss*so*soso*}]}", "error", "error-type",
                              rpc_error_type(err, rpc->protocol), "error-tag",
                              error_tag_name(err->tag), "error-app-tag", err->app_tag, "error-path",
                              new_string(path, path ? strlen(path) : 0), "error-message",
                              new_string(error_message(err), strlen(error_message(err))),
                              "error-info", new_error_info(err)));
}

/* Append either `json` or `xml` to the body, whichever matches the reply's format. */
static void add_either(struct request *request, const char *json, const char *xml)
{
    text_add_string(&request->answer.body, request->format == FORMAT_JSON ? json : xml);
}

void answer_error(struct request *request)
{
    if (request->answer.body.length && request->answer.status >= 400)
        return;
    text_free(&request->answer.body);
    request->answer.type = NULL;
    if (request->answer.status < 400)
        request->answer.status = 0;
    add_either(request, "{\"ietf-restconf:errors\":", "<errors xmlns=\"" RESTCONF_NAMESPACE "\">");
    add_error(request);
    add_either(request, "}", "</errors>");
}

static void add_identifier(struct request *request, const char *name, const char *value)
{
    struct answer *answer = &request->answer;
    if (request->format == FORMAT_JSON) {
        text_printf(&answer->body, "\"%s\":", name);
        answer_add_json(answer, *value ? new_string(value, strlen(value)) : json_string(""));
        text_printf(&answer->body, ",");
    } else {
        text_printf(&answer->body, "<%s>", name);
        rpc_add_escaped(&answer->body, value, strlen(value));
        text_printf(&answer->body, "</%s>", name);
    }
}

void answer_patch_status(struct request *request, const struct patch *patch)
{
    add_either(request, "{\"" PATCH_MODULE ":yang-patch-status\":{",
               "<yang-patch-status xmlns=\"" PATCH_NAMESPACE "\">");
    add_identifier(request, "patch-id", patch->id);
    if (patch->refused) {
        add_either(request, "\"edit-status\":{\"edit\":[{", "<edit-status><edit>");
        add_identifier(request, "edit-id", patch->refused);
    }
    if (request->rpc.error.outcome == DONE) {
        request->answer.status = 200;
        add_either(request, "\"ok\":[null]", "<ok/>");
    } else {
        add_either(request, "\"errors\":", "<errors>");
        add_error(request);
        add_either(request, "", "</errors>");
    }
    if (patch->refused)
        add_either(request, "}]}", "</edit></edit-status>");
    add_either(request, "}}", "</yang-patch-status>");
}
