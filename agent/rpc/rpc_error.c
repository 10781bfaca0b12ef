/*
 * Writes errors as XML (RFC 6241, 4.3 and appendix B; RFC 7950, 15; RFC 8040, 7.1).
 */
#include <string.h>

#include "agent/rpc/rpc.h"
#include "agent/schema/secret_keys.h"
#include "base/yang_string.h"

#define YANG "urn:ietf:params:xml:ns:yang:1"

/* The maximum number of bytes that an error reports of a name from the client, and of a path. */
#define NAME_MOST 255
#define PATH_MOST 4096

/* Escaping text. */

void rpc_add_escaped(struct text *xml, const char *string, size_t limit)
{
    AUTO_FREE char *mended = xstrndup(string, limit);
    yang_string_mend(mended);
    for (const char *at = mended; *at; at++) {
        size_t plain = strcspn(at, "&<>");
        text_add(xml, at, plain);
        at += plain;
        if (!*at)
            break;
        text_add_string(xml, *at == '&' ? "&amp;" : *at == '<' ? "&lt;" : "&gt;");
    }
}

static void add_element(struct text *text, const char *name, const char *value)
{
    text_printf(text, "<%s>", name);
    rpc_add_escaped(text, value, yang_string_length(value, NAME_MOST) ?: NAME_MOST);
    text_printf(text, "</%s>", name);
}

/* Paths. */

/*
 * Return how many bytes of a path to report. A path that is too long is cut back to the deepest
 * ancestor that fits PATH_MOST.
 */
static size_t reported_length(const char *path)
{
    size_t length = strlen(path), told = 0;
    char quote = 0;
    if (length <= PATH_MOST)
        return length;
    for (size_t at = 1; at <= PATH_MOST; at++) {
        if (quote)
            quote = path[at] == quote ? 0 : quote;
        else if (path[at] == '\'' || path[at] == '"')
            quote = path[at];
        else if (path[at] == '/')
            told = at;
    }
    return told;
}

/* Return whether the name at `at` already occurs as a prefix earlier in the path. */
static bool is_declared(const char *path, const char *at, size_t length)
{
    for (const char *c = path; c < at; c++)
        if ((c == path || strchr("/'\"[", c[-1])) && !strncmp(c, at, length) && c[length] == ':')
            return true;
    return false;
}

/*
 * Write an xmlns declaration for each module name that is a prefix in the path, including prefixes
 * of identities in keys.
 */
static void declare_prefixes(struct text *text, const struct ly_ctx *ctx, const char *path,
                             size_t size)
{
    for (const char *at = path; at < path + size; at++) {
        if (at > path && !strchr("/'\"[", at[-1]))
            continue;
        size_t length = strcspn(at, ":/'\"[]=");
        if (!length || at[length] != ':' || is_declared(path, at, length))
            continue;
        AUTO_FREE char *name = xstrndup(at, length);
        const struct lys_module *module = ly_ctx_get_module_latest(ctx, name);
        if (module)
            text_printf(text, " xmlns:%s=\"%s\"", name, module->ns);
    }
}

/*
 * Write an element whose value is a path. If `namespace` is NULL, the element stays in the default
 * namespace.
 */
static void add_path(struct text *text, const struct ly_ctx *ctx, const char *name,
                     const char *namespace, const char *path)
{
    size_t length = reported_length(path);
    if (!length)
        return;
    text_printf(text, "<%s", name);
    if (namespace)
        text_printf(text, " xmlns=\"%s\"", namespace);
    declare_prefixes(text, ctx, path, length);
    text_add_string(text, ">");
    rpc_add_escaped(text, path, length);
    text_printf(text, "</%s>", name);
}

/*
 * Convert a path to an instance-identifier, in which every name has a prefix (RFC 7950, 9.13.2).
 * libyang omits a prefix that equals the parent's.
 * @return The new path, which the caller frees.
 */
static char *with_all_prefixes(const char *path)
{
    struct text text = {0};
    const char *module = path;
    size_t length = 0;
    char quote = 0;
    for (const char *at = path; *at; at++) {
        text_add(&text, at, 1);
        if (quote || *at == '\'' || *at == '"') {
            quote = !quote ? *at : *at == quote ? 0 : quote;
            continue;
        }
        size_t name = strcspn(at + 1, ":/[]='\"");
        if ((*at != '/' && *at != '[') || !name)
            continue;
        if (at[1 + name] == ':' && *at == '/') {
            module = at + 1;
            length = name + 1;
        } else if (at[1 + name] != ':') {
            text_add(&text, module, length);
        }
    }
    return text_take(&text);
}

/* The element error-info. */

/*
 * Return the value of <bad-element>, which some error tags require. If the error names no element,
 * use the last node of its path.
 */
