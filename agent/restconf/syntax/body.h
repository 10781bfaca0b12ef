/*
 * Parses a request body into a tree of schema-less elements, which has the same form for JSON and
 * XML.
 *
 * So the code that interprets the tree, whether it holds data, an rpc's input or a YANG Patch, is
 * written only once for both formats. A parsed body has no lock, and belongs to one thread.
 */
#ifndef NORIA_RESTCONF_BODY_H
#define NORIA_RESTCONF_BODY_H

#include "agent/restconf/syntax/media.h"
#include "agent/restconf/syntax/node.h"
#include "base/text.h"

/** The JSON type of a value (RFC 7951). The values are bits, so that they can form sets. */
enum json_kind {
    JSON_KIND_OBJECT = 1,
    JSON_KIND_STRING = 2,
    JSON_KIND_NUMBER = 4,
    JSON_KIND_BOOLEAN = 8,
    JSON_KIND_EMPTY = 16, /**< [null], the value of a leaf of type empty. */
    JSON_KIND_NONE = 32,  /**< [], a list without entries. */
};

/**
 * An XML element or a JSON member. A JSON array gives one element for each item. The body owns the
 * strings.
 */
struct element {
    const char *name;
    /** In XML, the namespace. In JSON, the module name, or NULL if the member gives none. */
    const char *space;
    const char *text; /**< The value, or "" if there is none. */
    /** The XML node, which resolves the prefixes in `text`. NULL in JSON. */
    const struct lyd_node_opaq *xml;
    enum json_kind kind; /**< Only set in JSON. */
    bool in_array;
    bool outermost;
    struct element *child, *next;
    char room[]; /**< Storage for the element's strings. */
};

/** A parsed request body. Zero-initialise it, and free its contents with body_clear(). */
struct body {
    struct element *top; /**< The top-level element. A body has exactly one. */
    struct json_t *json;
    struct lyd_node *xml;
};

/**
 * Parse a request body.
 * @param bare A libyang context without the agent's modules. It must outlive the body.
 * @param text The raw body, which the function modifies.
 * @return REFUSED for a bad body, with the tag malformed-message, too-big, unknown-attribute or
 *     invalid-value.
 */
enum outcome body_read(const struct ly_ctx *bare, enum format format, struct text *text,
                       struct body *body, struct error *err);

/** Free what a body owns, and empty it. */
void body_clear(struct body *body);

/** The qualified name of a node: its own name, its module's name and its module's namespace. */
struct element_name {
    const char *name, *module, *namespace;
};

/**
 * Return whether an element has the given name. In JSON, only the outermost element must include
 * the module name.
 */
bool element_is(const struct element *element, const struct element_name *name);

/** Reject an element unless it has the given name. */
enum outcome element_expect(const struct element *element, const struct element_name *name,
                            struct error *err);

/** Reject an element that has a value where child elements are expected. */
enum outcome element_expect_inner(const struct element *element, struct error *err);

#endif
