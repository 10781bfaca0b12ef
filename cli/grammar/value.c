/*
 * Converting between the values of YANG leaves and the words of a line.
 */
#include "cli/grammar/value.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "agent/schema/schema.h"
#include "base/array.h"
#include "base/string_match.h"
#include "base/yang_string.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/line.h"
#include "cli/grammar/pattern.h"
#include "cli/grammar/place.h"
#include "cli/grammar/quantity.h"

/* The description of a text type about which nothing more is known. */
static const char any_text[] = "text";

static const struct lysc_type *real_type(const struct lysc_type *type)
{
    return type->basetype == LY_TYPE_LEAFREF ? ((const struct lysc_type_leafref *)type)->realtype
                                             : type;
}

const struct lysc_type *value_type(const struct lysc_node *node)
{
    return real_type(((const struct lysc_node_leaf *)node)->type);
}

bool value_type_is(const struct lysc_type *type, const char *part)
{
    return libyang_plugin(type) && strstr(libyang_plugin(type)->id, part);
}

bool value_type_is_number(const struct lysc_type *type)
{
    return type->basetype == LY_TYPE_DEC64 || type->basetype >= LY_TYPE_INT8 ||
           (type->basetype >= LY_TYPE_UINT8 && type->basetype <= LY_TYPE_UINT64);
}

const char *value_units(const struct lysc_node *node)
{
    return node->nodetype == LYS_LEAF       ? ((const struct lysc_node_leaf *)node)->units
           : node->nodetype == LYS_LEAFLIST ? ((const struct lysc_node_leaflist *)node)->units
                                            : NULL;
}

unsigned value_digits(const struct lysc_node *node)
{
    const struct lysc_type *type = value_type(node);
    return type->basetype == LY_TYPE_DEC64 ? ((const struct lysc_type_dec *)type)->fraction_digits
                                           : 0;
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

/* The state of a search for an identity by its name without a module. */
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

/* Return a copy of a word, with the module prefix added if it names exactly one identity. */
static char *value_of_word(const struct lysc_node *node, const char *word)
{
    const struct lysc_type *type = value_type(node);
    struct wanted wanted = {.name = word};
    if (!strchr(word, ':'))
        value_each_identity(type, compare_name, &wanted);
    if (!wanted.found || wanted.several)
        return xstrdup(word);
    return xformat("%s:%s", wanted.found->module->name, word);
}

void value_write(FILE *out, const struct lyd_node *leaf)
{
    const char *value = lyd_get_value(leaf), *colon = strchr(value, ':');
    const struct lysc_type *type = value_type(leaf->schema);
    char quantity[QUANTITY_SIZE];
    if (quantity_write(value, value_units(leaf->schema), quantity))
        value = quantity;
    else if (colon && (type->basetype == LY_TYPE_IDENT || type->basetype == LY_TYPE_UNION)) {
        AUTO_FREE char *whole = value_of_word(leaf->schema, colon + 1);
        if (!strcmp(whole, value))
            value = colon + 1;
    }
    word_write(out, value);
}

char *value_default(const struct lysc_node *node)
{
    char quantity[QUANTITY_SIZE];
    if (!libyang_has_default(node))
        return NULL;
    const char *value = libyang_default(node, 0);
    const char *colon = value_type(node)->basetype == LY_TYPE_IDENT ? strchr(value, ':') : NULL;
    if (quantity_write(value, value_units(node), quantity))
        value = quantity;
    return *value ? xstrdup(colon ? colon + 1 : value) : NULL;
}

static bool add_name(const struct lysc_ident *identity, void *arg)
{
    FILE *out = arg;
    fprintf(out, "%s%s", ftell(out) ? ", " : "", identity->name);
    return ftell(out) < 400;
}

/*
 * Describe a text type. Well-known types are described by their name, and others by their pattern.
 */
static void describe_text(FILE *out, const struct lysc_node *node, const struct lysc_type *type)
{
    struct lysc_pattern *const *patterns =
        type->basetype == LY_TYPE_STRING ? ((const struct lysc_type_str *)type)->patterns : NULL;
    if (value_type_is(type, "-prefix"))
        fputs("a network, ADDRESS/LENGTH", out);
    else if (value_type_is(type, "-address"))
        fputs("an address", out);
    else if (value_type_is(type, "date"))
        fputs("a time such as 2026-01-31T12:00:00Z", out);
    else if (type->basetype == LY_TYPE_BINARY)
        fputs("data in base64", out);
    else if (type->basetype == LY_TYPE_INST || value_type_is(type, "xpath"))
        fputs("a path to data", out);
    else if (!patterns || patterns[0]->inverted || !pattern_describe(out, patterns[0]->expr))
        fputs(any_text, out);
}

static void describe_bits(FILE *out, const struct lysc_type_bits *type)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(type->bits, i)
    fprintf(out, "%s%s", i ? ", " : "any of ", type->bits[i].name);
}

