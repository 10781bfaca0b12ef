/*
 * Values of leaves as words.
 */
#include "cli/grammar/value.h"

#include <libyang/plugins_types.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/schema.h"
#include "base/yang_string.h"
#include "cli/grammar/line.h"
#include "cli/grammar/place.h"

static const struct lysc_type *real_type(const struct lysc_type *type)
{
    return type->basetype == LY_TYPE_LEAFREF ? ((const struct lysc_type_leafref *)type)->realtype
                                             : type;
}

const struct lysc_type *value_type(const struct lysc_node *node)
{
    return real_type(((const struct lysc_node_leaf *)node)->type);
}

bool value_is_absent(const struct lysc_node *node)
{
    return node->nodetype & LYD_NODE_TERM && value_type(node)->basetype == LY_TYPE_EMPTY;
}

static bool each_derived(const struct lysc_ident *base,
                         bool (*each)(const struct lysc_ident *identity, void *arg), void *arg)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(base->derived, i)
    {
        if (!each(base->derived[i], arg) || !each_derived(base->derived[i], each, arg))
            return false;
    }
    return true;
}

void value_each_identity(const struct lysc_type *type,
                         bool (*each)(const struct lysc_ident *identity, void *arg), void *arg)
{
    LY_ARRAY_COUNT_TYPE i;
    type = real_type(type);
    if (type->basetype == LY_TYPE_IDENT) {
        each_derived(((const struct lysc_type_identityref *)type)->bases[0], each, arg);
    } else if (type->basetype == LY_TYPE_UNION) {
        struct lysc_type *const *types = ((const struct lysc_type_union *)type)->types;
        LY_ARRAY_FOR(types, i)
        value_each_identity(types[i], each, arg);
    }
}

/* An identity that is looked for by its name, without its module. */
struct wanted {
    const char *name;
    const struct lysc_ident *found;
    bool several;
};

static bool compare_name(const struct lysc_ident *identity, void *arg)
{
    struct wanted *wanted = arg;
    if (strcmp(identity->name, wanted->name) != 0 || identity == wanted->found)
        return true;
    wanted->several = wanted->found;
    wanted->found = identity;
    return !wanted->several;
}

char *value_of_word(const struct lysc_node *node, const char *word)
{
    const struct lysc_type *type = value_type(node);
    struct wanted wanted = {.name = word};
    char *value;
    if (!strchr(word, ':'))
        value_each_identity(type, compare_name, &wanted);
    if (!wanted.found || wanted.several)
        return strdup(word);
    return asprintf(&value, "%s:%s", wanted.found->module->name, word) < 0 ? NULL : value;
}

void value_write(FILE *out, const struct lyd_node *leaf)
{
    const char *value = lyd_get_value(leaf), *colon = strchr(value, ':');
    const struct lysc_type *type = value_type(leaf->schema);
    if (colon && (type->basetype == LY_TYPE_IDENT || type->basetype == LY_TYPE_UNION)) {
        char *whole = value_of_word(leaf->schema, colon + 1);
        if (whole && !strcmp(whole, value))
            value = colon + 1;
        free(whole);
    }
    word_write(out, value);
}

static bool add_name(const struct lysc_ident *identity, void *arg)
{
    FILE *out = arg;
    fprintf(out, "%s%s", ftell(out) ? ", " : "", identity->name);
    return ftell(out) < 400;
}

/* Types of texts that most people know by the name of the type. */
static void describe_text(FILE *out, const struct lysc_node *node, const struct lysc_type *type)
{
    const char *id = type->plugin ? type->plugin->id : "";
    if (strstr(id, "-prefix"))
        fputs("a network, ADDRESS/LENGTH", out);
    else if (strstr(id, "-address"))
        fputs("an address", out);
    else if (strstr(id, "date"))
        fputs("a time such as 2026-01-31T12:00:00Z", out);
    else if (type->basetype == LY_TYPE_BINARY)
        fputs("data in base64", out);
    else if (type->basetype == LY_TYPE_INST)
        fputs("a path to data", out);
    else
        fputs("text", out);
}

static void describe_bits(FILE *out, const struct lysc_type_bits *type)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(type->bits, i)
    fprintf(out, "%s%s", i ? ", " : "any of ", type->bits[i].name);
}

static void describe(FILE *out, const struct lysc_node *node, const struct lysc_type *type);

