/*
 * Converts YANG nodes and types to OpenAPI schemas.
 *
 * Patterns are left out, because YANG uses another dialect of regular expressions. Only keys and
 * mandatory input are marked as required, because a PATCH, the depth parameter and access control
 * can each leave mandatory nodes out.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/restconf/openapi.h"
#include "agent/restconf/syntax/decode.h"

#define COMPONENTS "#/components/schemas/"

/* Types. */

static json_t *new_integer(const struct lysc_type *type)
{
    static const json_int_t bounds[][2] = {
        [LY_TYPE_INT8] = {INT8_MIN, INT8_MAX},    [LY_TYPE_UINT8] = {0, UINT8_MAX},
        [LY_TYPE_INT16] = {INT16_MIN, INT16_MAX}, [LY_TYPE_UINT16] = {0, UINT16_MAX},
        [LY_TYPE_INT32] = {INT32_MIN, INT32_MAX}, [LY_TYPE_UINT32] = {0, UINT32_MAX}};
    const struct lysc_range *range = ((const struct lysc_type_num *)type)->range;
    const json_int_t least = range ? range->parts[0].min_64 : bounds[type->basetype][0];
    const json_int_t most =
        range ? range->parts[LY_ARRAY_COUNT(range->parts) - 1].max_64 : bounds[type->basetype][1];
    return json_pack("{sssIsI}", "type", "integer", "minimum", least, "maximum", most);
}

/*
 * Add each identity derived from `base` as a key to the JSON object `names`. Using keys removes
 * duplicates.
 */
static void add_derived(json_t *names, const struct lysc_ident *base)
{
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(base->derived); i++) {
        char name[256];
        snprintf(name, sizeof(name), "%s:%s", base->derived[i]->module->name,
                 base->derived[i]->name);
        json_object_set_new(names, name, json_null());
        add_derived(names, base->derived[i]);
    }
}

static json_t *new_choice(const struct lysc_type *type)
{
    const struct lysc_type_enum *enumeration = (const struct lysc_type_enum *)type;
    json_auto_t *names = json_object();
    json_auto_t *values = json_array();
    if (type->basetype == LY_TYPE_IDENT)
        add_derived(names, ((const struct lysc_type_identityref *)type)->bases[0]);
    else
        for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(enumeration->enums); i++)
            json_object_set_new(names, enumeration->enums[i].name, json_null());
    for (void *at = json_object_iter(names); at; at = json_object_iter_next(names, at))
        json_array_append_new(values, json_string(json_object_iter_key(at)));
    json_t *schema = json_pack("{ss}", "type", "string");
    if (json_array_size(values))
        json_object_set(schema, "enum", values);
    return schema;
}

static json_t *new_type(const struct lysc_type *type);

static json_t *new_union(const struct lysc_type_union *type)
{
    json_auto_t *members = json_array();
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(type->types); i++) {
        json_t *member = new_type(type->types[i]);
        if (json_equal(member, json_array_get(members, json_array_size(members) - 1)))
            json_decref(member);
        else
            json_array_append_new(members, member);
    }
    return json_array_size(members) == 1 ? json_incref(json_array_get(members, 0))
                                         : json_pack("{sO}", "anyOf", members);
}

static json_t *new_type(const struct lysc_type *type)
{
    switch (type->basetype) {
    case LY_TYPE_LEAFREF:
        return new_type(((const struct lysc_type_leafref *)type)->realtype);
    case LY_TYPE_UNION:
        return new_union((const struct lysc_type_union *)type);
    case LY_TYPE_ENUM:
    case LY_TYPE_IDENT:
        return new_choice(type);
    case LY_TYPE_BOOL:
        return json_pack("{ss}", "type", "boolean");
    case LY_TYPE_EMPTY:
        return json_pack("{sss{sbs[n]}sisi}", "type", "array", "items", "nullable", 1, "enum",
                         "minItems", 1, "maxItems", 1);
    default:
        return decode_kinds(type) == JSON_KIND_NUMBER ? new_integer(type)
                                                      : json_pack("{ss}", "type", "string");
    }
}

