/*
 * The body of a request as a tree of elements without a schema, alike for JSON and XML.
 *
 * So envelopes (input, data, yang-patch) and data are each read in one way. A plain value of one
 * thread.
 */
#ifndef NORIA_RESTCONF_BODY_H
#define NORIA_RESTCONF_BODY_H

#include "agent/restconf/syntax/media.h"
#include "agent/restconf/syntax/node.h"
#include "base/text.h"

/** How a value is written in JSON (RFC 7951). Bits, for sets of them. */
enum json_kind {
    JSON_KIND_OBJECT = 1,
    JSON_KIND_STRING = 2,
    JSON_KIND_NUMBER = 4,
    JSON_KIND_BOOLEAN = 8,
    JSON_KIND_EMPTY = 16, /**< [null] */
    JSON_KIND_NONE = 32,  /**< [], which has no instance. */
};

/** An element of XML, or a member of JSON; of an array, each item. Strings are the body's. */
struct element {
    const char *name;
    const char *space; /**< The namespace in XML; the module in JSON, or NULL: none is given. */
    const char *text;  /**< "" if it has none. */
    const struct lyd_node_opaq *xml; /**< It knows the prefixes in the text. NULL in JSON. */
    enum json_kind kind;             /**< In JSON. */
    bool in_array;
    bool outermost;
    struct element *child, *next;
    char room[]; /**< For strings. */
};

/** A body. Zero-initialise it, and end it with body_clear(). */
struct body {
    struct element *top; /**< Exactly one. */
    struct json_t *json;
    struct lyd_node *xml;
};

/**
 * Read a body.
 * @param bare A context without the agent's modules, which outlives the body.
 * @param text Is changed.
 * @return REFUSED: malformed-message, too-big, unknown-attribute or invalid-value.
 */
enum outcome body_read(const struct ly_ctx *bare, enum format format, struct text *text,
                       struct body *body, struct error *err);

/** Free what a body owns, and empty it. */
void body_clear(struct body *body);

/** The name of a node, with that of its module and the module's namespace. */
struct element_name {
    const char *name, *module, *namespace;
};

/** Whether an element has a name. Only the outermost one of JSON has to name the module. */
bool element_is(const struct element *element, const struct element_name *name);

/** Refuse an element unless it has a name. */
enum outcome element_expect(const struct element *element, const struct element_name *name,
                            struct error *err);

/** Refuse an element that has a value where children belong. */
enum outcome element_expect_inner(const struct element *element, struct error *err);

#endif