static void describe_number(FILE *out, const struct lysc_type *type, const char *units)
{
    const struct lysc_range *range =
        type->basetype >= LY_TYPE_UINT8 && type->basetype <= LY_TYPE_UINT64
            ? ((const struct lysc_type_num *)type)->range
            : NULL;
    fprintf(out, "a number%s%s", units ? " of " : "", units ? units : "");
    if (range && LY_ARRAY_COUNT(range->parts) == 1 && range->parts->min_u64 < range->parts->max_u64)
        fprintf(out, " from %" PRIu64 " to %" PRIu64, range->parts->min_u64, range->parts->max_u64);
}

static void describe(FILE *out, const struct lysc_node *node, const struct lysc_type *type);

/*
 * Describe a union. Adjacent member types with the same description, such as IPv4 and IPv6
 * networks, appear once.
 */
static void describe_union(FILE *out, const struct lysc_node *node,
                           const struct lysc_type_union *type)
{
    AUTO_FREE char *last = NULL;
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(type->types, i)
    {
        struct capture one;
        describe(capture_begin(&one), node, real_type(type->types[i]));
        char *text = capture_end(&one);
        if (!same_string(text, last))
            fprintf(out, "%s%s", last ? " or " : "", text);
        free(last);
        last = text;
    }
}

static void describe(FILE *out, const struct lysc_node *node, const struct lysc_type *type)
{
    /*
     * schema_allowed() decides from an error message what to describe. "Invalid value" makes it
     * describe the allowed values.
     */
    AUTO_FREE char *allowed = schema_allowed(node, "Invalid value");
    const char *units = quantity_name(value_units(node));
    LY_ARRAY_COUNT_TYPE i;
    if (allowed && type == value_type(node)) {
        fprintf(out, "%s%s%s", allowed, units ? " " : "", units ? units : "");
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
    } else if (value_type_is_number(type)) {
        describe_number(out, type, units);
    } else {
        describe_text(out, node, type);
    }
}

char *value_describe(const struct lysc_node *node)
{
    struct capture text;
    describe(capture_begin(&text), node, value_type(node));
    return capture_end(&text);
}

/* Write a multi-line text from a YANG module on one line. */
static void write_unfolded(FILE *out, const char *text)
{
    for (; *text; text++) {
        fputc(*text == '\n' ? ' ' : *text, out);
        if (*text == '\n')
            text += strspn(text + 1, "\n ");
    }
}

/* Return the pattern that libyang's error message says is violated, or NULL. */
static const struct lysc_pattern *broken_pattern(const struct lysc_type *type, const char *message)
{
    struct lysc_pattern *const *patterns =
        type->basetype == LY_TYPE_STRING ? ((const struct lysc_type_str *)type)->patterns : NULL;
    /* In libyang's message, "does not" is followed by "conform to" or "match", and the pattern. */
    const char *named = strstr(message, "\" does not ");
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(patterns, i)
    {
        if (patterns[i]->emsg ? !strcmp(patterns[i]->emsg, message)
                              : named && strstr(named, patterns[i]->expr))
            return patterns[i];
    }
    return NULL;
}

/*
 * Write the rule that a word violates, as the end of the caller's error message. The text continues
 * the caller's sentence in lower case, unless it is an error-message or description from the YANG
 * module.
 */
