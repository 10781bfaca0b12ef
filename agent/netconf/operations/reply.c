/*
 * Replies: an outcome as <ok/>, <data> or, by rpc_error.c, <rpc-error>.
 */
#include <string.h>

#include "agent/netconf/operations/rpc.h"
#include "base/log.h"

/*
 * Print a reply with the prefix and the attributes of its request (RFC 6241, 4.2).
 * @param content Its nodes, which are siblings; taken.
 */
static void print(const struct ly_ctx *ctx, const struct lyd_node *envelope,
                  struct lyd_node *content, struct text *reply)
{
    const struct lyd_node_opaq *rpc = (const struct lyd_node_opaq *)envelope;
    struct lyd_node *top = NULL, *node, *next;
    AUTO_FREE char *xml = NULL;
    if (lyd_new_opaq2(NULL, ctx, "rpc-reply", NULL, rpc ? rpc->name.prefix : NULL,
                      rpc ? rpc->name.module_ns : NETCONF_BASE, &top)) {
        lyd_free_all(content);
        reply->failed = true;
        return;
    }
    LY_LIST_FOR_SAFE(content, next, node)
    {
        lyd_insert_child(top, node);
    }
    ((struct lyd_node_opaq *)top)->attr = rpc ? rpc->attr : NULL; /* lent */
    if (lyd_print_mem(&xml, top, LYD_XML, LYD_PRINT_SHRINK | LYD_PRINT_WD_EXPLICIT) || !xml)
        reply->failed = true;
    else
        text_add_string(reply, xml);
    ((struct lyd_node_opaq *)top)->attr = NULL;
    lyd_free_tree(top);
}

static void write_ok(const struct ly_ctx *ctx, const struct lyd_node *envelope, struct text *reply)
{
    const struct lyd_node_opaq *rpc = (const struct lyd_node_opaq *)envelope;
    struct lyd_node *ok = NULL;
    if (lyd_new_opaq2(NULL, ctx, "ok", NULL, rpc->name.prefix, rpc->name.module_ns, &ok))
        reply->failed = true;
    else
        print(ctx, envelope, ok, reply);
}

/*
 * Print an empty reply, and put a text into it: libyang would read the XML that a node is given,
 * which takes its time and loses what is empty.
 * @param content Is left empty.
 */
static void print_around(const struct ly_ctx *ctx, const struct lyd_node *envelope,
                         struct text *content, struct text *reply)
{
    CLEANUP(text_free) struct text empty = {.may_fail = true};
    print(ctx, envelope, NULL, &empty);
    if (empty.failed || empty.length < 3) {
        reply->failed = true;
    } else {
        text_add(reply, empty.data, empty.length - 2); /* without "/>" */
        text_add_string(reply, ">");
        text_join(reply, content);
        text_printf(reply, "</%.*s>", (int)strcspn(empty.data + 1, " />"), empty.data + 1);
    }
    text_free(content);
}

void reply_write_error(const struct ly_ctx *ctx, const struct lyd_node *envelope,
                       const struct error *err, bool protocol, struct text *reply)
{
    struct text content = {.may_fail = true};
    rpc_error_write(ctx, err, protocol, RPC_ERROR_NETCONF, &content);
    print_around(ctx, envelope, &content, reply);
}

/* Takes rpc->data. The element declares its namespace unless it inherits it from the reply. */
static void write_data(struct rpc *rpc, const struct lyd_node *envelope, struct text *reply)
{
    const struct ly_opaq_name *outer = &((const struct lyd_node_opaq *)envelope)->name;
    const char *space = rpc->request->schema->module->ns;
    const size_t length = strlen(rpc->data);
    struct text element = {.may_fail = true};
    struct text data = {.data = rpc->data, .length = length, .capacity = length + 1};
    rpc->data = NULL;
    if (outer->prefix || strcmp(outer->module_ns, space) != 0)
        text_printf(&element, "<data xmlns=\"%s\">", space);
    else
        text_add_string(&element, "<data>");
    text_join(&element, &data);
    text_add_string(&element, "</data>");
    print_around(rpc->agent->schema->ctx, envelope, &element, reply);
}

/* An opaque node keeps a text as it is; libyang 3 would parse an anyxml that begins with '<'. */
static void write_text(const struct rpc *rpc, const struct lyd_node *envelope, struct text *reply)
{
    const struct ly_ctx *ctx = rpc->agent->schema->ctx;
    struct lyd_node *node = NULL;
    if (lyd_new_opaq2(NULL, ctx, "data", rpc->data, NULL, rpc->request->schema->module->ns, &node))
        reply->failed = true;
    else
        print(ctx, envelope, node, reply);
}

void reply_write(struct rpc *rpc, enum outcome outcome, const struct lyd_node *envelope,
                 struct text *reply)
{
    const struct ly_ctx *ctx = rpc->agent->schema->ctx;
    if (outcome != DONE) {
        reply_write_error(ctx, envelope, &rpc->error, rpc->protocol, reply);
    } else if (rpc->output) {
        print(ctx, envelope, lyd_child(rpc->output), reply);
    } else if (rpc->data && rpc->data_is_text) {
        write_text(rpc, envelope, reply);
    } else if (rpc->data) {
        write_data(rpc, envelope, reply);
    } else {
        write_ok(ctx, envelope, reply);
    }
    if (reply->failed)
        log_error(AREA_NETCONF, "session %u: a reply cannot be written", rpc->session->id);
}
