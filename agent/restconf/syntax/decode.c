#include "agent/restconf/syntax/decode.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/schema/libyang_fields.h"

/* Values. */

unsigned decode_kinds(const struct lysc_type *type)
{
    const struct lysc_type_union *members = (const struct lysc_type_union *)type;
    unsigned kinds = 0;
    switch (type->basetype) {
    case LY_TYPE_INT8:
    case LY_TYPE_INT16:
    case LY_TYPE_INT32:
    case LY_TYPE_UINT8:
    case LY_TYPE_UINT16:
    case LY_TYPE_UINT32:
        return JSON_KIND_NUMBER;
    case LY_TYPE_BOOL:
        return JSON_KIND_BOOLEAN;
    case LY_TYPE_EMPTY:
        return JSON_KIND_EMPTY;
    case LY_TYPE_LEAFREF:
        return decode_kinds(((const struct lysc_type_leafref *)type)->realtype);
    case LY_TYPE_UNION:
        for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(members->types); i++)
            kinds |= decode_kinds(members->types[i]);
        return kinds;
    default:
        return JSON_KIND_STRING;
    }
}

static enum outcome refuse_kind(const struct lysc_node *leaf, unsigned kinds, struct error *err)
{
    return refuse(err, TAG_INVALID_VALUE, NULL, "In JSON, the value of %s is %s.", leaf->name,
                  kinds & JSON_KIND_NUMBER    ? "a number, without quotes"
                  : kinds & JSON_KIND_STRING  ? "a string, in quotes"
                  : kinds & JSON_KIND_BOOLEAN ? "true or false, without quotes"
                                              : "[null]");
}

/*
 * Return an XML element's value with module names in place of its XML prefixes, or NULL if the
 * value is invalid. The caller frees the result.
 */
static char *resolve_prefixes(const struct lysc_node *leaf, const struct element *element)
{
    const struct lysc_type *type = ((const struct lysc_node_leaf *)leaf)->type;
    const struct ly_ctx *ctx = leaf->module->ctx;
    struct ly_err_item *fault = NULL;
    struct lyd_value value;
    ly_bool made = 0;
    const LY_ERR result = libyang_plugin(type)->store(
        ctx, type, element->text, strlen(element->text) * LIBYANG_BYTE, 0, LY_VALUE_XML,
        element->xml->val_prefix_data, LYD_HINT_DATA, leaf, &value, NULL, &fault);
    ly_err_free(fault);
    if (result && result != LY_EINCOMPLETE)
        return NULL;
    const char *text =
        libyang_plugin(value.realtype)->print(ctx, &value, LY_VALUE_JSON, NULL, &made, NULL);
    char *resolved = !text || made ? (char *)text : strdup(text);
    libyang_plugin(value.realtype)->free(ctx, &value);
    return resolved;
}

/*
 * Get the value of a leaf from its element.
 * @param parent Is used only for error reports. May be NULL.
 * @param[out] value The value in the form that node_add() takes. The caller frees it.
 */
static enum outcome read_value(struct lyd_node *parent, const struct lysc_node *leaf,
                               const struct element *element, char **value, struct error *err)
{
    const struct lysc_type *type = ((const struct lysc_node_leaf *)leaf)->type;
    if (!element->xml && !(element->kind & decode_kinds(type)))
        return refuse_kind(leaf, decode_kinds(type), err);
    if (element->child)
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s holds a value, and no other nodes.",
                      leaf->name);
    if (!element->xml || !element->xml->val_prefix_data || schema_is_plain_type(type))
        return (*value = strdup(element->text)) ? DONE : fail_memory(err);
    *value = resolve_prefixes(leaf, element);
    return *value ? DONE : node_refuse_value(parent, leaf, element->text, err);
}

/*
 * Reject the element unless its value equals that of `term`. `term` is a list key or leaf-list
 * entry that was already created from the URL or the body.
 */
static enum outcome expect_same(struct lyd_node *term, const struct element *element,
                                struct error *err)
{
    char *value = NULL;
    enum outcome outcome = read_value(lyd_parent(term), term->schema, element, &value, err);
    if (outcome == DONE && value && strcmp(value, lyd_get_value(term)) != 0 &&
        lyd_value_compare((struct lyd_node_term *)term, value, strlen(value)))
        outcome = edit_refuse(term, TAG_INVALID_VALUE, err,
                              "The body has another %s than the path. To change it, delete the "
                              "entry and create another.",
                              LYD_NAME(term));
    free(value);
    return outcome;
}

/* Names. */

static struct element_name name_of(const struct lysc_node *node)
{
    if (!node)
        return (struct element_name){"data", "ietf-restconf",
                                     "urn:ietf:params:xml:ns:yang:ietf-restconf"};
    return (struct element_name){node->name, node->module->name, node->module->ns};
}

bool decode_is_target(const struct target *target, const struct element *element)
{
    const struct element_name name = name_of(target->schema);
    return element_is(element, &name);
}

static const struct lysc_node *find_in_xml(const struct models *models,
                                           const struct lysc_node *parent,
                                           const struct element *element, struct error *err)
{
    const struct lys_module *module =
        parent && !strcmp(parent->module->ns, element->space)
            ? parent->module
            : ly_ctx_get_module_implemented_ns(models->agent, element->space);
    if (module)
        return node_find(models, parent, module->name, element->name, err);
    if (*element->space)
        refuse(err, TAG_UNKNOWN_NAMESPACE, NULL, "No module of the agent has the namespace \"%s\".",
               element->space);
    else
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "<%s> has no namespace: add xmlns.", element->name);
    return NULL;
}