static void write_rule(FILE *out, const struct lysc_node *node, const char *word,
                       const char *message)
{
    const struct lysc_pattern *pattern = broken_pattern(value_type(node), message);
    char step[QUANTITY_SIZE];
    if (pattern && *pattern->expr == '/' && *word != '/' && !place_is_secret(node) &&
        (strstr(node->name, "command") || strstr(node->name, "notify") ||
         strstr(node->name, "script"))) {
        fprintf(out, ": a command needs its full path, such as /usr/local/bin/%.*s.",
                (int)strcspn(word, " "), word);
        return;
    }
    if (pattern && pattern->emsg) {
        fputs(". ", out);
        return write_unfolded(out, pattern->emsg);
    }
    AUTO_FREE char *length =
        strstr(message, "Unsatisfied length") ? schema_allowed(node, message) : NULL;
    AUTO_FREE char *may_be = value_describe(node);
    if (length) {
        const bool any = !strcmp(may_be, any_text);
        fprintf(out, ": it can be %s%s%s.", any ? "" : may_be, any ? "" : ", of ", length);
    } else if (pattern && (pattern->inverted || !strcmp(may_be, any_text))) {
        fputs(pattern->inverted ? ": that text is not allowed. " : ". ", out);
        write_unfolded(out, node->dsc ? node->dsc : "");
    } else if (value_units(node) &&
               quantity_read(word, value_units(node), value_digits(node), step) ==
                   QUANTITY_INEXACT &&
               !value_digits(node) && quantity_write("1", value_units(node), step)) {
        fprintf(out, ": it has to be a multiple of %s.", step);
    } else {
        fprintf(out, ": it can be %s.", may_be);
    }
}

/* Name the setting that takes a value which users often give to another one. */
static void write_other_setting(FILE *out, const struct lysc_node *node, const char *word)
{
    static const struct {
        const char *leaf, *signs, *advice;
    } others[] = {
        {"port", ",-", "Further ports are written as in 'port 21 extra-port 30000-30100'."},
        {"source-nat", ".:", "An address is written as 'source-nat-address ADDRESS'."},
        {"source-nat-address", "-", "A range ends with 'source-nat-last-address ADDRESS'."},
    };
    const struct lysc_node *parent = lysc_data_parent(node);
    if (!parent || strcmp(parent->name, "virtual-server") != 0 || !*word)
        return;
    for (size_t i = 0; i < COUNT(others); i++)
        if (!strcmp(node->name, others[i].leaf) && strpbrk(word + 1, others[i].signs))
            fprintf(out, " %s", others[i].advice);
}

static enum outcome refuse_value(const struct lysc_node *node, const char *word, struct error *err)
{
    struct ly_ctx *ctx = (struct ly_ctx *)node->module->ctx;
    struct capture explanation;
    FILE *out = capture_begin(&explanation);
    ly_err_clean(ctx, NULL);
    lyd_value_validate(ctx, node, word, strlen(word), NULL, NULL, NULL);
    const struct ly_err_item *item = ly_err_first(ctx);
    write_rule(out, node, word, item && item->msg ? item->msg : "");
    write_other_setting(out, node, word);
    ly_err_clean(ctx, NULL);
    AUTO_FREE char *rule = capture_end(&explanation);
    if (place_is_secret(node))
        return refuse(err, TAG_INVALID_VALUE, NULL, "Invalid value for '%s'%s", node->name, rule);
    return refuse(err, TAG_INVALID_VALUE, NULL, "Invalid value '%s' for '%s'%s", word, node->name,
                  rule);
}

/*
 * Return whether a word is a valid YANG string. YANG also allows DEL, at which yang_string_length()
 * stops.
 */
static bool is_yang_string(const char *word)
{
    while (*(word += yang_string_length(word, SIZE_MAX)) == '\x7f')
        word++;
    return !*word;
}

char *value_as_typed(const struct lysc_node *node, const char *word)
{
    struct ly_ctx *ctx = (struct ly_ctx *)node->module->ctx;
    char *value = is_yang_string(word) ? value_of_word(node, word) : NULL;
    LY_ERR error =
        value ? lyd_value_validate(ctx, node, value, strlen(value), NULL, NULL, NULL) : LY_EMEM;
    /* LY_EINCOMPLETE means a leafref whose target cannot be checked here. The agent checks it. */
    if (!error || error == LY_EINCOMPLETE)
        return value;
    ly_err_clean(ctx, NULL);
    free(value);
    return NULL;
}

enum outcome value_check(const struct lysc_node *node, const char *word, char **value,
                         struct error *err)
{
    if ((*value = value_read(node, word)))
        return DONE;
    if (!is_yang_string(word))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The value of '%s' has characters that no value can have, or is not UTF-8.",
                      node->name);
    return refuse_value(node, word, err);
}