json_t *openapi_value(const struct lysc_node *leaf)
{
    return new_type(((const struct lysc_node_leaf *)leaf)->type);
}

/* Nodes. */

char *openapi_name(const struct lysc_node *node)
{
    const struct lysc_node *parent = lysc_data_parent(node);
    const bool qualified = !parent || parent->module != node->module;
    return xformat("%s%s%s", qualified ? node->module->name : "", qualified ? ":" : "", node->name);
}

/* Add the node's description and read-only flag to a schema, and return the schema. */
static json_t *describe(json_t *schema, const struct lysc_node *node)
{
    if (node->dsc)
        json_object_set_new(schema, "description", json_string(node->dsc));
    if (node->flags & LYS_CONFIG_R && !(node->flags & (LYS_IS_INPUT | LYS_IS_OUTPUT)))
        json_object_set_new(schema, "readOnly", json_true());
    return schema;
}

static json_t *new_member(json_t *schemas, const struct lysc_node *node)
{
    switch (node->nodetype) {
    case LYS_CONTAINER:
        return openapi_reference(schemas, node);
    case LYS_LIST:
        return json_pack("{ssso}", "type", "array", "items", openapi_reference(schemas, node));
    case LYS_LEAF:
        return describe(openapi_value(node), node);
    case LYS_LEAFLIST:
        return describe(json_pack("{ssso}", "type", "array", "items", openapi_value(node)), node);
    default:
        return describe(json_pack("{ss}", "type", "object"), node);
    }
}

static bool is_required(const struct lysc_node *node)
{
    return lysc_is_key(node) ||
           (node->parent->nodetype == LYS_INPUT && node->flags & LYS_MAND_TRUE);
}

json_t *openapi_object(json_t *schemas, const struct lysc_node *node)
{
    const uint32_t options = node->nodetype == LYS_OUTPUT ? LYS_GETNEXT_OUTPUT : 0;
    const struct lysc_node *parent =
        node->nodetype & (LYS_INPUT | LYS_OUTPUT) ? node->parent : node;
    const struct lysc_node *child = NULL;
    json_auto_t *properties = json_object();
    json_auto_t *required = json_array();
    while ((child = lys_getnext(child, parent, NULL, options))) {
        if (child->nodetype & (LYS_ACTION | LYS_NOTIF))
            continue;
        AUTO_FREE char *name = openapi_name(child);
        if (json_object_set_new(properties, name, new_member(schemas, child)) ||
            (is_required(child) && json_array_append_new(required, json_string(name))))
            return NULL;
    }
    return json_pack("{sssOsbsO*}", "type", "object", "properties", properties,
                     "additionalProperties", 0, "required",
                     json_array_size(required) ? required : NULL);
}

/*
 * Write a node's component name as "module.container.list". Dots are used because OpenAPI allows no
 * colon in such a name.
 */
static void write_component_name(const struct lysc_node *node, struct text *name)
{
    const struct lysc_node *parent = node->parent;
    while (parent && parent->nodetype & (LYS_CHOICE | LYS_CASE))
        parent = parent->parent;
    if (parent) {
        write_component_name(parent, name);
        text_add_string(name, ".");
    }
    if (!parent || parent->module != node->module)
        text_printf(name, "%s.", node->module->name);
    text_add_string(name, node->name);
}

json_t *openapi_reference(json_t *schemas, const struct lysc_node *node)
{
    CLEANUP(text_free) struct text reference = {0};
    text_add_string(&reference, COMPONENTS);
    write_component_name(node, &reference);
    const char *name = reference.data + strlen(COMPONENTS);
    const bool known =
        json_object_get(schemas, name) ||
        !json_object_set_new(schemas, name, describe(openapi_object(schemas, node), node));
    return known ? json_pack("{ss}", "$ref", reference.data) : NULL;
}