/*
 * Find the schema node of a JSON member. The outermost member must name its module. Any other
 * member defaults to its parent's module.
 */
static const struct lysc_node *find_in_json(const struct models *models,
                                            const struct lysc_node *parent,
                                            const struct element *element, struct error *err)
{
    const char *module = element->space || !element->outermost ? element->space : "";
    return node_find(models, parent, module, element->name, err);
}

/* Find the schema node of an element. Return NULL and set `err` if the element is rejected. */
static const struct lysc_node *find_schema(const struct models *models,
                                           const struct lysc_node *parent,
                                           const struct element *element, struct error *err)
{
    const struct lysc_node *schema = element->xml ? find_in_xml(models, parent, element, err)
                                                  : find_in_json(models, parent, element, err);
    if (!schema)
        return NULL;
    if (schema->nodetype & (LYS_RPC | LYS_ACTION) || schema->module->ctx != models->agent)
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "%s cannot be written.", schema->name);
    else if ((element->in_array || element->kind == JSON_KIND_NONE) &&
             !(schema->nodetype & (LYS_LIST | LYS_LEAFLIST)))
        refuse(err, TAG_INVALID_VALUE, NULL, "%s is no list, and so no array.", schema->name);
    else
        return schema;
    return NULL;
}

/* Nodes. */

/*
 * Get the key values of a list entry from its element.
 * @param[out] values The values in the form that node_add() takes. The caller frees them.
 */
static enum outcome read_keys(const struct lysc_node *list, const struct element *element,
                              char **values, struct error *err)
{
    enum outcome outcome = element_expect_inner(element, err);
    const struct lysc_node *key = lysc_node_child(list);
    for (size_t i = 0; outcome == DONE && i < NODE_KEYS_MAX && lysc_is_key(key); i++) {
        const struct element_name name = name_of(key);
        const struct element *child = element->child;
        while (child && !element_is(child, &name))
            child = child->next;
        if (child)
            outcome = read_value(NULL, key, child, &values[i], err);
        key = key->next;
    }
    return outcome;
}

/*
 * Create the data node for an element, with its children.
 * @param[out] node Is set as soon as the node exists, even if decoding its children then fails.
 */
static enum outcome add_instance(const struct models *models, struct lyd_node *parent,
                                 const struct lysc_node *schema, const struct element *element,
                                 struct lyd_node **node, struct error *err)
{
    char *values[NODE_KEYS_MAX] = {0};
    const bool is_term = schema->nodetype & LYD_NODE_TERM;
    enum outcome outcome = is_term ? read_value(parent, schema, element, &values[0], err)
                                   : read_keys(schema, element, values, err);
    if (outcome == DONE)
        outcome = node_add(parent, schema, (const char *const *)values, node, err);
    for (size_t i = 0; i < NODE_KEYS_MAX; i++)
        free(values[i]);
    return outcome == DONE && !is_term ? decode_children(models, *node, element, err) : outcome;
}

static enum outcome add_child(const struct models *models, struct lyd_node *parent,
                              const struct element *element, struct lyd_node **node,
                              struct error *err)
{
    const struct lysc_node *schema =
        find_schema(models, parent ? parent->schema : NULL, element, err);
    struct lyd_node *key = NULL;
    if (!schema)
        return REFUSED;
    if (element->kind == JSON_KIND_NONE)
        return DONE;
    if (lysc_is_key(schema) && !lyd_find_sibling_val(lyd_child(parent), schema, NULL, 0, &key))
        return expect_same(key, element, err);
    return add_instance(models, parent, schema, element, node, err);
}

enum outcome decode_children(const struct models *models, struct lyd_node *node,
                             const struct element *element, struct error *err)
{
    enum outcome outcome = element_expect_inner(element, err);
    for (const struct element *child = element->child; child && outcome == DONE;
         child = child->next)
        outcome = add_child(models, node, child, &(struct lyd_node *){NULL}, err);
    if (outcome == REFUSED && !err->path)
        err->path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    return outcome;
}

enum outcome decode_child(const struct models *models, struct target *target,
                          const struct element *element, struct error *err)
{
    struct lyd_node *node = NULL;
    const enum outcome outcome = add_child(models, target->node, element, &node, err);
    if (node)
        target_enter(target, node);
    if (outcome == DONE && !node)
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s cannot be created by itself.",
                      element->name);
    return outcome;
}

static enum outcome decode_datastore(const struct models *models, struct target *target,
                                     const struct element *element, struct error *err)
{
    enum outcome outcome = element_expect_inner(element, err);
    for (const struct element *child = element->child; child && outcome == DONE;
         child = child->next) {
        struct lyd_node *top = NULL;
        outcome = add_child(models, NULL, child, &top, err);
        if (top && lyd_insert_sibling(target->tree, top, &target->tree)) {
            lyd_free_tree(top);
            outcome = fail_memory(err);
        }
    }
    return outcome;
}

enum outcome decode_target(const struct models *models, struct target *target,
                           const struct element *element, struct error *err)
{
    const struct element_name name = name_of(target->schema);
    if (element_expect(element, &name, err) != DONE)
        return REFUSED;
    if (!target->schema)
        return decode_datastore(models, target, element, err);
    if (!target_is_instance(target)) {
        struct lyd_node *leaf = NULL;
        const enum outcome outcome =
            add_instance(models, target->node, target->schema, element, &leaf, err);
        if (leaf)
            target_enter(target, leaf);
        return outcome;
    }
    return target->schema->nodetype == LYS_LEAFLIST
               ? expect_same(target->node, element, err)
               : decode_children(models, target->node, element, err);
}
