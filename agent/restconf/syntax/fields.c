#include "agent/restconf/syntax/fields.h"

#include <stdlib.h>
#include <string.h>

#include "agent/rpc/selection/filter.h"

/*
 * The state of the recursive parser. Each nesting level of the text must match a level of the
 * schema, so the YANG modules limit the recursion depth.
 */
struct parser {
    const struct models *models;
    const char *at;
    struct error *err;
};

const struct fields *fields_find(const struct fields *parent, const struct lysc_node *child)
{
    const struct fields *found = parent->child;
    while (found && found->schema != child)
        found = found->next;
    return found;
}

static bool take(struct parser *parser, char sign)
{
    const bool there = *parser->at == sign;
    parser->at += there;
    return there;
}

static enum outcome refuse_syntax(struct parser *parser)
{
    return refuse(parser->err, TAG_INVALID_VALUE, NULL,
                  "The parameter fields is malformed: write it like a;b/c;d(e;f).");
}

/*
 * Parse the next identifier, and return the child of `parent` that it names. Return NULL and set
 * the error on failure.
 */
static struct fields *read_identifier(struct parser *parser, struct fields *parent)
{
    const size_t length = strcspn(parser->at, "/;()");
    if (!length) {
        refuse_syntax(parser);
        return NULL;
    }
    AUTO_FREE char *identifier = xstrndup(parser->at, length);
    const struct lysc_node *schema =
        node_find_qualified(parser->models, parent->schema, identifier, parser->err);
    struct fields *child = schema ? (struct fields *)fields_find(parent, schema) : NULL;
    parser->at += length;
    if (schema && !child) {
        child = xmalloc(sizeof(*child));
        *child = (struct fields){.schema = schema, .next = parent->child};
        parent->child = child;
    }
    return child;
}

static enum outcome read_list(struct parser *parser, struct fields *parent)
{
    do {
        struct fields *node = read_identifier(parser, parent);
        while (node && take(parser, '/'))
            node = read_identifier(parser, node);
        if (!node)
            return parser->err->outcome;
        if (!take(parser, '('))
            node->whole = true;
        else if (read_list(parser, node) != DONE)
            return parser->err->outcome;
        else if (!take(parser, ')'))
            return refuse_syntax(parser);
    } while (take(parser, ';'));
    return DONE;
}

enum outcome fields_read(const struct models *models, const char *text, struct fields *top,
                         struct error *err)
{
    struct parser parser = {models, text, err};
    const enum outcome outcome = read_list(&parser, top);
    if (err->tag == TAG_UNKNOWN_ELEMENT)
        err->tag = TAG_INVALID_VALUE;
    return outcome == DONE && *parser.at ? refuse_syntax(&parser) : outcome;
}

void fields_apply(const struct fields *fields, struct lyd_node *node)
{
    struct lyd_node *child, *next;
    if (fields->whole) {
        filter_name(node);
        return;
    }
    LY_LIST_FOR_SAFE(lyd_child(node), next, child)
    {
        const struct fields *wanted = fields_find(fields, child->schema);
        if (wanted)
            fields_apply(wanted, child);
        else if (!lysc_is_key(child->schema))
            lyd_free_tree(child);
    }
}

void fields_clear(struct fields *top)
{
    while (top->child) {
        struct fields *child = top->child;
        top->child = child->next;
        fields_clear(child);
        free(child);
    }
}