static const char *bad_element(const struct error *err, char *room, size_t size)
{
    if (err->element)
        return err->element;
    const char *start = err->path ? err->path : "";
    for (const char *c = start, *quote = NULL; *c; c++) {
        if (quote)
            quote = *c == *quote ? NULL : quote;
        else if (*c == '\'' || *c == '"')
            quote = c;
        else if (*c == '/' || *c == ':')
            start = c + 1;
    }
    size_t length = strcspn(start, "[");
    length = length < size ? length : size - 1;
    memcpy(room, start, length);
    room[length] = '\0';
    return room;
}

/* Add the error-info elements that RFC 6241, appendix A requires for the error's tag. */
static void add_what_is_bad(struct text *info, const struct error *err)
{
    char room[128];
    const char *detail = err->detail ? err->detail : "";
    bool attribute = err->tag == TAG_MISSING_ATTRIBUTE || err->tag == TAG_BAD_ATTRIBUTE ||
                     err->tag == TAG_UNKNOWN_ATTRIBUTE;
    bool namespace = err->tag == TAG_UNKNOWN_NAMESPACE;
    bool element = err->tag == TAG_MISSING_ELEMENT || err->tag == TAG_BAD_ELEMENT ||
                   err->tag == TAG_UNKNOWN_ELEMENT;
    if (err->tag == TAG_LOCK_DENIED)
        text_printf(info, "<session-id>%u</session-id>", err->session_id);
    if (attribute)
        add_element(info, "bad-attribute", detail);
    if (attribute || namespace || element)
        add_element(info, "bad-element", bad_element(err, room, sizeof(room)));
    if (namespace)
        add_element(info, "bad-namespace", detail);
}

/* Add <non-unique> and <missing-choice>, as RFC 7950, 15.1 and 15.6 require. */
static void add_broken_rule(struct text *info, const struct ly_ctx *ctx, const struct error *err)
{
    if (err->missing_choice) {
        text_add_string(info, "<missing-choice xmlns=\"" YANG "\">");
        rpc_add_escaped(info, err->missing_choice, NAME_MOST);
        text_add_string(info, "</missing-choice>");
    }
    for (const char *at = err->non_unique; at && *at;) {
        size_t length = strcspn(at, ERROR_PATH_END);
        AUTO_FREE char *path = xstrndup(at, length);
        AUTO_FREE char *whole = with_all_prefixes(path);
        add_path(info, ctx, "non-unique", YANG, whole);
        at += length + 1;
    }
}

/* The complete error. */

const char *rpc_error_type(const struct error *err, bool protocol)
{
    if (err->tag == TAG_MALFORMED_MESSAGE || err->tag == TAG_TOO_BIG ||
        (err->tag == TAG_MISSING_ATTRIBUTE && protocol)) /* The message-id is missing. */
        return "rpc";
    if (err->tag == TAG_LOCK_DENIED)
        return "protocol";
    if (err->tag == TAG_DATA_EXISTS || err->tag == TAG_DATA_MISSING)
        return "application";
    return protocol ? "protocol" : "application";
}

char *rpc_error_path(const struct error *err)
{
    char *path = xstrdup(err->path);
    secret_keys_remove(path);
    if (path)
        path[reported_length(path)] = '\0';
    return path;
}

/*
 * Write the error-path. RESTCONF requires an instance-identifier, while NETCONF allows any XPath.
 */
static void add_error_path(struct text *text, const struct ly_ctx *ctx, const struct error *err,
                           enum rpc_error_form form)
{
    AUTO_FREE char *path = rpc_error_path(err);
    AUTO_FREE char *whole = path && form == RPC_ERROR_RESTCONF ? with_all_prefixes(path) : NULL;
    if (path)
        add_path(text, ctx, "error-path", NULL, whole ? whole : path);
}

void rpc_error_write(const struct ly_ctx *ctx, const struct error *err, bool protocol,
                     enum rpc_error_form form, struct text *text)
{
    const bool netconf = form == RPC_ERROR_NETCONF;
    struct text info = {0};
    text_add_string(text, netconf ? "<rpc-error>" : "<error>");
    add_element(text, "error-type", rpc_error_type(err, protocol));
    add_element(text, "error-tag", error_tag_name(err->tag));
    if (netconf)
        add_element(text, "error-severity", "error");
    if (err->app_tag)
        add_element(text, "error-app-tag", err->app_tag);
    add_error_path(text, ctx, err, form);
    text_add_string(text, netconf ? "<error-message xml:lang=\"en\">" : "<error-message>");
    rpc_add_escaped(text, error_message(err), strlen(error_message(err)));
    text_add_string(text, "</error-message>");
    add_what_is_bad(&info, err);
    add_broken_rule(&info, ctx, err);
    if (info.length)
        text_printf(text, "<error-info>%s</error-info>", info.data);
    text_add_string(text, netconf ? "</rpc-error>" : "</error>");
    text_free(&info);
}
