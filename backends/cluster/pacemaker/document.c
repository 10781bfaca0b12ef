/*
 * Parses XML without a schema, as libyang's opaque nodes.
 */
#include "backends/cluster/pacemaker/document.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"

/*
 * libyang accepts only elements in a namespace, and pacemaker's XML has none. So the text is
 * wrapped in an element that declares one.
 */
#define OPENING "<document xmlns=\"urn:noria:document\">"
#define CLOSING "</document>"

struct lyd_node *document_parse(const struct ly_ctx *context, const char *text)
{
    struct lyd_node *tree = NULL;
    const char *declared = strncmp(text, "<?xml", 5) ? NULL : strstr(text, "?>");
    char *whole;
    if (asprintf(&whole, OPENING "%s" CLOSING, declared ? declared + 2 : text) < 0)
        return NULL;
    LY_ERR failed =
        lyd_parse_data_mem(context, whole, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, &tree);
    free(whole);
    if (!failed && tree && lyd_child(tree))
        return lyd_child(tree);
    lyd_free_all(tree);
    return NULL;
}

const char *document_name(const struct lyd_node *element)
{
    return element->schema ? "" : ((const struct lyd_node_opaq *)element)->name.name;
}

const char *document_attribute(const struct lyd_node *element, const char *name)
{
    if (!element || element->schema)
        return NULL;
    const struct lyd_attr *attribute = ((const struct lyd_node_opaq *)element)->attr;
    while (attribute && strcmp(attribute->name.name, name) != 0)
        attribute = attribute->next;
    return attribute ? attribute->value : NULL;
}

bool document_says(const struct lyd_node *element, const char *name)
{
    return same_string(document_attribute(element, name), "true");
}

uint32_t document_number(const struct lyd_node *element, const char *name)
{
    const char *value = document_attribute(element, name);
    if (!value)
        return 0;
    return strcmp(value, "INFINITY") ? (uint32_t)strtoul(value, NULL, 10) : 1000000;
}

const struct lyd_node *document_child(const struct lyd_node *element, const char *name)
{
    DOCUMENT_EACH(child, element)
        if (!strcmp(document_name(child), name))
            return child;
    return NULL;
}
