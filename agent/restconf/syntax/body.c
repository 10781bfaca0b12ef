#include "agent/restconf/syntax/body.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/rpc/selection/elements.h"
#include "base/xml_look.h"
#include "base/xml_scan.h"

#define NUMBER_SIZE 32

static enum outcome refuse_depth(struct error *err)
{
    return refuse(err, TAG_TOO_BIG, NULL, "The body is nested deeper than %d.", XML_DEPTH_MAX);
}

/*
 * Append a new element, which is all zero, to a list of siblings. Return the element.
 * @param[in,out] end Points to the list's last `next` pointer.
 */
static struct element *add_element(struct element ***end, struct element *element)
{
    element->text = "";
    **end = element;
    *end = &element->next;
    return element;
}

/* JSON. */

static enum outcome add_members(json_t *object, struct element **first, struct error *err);

static enum outcome take_value(struct element *element, json_t *value, char *number,
                               struct error *err)
{
    if (json_is_object(value)) {
        element->kind = JSON_KIND_OBJECT;
        return add_members(value, &element->child, err);
    }
    if (json_is_string(value)) {
        element->kind = JSON_KIND_STRING;
        element->text = json_string_value(value);
    } else if (json_is_boolean(value)) {
        element->kind = JSON_KIND_BOOLEAN;
        element->text = json_is_true(value) ? "true" : "false";
    } else if (json_is_number(value)) {
        element->kind = JSON_KIND_NUMBER;
        element->text = number;
        snprintf(number, NUMBER_SIZE, "%.17g", json_number_value(value));
    } else if (json_is_array(value) && !json_array_size(value)) {
        element->kind = JSON_KIND_NONE;
    } else if (json_array_size(value) == 1 && json_is_null(json_array_get(value, 0))) {
        element->kind = JSON_KIND_EMPTY;
    } else {
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "\"%s\" cannot be null, nor an array of arrays. A leaf without a value is "
                      "[null].",
                      element->name);
    }
    return DONE;
}

static enum outcome add_member(const char *key, json_t *value, bool in_array, struct element ***end,
                               struct error *err)
{
    const size_t size = strlen(key) + 1;
    /* A client chooses the length of the name. */
    struct element *element = calloc(1, sizeof(*element) + size + NUMBER_SIZE);
    if (!element)
        return fail_memory(err);
    add_element(end, element);
    char *colon = strchr(memcpy(element->room, key, size), ':');
    element->name = colon ? colon + 1 : element->room;
    element->space = colon ? element->room : NULL;
    element->in_array = in_array;
    if (colon)
        *colon = '\0';
    return take_value(element, value, element->room + size, err);
}

static enum outcome add_members(json_t *object, struct element **first, struct error *err)
{
    enum outcome outcome = DONE;
    for (void *at = json_object_iter(object); at && outcome == DONE;
         at = json_object_iter_next(object, at)) {
        const char *key = json_object_iter_key(at);
        json_t *value = json_object_iter_value(at);
        const size_t items = json_is_null(json_array_get(value, 0)) ? 0 : json_array_size(value);
        if (*key == '@')
            return refuse(err, TAG_UNKNOWN_ATTRIBUTE, NULL,
                          "RESTCONF takes no metadata: leave \"%s\" out.", key);
        if (strlen(key) > UINT8_MAX)
            return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "No node has so long a name: \"%s\".",
                          key);
        if (!items)
            outcome = add_member(key, value, false, &first, err);
        for (size_t i = 0; i < items && outcome == DONE; i++)
            outcome = add_member(key, json_array_get(value, i), true, &first, err);
    }
    return outcome;
}

static bool is_too_deep(const char *json)
{
    int depth = 0;
    bool quoted = false;
    for (; *json && depth <= XML_DEPTH_MAX; json++) {
        if (quoted && *json == '\\' && json[1])
            json++;
        else if (*json == '"')
            quoted = !quoted;
        else if (!quoted)
            depth += (*json == '{' || *json == '[') - (*json == '}' || *json == ']');
    }
    return depth > XML_DEPTH_MAX;
}

static enum outcome read_json(const struct text *text, struct body *body, struct error *err)
{
    json_error_t fault;
    if (is_too_deep(text->data))
        return refuse_depth(err);
    body->json = json_loadb(text->data, text->length, JSON_REJECT_DUPLICATES, &fault);
    if (body->json)
        return add_members(body->json, &body->top, err);
    char *quotation = strstr(fault.text, " near "); /* The quoted input may contain a secret. */
    if (quotation)
        *quotation = '\0';
    return refuse(err, TAG_MALFORMED_MESSAGE, NULL,
                  "The body is no JSON: %s, in line %d column %d.", fault.text, fault.line,
                  fault.column);
}

