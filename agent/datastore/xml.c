/*
 * The XML of an entry.
 */
#include "agent/datastore/xml.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/schema.h"

/* Most entries have a shorter text, and are gone through once. */
#define USUAL_SIZE 8192

/* What is written; what has no room is only counted. */
struct writer {
    char *text;
    size_t length, room;
};

static inline void put(struct writer *writer, const char *text, size_t length)
{
    if (writer->length + length <= writer->room)
        memcpy(writer->text + writer->length, text, length);
    writer->length += length;
}

static inline void put_string(struct writer *writer, const char *text)
{
    put(writer, text, strlen(text));
}

static void put_escaped(struct writer *writer, const char *text)
{
    for (;;) {
        size_t plain = strcspn(text, "&<>");
        put(writer, text, plain);
        text += plain;
        if (!*text)
            return;
        put_string(writer, *text == '&' ? "&amp;" : *text == '<' ? "&lt;" : "&gt;");
        text++;
    }
}

static void put_end(struct writer *writer, const char *name)
{
    put_string(writer, "</");
    put_string(writer, name);
    put_string(writer, ">");
}

/* The text of a leaf that is one whatever prefixes mean, or an identity's of the leaf's module. */
static const char *plain_value(const struct lyd_node *node, bool *prefixed)
{
    const struct lysc_type *type = ((const struct lysc_node_leaf *)node->schema)->type;
    const struct lyd_value *value = &((const struct lyd_node_term *)node)->value;
    if (type->basetype != LY_TYPE_IDENT)
        return schema_is_plain_type(type) ? lyd_get_value(node) : NULL;
    *prefixed = true;
    return value->ident->module == node->schema->module ? value->ident->name : NULL;
}

static void put_namespace(struct writer *writer, const struct lys_module *module, bool prefixed)
{
    put_string(writer, prefixed ? " xmlns:" : " xmlns");
    put_string(writer, prefixed ? module->prefix : "");
    put_string(writer, "=\"");
    put_string(writer, module->ns);
    put_string(writer, "\"");
}

/* Returns false if there is anything that is better left to libyang. */
static bool put_node(struct writer *writer, const struct lyd_node *node,
                     const struct lys_module *around)
{
    const struct lysc_node *schema = node->schema;
    const struct lyd_node *child;
    bool leaf = schema->nodetype & LYD_NODE_TERM, filled = false, prefixed = false;
    const char *value = leaf ? plain_value(node, &prefixed) : NULL;
    if (node->meta || (leaf ? !value : !(schema->nodetype & (LYS_CONTAINER | LYS_LIST))))
        return false;
    put_string(writer, "<");
    put_string(writer, schema->name);
    if (schema->module != around)
        put_namespace(writer, schema->module, false);
    if (prefixed)
        put_namespace(writer, schema->module, true);
    if (leaf && *value) {
        filled = true;
        put_string(writer, ">");
        if (prefixed) {
            put_string(writer, schema->module->prefix);
            put_string(writer, ":");
        }
        put_escaped(writer, value);
    }
    LY_LIST_FOR(leaf ? NULL : lyd_child(node), child)
    {
        /* libyang prints the defaults of state. */
        if (!child->schema ||
            ((child->flags & LYD_DEFAULT) && !(child->schema->flags & LYS_CONFIG_W)))
            return false;
        if (child->flags & LYD_DEFAULT)
            continue;
        if (!filled)
            put_string(writer, ">");
        filled = true;
        if (!put_node(writer, child, schema->module))
            return false;
    }
    if (filled)
        put_end(writer, schema->name);
    else
        put_string(writer, "/>");
    return true;
}

char *xml_of(const struct lyd_node *node)
{
    char usual[USUAL_SIZE];
    struct writer writer = {.text = usual, .room = sizeof(usual)};
    char *text = NULL;
    if (node->flags & LYD_DEFAULT || !put_node(&writer, node, NULL)) {
        if (lyd_print_mem(&text, node, LYD_XML, LYD_PRINT_SHRINK))
            return NULL;
        return text ? text : xstrdup("");
    }
    text = malloc(writer.length + 1);
    if (!text)
        return NULL;
    if (writer.length <= writer.room)
        memcpy(text, usual, writer.length);
    else
        put_node(&(struct writer){.text = text, .room = writer.length}, node, NULL);
    text[writer.length] = '\0';
    return text;
}
