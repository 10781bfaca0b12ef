/*
 * Evaluate the YANG "must" rules of an entry directly from their XPath text. libyang has already
 * checked their syntax.
 */
#include "agent/datastore/musts.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/schema/defaults.h"
#include "base/string_match.h"

#define NAME_SIZE 64

/*
 * A node and the chain of its ancestors. The chain is needed because a default node may be stored
 * once for all configuration entries, so its parent pointer does not lead into this entry.
 */
struct place {
    const struct lyd_node *node;
    const struct place *above; /* NULL for the entry's own node. */
};

/* The state of evaluating one "must" expression. */
struct rule {
    const struct lysc_must *must;
    const struct place *context;
    const char *at; /* The text that is not yet parsed. */
    size_t depth;   /* Number of open parentheses. */
    bool unsure; /* The expression is too complex for this evaluator, so results are meaningless. */
};

static size_t name_length(const char *at)
{
    size_t length = 0;
    while (
        isalpha((unsigned char)at[length]) || at[length] == '_' ||
        (length && (isdigit((unsigned char)at[length]) || at[length] == '-' || at[length] == '.')))
        length++;
    return length;
}

/*
 * Skip white space, and return whether the remaining expression begins with a token.
 * @param token Punctuation, or a word in lower case.
 */
static inline bool begins(struct rule *rule, const char *token)
{
    while (isspace((unsigned char)*rule->at))
        rule->at++;
    return *rule->at == *token && starts_with(rule->at, token) &&
           (*token < 'a' || name_length(rule->at) == name_length(token));
}

static inline bool take(struct rule *rule, const char *token)
{
    const bool there = begins(rule, token);
    rule->at += there ? strlen(token) : 0;
    return there;
}

/* Return the position after the quoted string that starts at 'at', or NULL if none starts there. */
static const char *behind_literal(const char *at)
{
    const char *end = *at == '\'' || *at == '"' ? strchr(at + 1, *at) : NULL;
    return end ? end + 1 : NULL;
}

/*
 * Skip the operands that cannot change the result (short-circuit evaluation). Stop at the closing
 * parenthesis. If `to_or` is true, also stop at the next "or" on the same level.
 */
static void skip(struct rule *rule, bool to_or)
{
    if (!to_or && !rule->depth)
        rule->at += strlen(rule->at);
    for (size_t depth = 0; *rule->at;) {
        const char *literal = behind_literal(rule->at);
        const size_t length = name_length(rule->at);
        if (!depth && (*rule->at == ')' || (to_or && length == 2 && begins(rule, "or"))))
            return;
        depth += (*rule->at == '(' || *rule->at == '[') - (*rule->at == ')' || *rule->at == ']');
        rule->at = literal ? literal : rule->at + (length ? length : 1);
    }
}

/*
 * Consume the prefix of the next name, if it has one, and return the name's module. Return NULL for
 * an unknown prefix.
 */
static const struct lys_module *take_prefix(struct rule *rule)
{
    const char *prefix = rule->at;
    const size_t length = name_length(prefix);
    if (prefix[length] != ':')
        return rule->context->node->schema->module;
    rule->at += length + 1;
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(rule->must->prefixes); i++) {
        const struct lysc_prefix *known = &rule->must->prefixes[i];
        if (known->prefix && !strncmp(known->prefix, prefix, length) && !known->prefix[length])
            return known->mod;
    }
    return NULL;
}

static bool has_more_instances(const struct lyd_node *node)
{
    return node && node->next && node->next->schema == node->schema;
}

static const struct lyd_node *take_child(struct rule *rule, const struct lyd_node *parent)
{
    const struct lys_module *module = take_prefix(rule);
    const size_t length = name_length(rule->at);
    char name[NAME_SIZE];
    rule->unsure |= !length || length >= sizeof(name);
    if (rule->unsure)
        return NULL;
    *(char *)mempcpy(name, rule->at, length) = '\0';
    rule->at += length;
    const struct lyd_node *child = child_node(parent, name);
    rule->unsure |= child && child->schema->module != module;
    return child;
}

/* Consume a path, and return the first node that it selects, or NULL. */
static const struct lyd_node *take_path(struct rule *rule)
{
    const struct place *place = rule->context;
    for (; take(rule, "../"); place = place->above) {
        rule->unsure |= !place->above;
        if (rule->unsure)
            return NULL;
    }
    if (take(rule, "."))
        return place->node;
    const struct lyd_node *node = take_child(rule, place->node);
    while (take(rule, "/")) {
        rule->unsure |= has_more_instances(node);
        node = take_child(rule, node);
    }
    return node;
}

static LY_DATA_TYPE type_of(const struct lyd_node *node)
{
    return node->schema->nodetype & LYD_NODE_TERM
               ? ((const struct lyd_node_term *)node)->value.realtype->basetype
               : LY_TYPE_UNKNOWN;
}

static long long number_of(struct rule *rule, const struct lyd_node *node)
{
    const LY_DATA_TYPE type = type_of(node);
    rule->unsure |= type != LY_TYPE_UINT8 && type != LY_TYPE_UINT16 && type != LY_TYPE_UINT32 &&
                    type != LY_TYPE_INT32;
    return rule->unsure ? 0 : strtoll(lyd_get_value(node), NULL, 10);
}