/* XML. */

static enum outcome add_siblings(const struct lyd_node *node, struct element **first,
                                 struct error *err)
{
    enum outcome outcome = DONE;
    for (; node && outcome == DONE; node = node->next) {
        const struct lyd_node_opaq *xml = (const struct lyd_node_opaq *)node;
        if (node->schema)
            return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "<%s> cannot be written.",
                          LYD_NAME(node));
        if (xml->attr)
            return refuse(err, TAG_UNKNOWN_ATTRIBUTE, NULL,
                          "RESTCONF takes no attributes: leave \"%s\" out, or send a YANG Patch.",
                          xml->attr->name.name);
        struct element *element = add_element(&first, xcalloc(1, sizeof(*element)));
        element->name = xml->name.name;
        element->space = xml->name.module_ns ? xml->name.module_ns : "";
        element->text = xml->value ? xml->value : "";
        element->xml = xml;
        outcome = add_siblings(xml->child, &element->child, err);
    }
    return outcome;
}

static enum outcome read_xml(const struct ly_ctx *bare, struct text *text, struct body *body,
                             struct error *err)
{
    const struct xml_look look = xml_look(text->data, text->length);
    if (look.too_deep)
        return refuse_depth(err);
    if (look.wild)
        return refuse(err, TAG_TOO_BIG, NULL, "A start tag of the body is longer than %d bytes.",
                      XML_TAG_MAX);
    if (look.outermost > 1)
        return DONE;
    if (look.has_remarks)
        text->length = xml_strip(text->data, text->length);
    if (!elements_read(bare, text->data, &body->xml))
        return refuse(err, TAG_MALFORMED_MESSAGE, NULL, "The body is not well-formed XML: %s",
                      ly_errmsg(bare) ? ly_errmsg(bare) : "it cannot be read.");
    return add_siblings(body->xml, &body->top, err);
}

enum outcome body_read(const struct ly_ctx *bare, enum format format, struct text *text,
                       struct body *body, struct error *err)
{
    xml_drop_mark(text);
    if (!text->length)
        return refuse(err, TAG_INVALID_VALUE, NULL, "The request needs a body.");
    if (memchr(text->data, '\0', text->length))
        return refuse(err, TAG_MALFORMED_MESSAGE, NULL, "The body has a NUL byte.");
    const enum outcome outcome =
        format == FORMAT_JSON ? read_json(text, body, err) : read_xml(bare, text, body, err);
    if (outcome != DONE)
        return outcome;
    if (!body->top || body->top->next || body->top->kind == JSON_KIND_NONE)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The body must hold exactly one resource: send several by PATCH to their "
                      "parent.");
    body->top->outermost = true;
    return DONE;
}

static void free_elements(struct element *element)
{
    while (element) {
        struct element *next = element->next;
        free_elements(element->child);
        free(element);
        element = next;
    }
}

void body_clear(struct body *body)
{
    free_elements(body->top);
    json_decref(body->json);
    lyd_free_all(body->xml);
    *body = (struct body){0};
}

/* Elements. */

bool element_is(const struct element *element, const struct element_name *name)
{
    return !strcmp(element->name, name->name) &&
           (element->space ? !strcmp(element->space, element->xml ? name->namespace : name->module)
                           : !element->outermost);
}

enum outcome element_expect(const struct element *element, const struct element_name *name,
                            struct error *err)
{
    if (element_is(element, name))
        return DONE;
    if (!strcmp(element->name, "yang-patch") && strcmp(name->name, "yang-patch") != 0)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "Send a YANG Patch by PATCH, with Content-Type: application/yang-patch+%s.",
                      element->xml ? "xml" : "json");
    if (element->xml)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "This resource is written as <%s xmlns=\"%s\">, not as the <%s> of the body.",
                      name->name, name->namespace, element->name);
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "This resource is written as \"%s:%s\", not as \"%s%s%s\".", name->module,
                  name->name, element->space ? element->space : "", element->space ? ":" : "",
                  element->name);
}

enum outcome element_expect_inner(const struct element *element, struct error *err)
{
    if (element->xml ? !element->text[strspn(element->text, " \t\r\n")]
                     : element->kind == JSON_KIND_OBJECT)
        return DONE;
    return refuse(err, TAG_BAD_ELEMENT, NULL, "%s holds other nodes, and no value%s.",
                  element->name, element->xml ? "" : ": write an object");
}