/* Types that are described alike, such as networks of IPv4 and of IPv6, are one. */
static void describe_union(FILE *out, const struct lysc_node *node,
                           const struct lysc_type_union *type)
{
    char *last = NULL;
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(type->types, i)
    {
        char *text = NULL;
        size_t size;
        FILE *one = open_memstream(&text, &size);
        if (!one)
            break;
        describe(one, node, real_type(type->types[i]));
        if (!fclose(one) && (!last || strcmp(text, last) != 0))
            fprintf(out, "%s%s", last ? " or " : "", text);
        free(last);
        last = text;
    }
    free(last);
}

static void describe(FILE *out, const struct lysc_node *node, const struct lysc_type *type)
{
    /* These words are what schema_allowed() wants to hear of a value that is wrong. */
    char *allowed = schema_allowed(node, "Invalid value");
    LY_ARRAY_COUNT_TYPE i;
    if (allowed && type == value_type(node)) {
        fputs(allowed, out);
    } else if (type->basetype == LY_TYPE_IDENT) {
        value_each_identity(type, add_name, out);
    } else if (type->basetype == LY_TYPE_BITS) {
        describe_bits(out, (const struct lysc_type_bits *)type);
    } else if (type->basetype == LY_TYPE_ENUM) {
        const struct lysc_type_bitenum_item *items = ((const struct lysc_type_enum *)type)->enums;
        LY_ARRAY_FOR(items, i)
        fprintf(out, "%s%s", i ? ", " : "", items[i].name);
    } else if (type->basetype == LY_TYPE_UNION) {
        describe_union(out, node, (const struct lysc_type_union *)type);
    } else if (type->basetype >= LY_TYPE_DEC64 ||
               (type->basetype >= LY_TYPE_UINT8 && type->basetype <= LY_TYPE_UINT64)) {
        fputs("a number", out);
    } else {
        describe_text(out, node, type);
    }
    free(allowed);
}

char *value_describe(const struct lysc_node *node)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out)
        return NULL;
    describe(out, node, value_type(node));
    if (!fclose(out))
        return text;
    free(text);
    return NULL;
}

/* What a text has to look like, in libyang's message; no type tells that in a word. */
static const char *pattern_in(const char *message)
{
    static const char before[] = "does not conform to ";
    const char *found = strstr(message, before);
    return found ? found + strlen(before) : NULL;
}

static enum outcome refuse_value(const struct lysc_node *node, const char *word, struct error *err)
{
    const struct ly_err_item *item = ly_err_first(node->module->ctx);
    const char *message = item && item->msg ? item->msg : "", *pattern = pattern_in(message);
    char *may_be = pattern ? NULL : schema_allowed(node, message);
    if (!may_be && !pattern)
        may_be = value_describe(node);
    const char *rule = pattern ? "it has to match " : "it can be ";
    const char *told = pattern ? pattern : may_be ? may_be : "another one";
    int length = (int)strlen(told) - (*told && told[strlen(told) - 1] == '.');
    if (place_is_secret(node))
        refuse(err, TAG_INVALID_VALUE, NULL, "Invalid value for '%s': %s%.*s.", node->name, rule,
               length, told);
    else
        refuse(err, TAG_INVALID_VALUE, NULL, "Invalid value '%s' for '%s': %s%.*s.", word,
               node->name, rule, length, told);
    free(may_be);
    return REFUSED;
}

/* YANG has the character DEL, too, which messages do without. */
static bool is_yang_string(const char *word)
{
    while (*(word += yang_string_length(word, SIZE_MAX)) == '\x7f')
        word++;
    return !*word;
}

enum outcome value_check(const struct lysc_node *node, const char *word, char **value,
                         struct error *err)
{
    *value = NULL;
    if (!is_yang_string(word))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The value of '%s' has characters that no value can have, or is not UTF-8.",
                      node->name);
    *value = value_of_word(node, word);
    if (!*value)
        return fail_memory(err);
    ly_err_clean((struct ly_ctx *)node->module->ctx, NULL);
    LY_ERR error =
        lyd_value_validate(node->module->ctx, node, *value, strlen(*value), NULL, NULL, NULL);
    if (!error || error == LY_EINCOMPLETE) /* of a reference: the agent looks where it leads */
        return DONE;
    enum outcome outcome = refuse_value(node, word, err);
    ly_err_clean((struct ly_ctx *)node->module->ctx, NULL);
    free(*value);
    *value = NULL;
    return outcome;
}