/* Bits for the orderings that make a comparison true: "<=" is LESS | EQUAL. */
enum { LESS = 1, EQUAL = 2, GREATER = 4 };

static unsigned take_operator(struct rule *rule)
{
    if (take(rule, "!="))
        return LESS | GREATER;
    const unsigned order = take(rule, "<") ? LESS : take(rule, ">") ? GREATER : 0;
    return take(rule, "=") ? order | EQUAL : order;
}

/*
 * Consume a quoted string, and compare a node's value with it. Only enumerations and booleans are
 * supported: for other types, libyang first converts the string to its canonical form.
 */
static bool compare_literal(struct rule *rule, const struct lyd_node *node, unsigned accepted)
{
    const char *text = rule->at + 1;
    rule->at = behind_literal(rule->at);
    if (!node)
        return false;
    rule->unsure |= (type_of(node) != LY_TYPE_ENUM && type_of(node) != LY_TYPE_BOOL) ||
                    (accepted != EQUAL && accepted != (LESS | GREATER));
    const size_t length = (size_t)(rule->at - 1 - text);
    const char *value = rule->unsure ? "" : lyd_get_value(node);
    return (!strncmp(value, text, length) && !value[length]) == (accepted == EQUAL);
}

/*
 * Consume and evaluate a comparison, or a lone path. The result is false if a path selects nothing.
 */
static bool take_comparison(struct rule *rule)
{
    const struct lyd_node *node = take_path(rule);
    const unsigned accepted = take_operator(rule);
    long long other = 0;
    if (!accepted)
        return node;
    rule->unsure |= node != rule->context->node && has_more_instances(node);
    if (begins(rule, "'") && behind_literal(rule->at))
        return compare_literal(rule, node, accepted);
    if (isdigit((unsigned char)*rule->at)) {
        other = strtoll(rule->at, (char **)&rule->at, 10);
    } else {
        const struct lyd_node *right = take_path(rule);
        rule->unsure |= has_more_instances(right);
        if (!right)
            return false;
        other = number_of(rule, right);
    }
    const long long own = node ? number_of(rule, node) : 0;
    return node && accepted & (own < other ? LESS : own == other ? EQUAL : GREATER);
}

/*
 * Consume the arguments of contains() and evaluate the call. Only a path followed by a non-empty
 * quoted string is supported.
 */
static bool take_contains(struct rule *rule)
{
    const struct lyd_node *node = take_path(rule);
    const char *end = take(rule, ",") && begins(rule, "'") ? behind_literal(rule->at) : NULL;
    rule->unsure |=
        !end || end - rule->at < 3 || (node && !(node->schema->nodetype & LYD_NODE_TERM));
    if (rule->unsure)
        return false;
    const char *text = rule->at + 1, *value = node ? lyd_get_value(node) : "";
    rule->at = end;
    return memmem(value, strlen(value), text, (size_t)(end - 1 - text));
}

static bool take_or(struct rule *rule);

static bool take_test(struct rule *rule)
{
    const bool negated = take(rule, "not("), contains = !negated && take(rule, "contains(");
    if (!negated && !contains && !take(rule, "("))
        return take_comparison(rule);
    rule->depth++;
    const bool result = contains ? take_contains(rule) : take_or(rule);
    rule->depth--;
    rule->unsure |= !take(rule, ")");
    if (!contains || !take(rule, "="))
        return result != negated;
    /* XPath converts whatever is compared with a truth value to a truth value. */
    rule->unsure |= !begins(rule, "(") && !begins(rule, "contains(");
    return !rule->unsure && result == take_test(rule);
}

static bool take_and(struct rule *rule)
{
    bool result = take_test(rule);
    while (!rule->unsure && take(rule, "and")) {
        if (result)
            result = take_test(rule);
        else
            skip(rule, true);
    }
    return result;
}

static bool take_or(struct rule *rule)
{
    bool result = take_and(rule);
    while (!rule->unsure && take(rule, "or")) {
        if (result)
            skip(rule, false);
        else
            result = take_and(rule);
    }
    return result;
}

static bool hold_at(const struct lyd_node *node, const struct place *above)
{
    const struct place place = {node, above};
    const struct lysc_must *musts = lysc_node_musts(node->schema);
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(musts); i++) {
        struct rule rule = {
            .must = &musts[i], .context = &place, .at = lyxp_get_expr(musts[i].cond)};
        if (!take_or(&rule) || rule.unsure || *rule.at)
            return false;
    }
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (!hold_at(child, &place))
            return false;
    for (const struct lyd_node *shared = defaults_of(node); shared; shared = shared->next)
        if ((lyd_child(shared) || lysc_node_musts(shared->schema)) &&
            child_node(node, shared->schema->name) == shared && !hold_at(shared, &place))
            return false;
    return true;
}

bool musts_hold(const struct lyd_node *instance)
{
    return hold_at(instance, NULL);
}
