/*
 * Likeness of entries.
 */
#include "agent/datastore/likeness.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "agent/schema/defaults.h"
#include "base/array.h"

/* After libyang's headers, which it does not include itself. */
#include <libyang/plugins_exts.h>
#include <libyang/plugins_types.h>

#define DIGITS_MAX 10 /* of a number of 32 bits */

/* A leaf whose value a rule looks at. */
struct demand {
    size_t leaf;       /* its index */
    const char *value; /* the model's */
    bool renamed;      /* it is a number that is only tested for equality */
    double number;     /* its value then */
    size_t first;      /* the first such demand with the same number */
};

struct likeness {
    struct demand *demands; /* owned */
    size_t count, room;
    double *constants; /* what else such numbers may be compared with; owned */
    size_t constant_count, constant_room;
};

/* The rules of a model, while they are gathered. */
struct survey {
    struct likeness *likeness;
    enum likeness_rules rules;
    struct ly_set compared; /* nodes of the schema that tests for equality look at */
    struct ly_set judged;   /* and that other expressions look at */
};

static bool add_constant(struct likeness *likeness, double number)
{
    if (!array_grow(&likeness->constants, likeness->constant_count, &likeness->constant_room,
                    sizeof(*likeness->constants)))
        return false;
    likeness->constants[likeness->constant_count++] = number;
    return true;
}

/* Expressions. */

static bool is_word(const char *at, size_t length, const char *word)
{
    return strlen(word) == length && !strncmp(at, word, length);
}

/* Whether an expression has only paths, literals, =, !=, |, and, or, not() and current(). */
static bool tests_equality(const char *at)
{
    static const char name[] = "abcdefghijklmnopqrstuvwxyz0123456789-_.:", space[] = " \t\r\n";
    while (*at) {
        const size_t length = islower((unsigned char)*at) ? strspn(at, name) : 0;
        const bool call = length && at[length + strspn(at + length, space)] == '(';
        if (is_word(at, length, "div") || is_word(at, length, "mod") ||
            (call && !is_word(at, length, "not") && !is_word(at, length, "and") &&
             !is_word(at, length, "or") && !is_word(at, length, "current")))
            return false;
        if (*at == '\'' || *at == '"')
            at = strchr(at + 1, *at);
        else if (!length && !strchr("0123456789./()[]=!| \t\r\n", *at))
            return false;
        if (!at)
            return false;
        at += length ? length : 1;
    }
    return true;
}

/* Whatever may be read as a number, also inside names and quotes. */
static bool add_literals(struct likeness *likeness, const char *at)
{
    for (; *at; at++)
        if (isdigit((unsigned char)*at) && !add_constant(likeness, strtod(at, NULL)))
            return false;
    return true;
}

static bool add_expression(struct survey *survey, const struct lysc_node *context,
                           const struct lysc_node *node, const struct lyxp_expr *expression,
                           const struct lysc_prefix *prefixes)
{
    const char *text = lyxp_get_expr(expression);
    const bool equality = tests_equality(text);
    struct ly_set *atoms = NULL;
    const bool known =
        !lys_find_expr_atoms(context, node->module, expression, prefixes, 0, &atoms) &&
        !ly_set_merge(equality ? &survey->compared : &survey->judged, atoms, 0, NULL) &&
        (!equality || add_literals(survey->likeness, text));
    ly_set_free(atoms, NULL);
    return known;
}

/* Rules on whether a child may be there; of choices and cases, too, which are in no data. */
static bool add_conditions(struct survey *survey, const struct lysc_node *parent)
{
    const struct lysc_node *child;
    LY_ARRAY_COUNT_TYPE i;
    LY_LIST_FOR(lysc_node_child(parent), child)
    {
        struct lysc_when **whens = lysc_node_when(child);
        LY_ARRAY_FOR(whens, i)
        {
            if (!add_expression(survey, whens[i]->context, child, whens[i]->cond,
                                whens[i]->prefixes))
                return false;
        }
        if ((child->nodetype & (LYS_CHOICE | LYS_CASE)) && !add_conditions(survey, child))
            return false;
    }
    return true;
}

/* Whether nothing but expressions judges a node by its value. */
static bool is_ordinary(const struct lyd_node *node)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(node->schema->exts, i)
    {
        const struct lyplg_ext *plugin = node->schema->exts[i].def->plugin;
        if (plugin && plugin->node)
            return false;
    }
    if (node->schema->nodetype & LYD_NODE_TERM)
        return !((const struct lysc_node_leaf *)node->schema)->type->plugin->validate;
    return node->schema->nodetype != LYS_LIST || !lyd_parent(lyd_parent(node)) ||
           !((const struct lysc_node_list *)node->schema)->uniques;
}

/* @param seen The nodes of the schema whose rules are gathered already. */
static bool add_rules(struct survey *survey, const struct lyd_node *node, struct ly_set *seen)
{
    const struct lysc_node *schema = node->schema;
    if (!ly_set_contains(seen, (void *)schema, NULL)) {
        struct lysc_must *musts = survey->rules == LIKENESS_VALID ? lysc_node_musts(schema) : NULL;
        LY_ARRAY_COUNT_TYPE i;
        if (ly_set_add(seen, (void *)schema, 1, NULL) ||
            (survey->rules == LIKENESS_VALID && !is_ordinary(node)))
            return false;
        LY_ARRAY_FOR(musts, i)
        {
            if (!add_expression(survey, schema, schema, musts[i].cond, musts[i].prefixes))
                return false;
        }
        if (!(schema->nodetype & LYD_NODE_TERM) && !add_conditions(survey, schema))
            return false;
    }
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (!add_rules(survey, child, seen))
            return false;
    for (const struct lyd_node *shared = defaults_of(node); shared; shared = shared->next)
        if (!add_rules(survey, shared, seen))
            return false;
    return true;
}

/* Leaves. */

static bool is_above(const struct lysc_node *above, const struct lysc_node *node)
{
    for (node = node->parent; node; node = node->parent)
        if (node == above)
            return true;
    return false;
}

static bool is_last(const struct ly_set *atoms, const struct lysc_node *node)
{
    for (uint32_t i = 0; i < atoms->count; i++)
        if (is_above(node, atoms->snodes[i]))
            return false;
    return true;
}

/* A node that nothing is looked up in is looked at with all that is in it. */
static bool is_inside(const struct ly_set *atoms, const struct lysc_node *leaf)
{
    for (const struct lysc_node *above = leaf->parent; above; above = above->parent)
        if (ly_set_contains(atoms, (void *)above, NULL) && is_last(atoms, above))
            return true;
    return false;
}

static bool is_judged(const struct survey *survey, const struct lysc_node *leaf)
{
    return ly_set_contains(&survey->judged, (void *)leaf, NULL) ||
           is_inside(&survey->judged, leaf) || is_inside(&survey->compared, leaf);
}

static bool is_compared(const struct survey *survey, const struct lysc_node *leaf)
{
    return ly_set_contains(&survey->compared, (void *)leaf, NULL);
}

static bool is_number(const struct lysc_node *leaf)
{
    const LY_DATA_TYPE type = ((const struct lysc_node_leaf *)leaf)->type->basetype;
    return leaf->nodetype == LYS_LEAF &&
           (type == LY_TYPE_UINT8 || type == LY_TYPE_UINT16 || type == LY_TYPE_UINT32);
}

static bool add_demand(struct survey *survey, const struct lyd_node *leaf, size_t index)
{
    struct likeness *likeness = survey->likeness;
    const bool judged = is_judged(survey, leaf->schema);
    if (!judged && !is_compared(survey, leaf->schema))
        return true;
    struct demand demand = {
        .leaf = index, .value = lyd_get_value(leaf), .renamed = !judged && is_number(leaf->schema)};
    demand.number = strtod(demand.value, NULL);
    while (demand.first < likeness->count &&
           !(likeness->demands[demand.first].renamed &&
             likeness->demands[demand.first].number == demand.number))
        demand.first++;
    if (!array_grow(&likeness->demands, likeness->count, &likeness->room, sizeof(demand)))
        return false;
    likeness->demands[likeness->count++] = demand;
    return true;
}

/* Compared leaves that keep their values: all but the numbers among the leaves that may differ. */
static bool add_values(struct survey *survey, const struct lyd_node *node,
                       const struct lyd_node *const *leaves, size_t count)
{
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (!add_values(survey, child, leaves, count))
            return false;
    for (const struct lyd_node *shared = defaults_of(node); shared; shared = shared->next)
        if (!add_values(survey, shared, leaves, count))
            return false;
    if (!(node->schema->nodetype & LYD_NODE_TERM) || !is_compared(survey, node->schema))
        return true;
    while (count && leaves[count - 1] != node)
        count--;
    return (count && is_number(node->schema) && !is_judged(survey, node->schema)) ||
           add_constant(survey->likeness, strtod(lyd_get_value(node), NULL));
}

struct likeness *likeness_new(const struct entry *model, enum likeness_rules rules,
                              const struct lyd_node *const *leaves, size_t count)
{
    struct survey survey = {.likeness = calloc(1, sizeof(struct likeness)), .rules = rules};
    struct ly_set seen = {0};
    bool known = survey.likeness && add_rules(&survey, model->node, &seen) &&
                 add_values(&survey, model->node, leaves, count);
    for (size_t i = 0; i < count && known; i++)
        known = add_demand(&survey, leaves[i], i);
    ly_set_erase(&seen, NULL);
    ly_set_erase(&survey.compared, NULL);
    ly_set_erase(&survey.judged, NULL);
    if (known)
        return survey.likeness;
    likeness_free(survey.likeness);
    return NULL;
}

void likeness_free(struct likeness *likeness)
{
    if (!likeness)
        return;
    free(likeness->demands);
    free(likeness->constants);
    free(likeness);
}

/* The number that a like entry has for a demand; -1 if its text is not a number's canonical one. */
static double number_of(const struct demand *demand, const struct span *values)
{
    const struct span *value = &values[demand->leaf];
    double number = 0;
    if (!value->text)
        return demand->number;
    if (!value->length || value->length > DIGITS_MAX || (value->length > 1 && *value->text == '0'))
        return -1;
    for (size_t i = 0; i < value->length; i++) {
        if (!isdigit((unsigned char)value->text[i]))
            return -1;
        number = number * 10 + (value->text[i] - '0');
    }
    return number;
}

/* Whether a number is equal to the same other numbers and constants as the model's is. */
static bool keeps_equalities(const struct likeness *likeness, size_t at, const struct span *values)
{
    const struct demand *demand = &likeness->demands[at];
    const double number = number_of(demand, values);
    if (number < 0)
        return false;
    if (demand->first < at)
        return number == number_of(&likeness->demands[demand->first], values);
    for (size_t i = 0; i < likeness->constant_count && number != demand->number; i++)
        if (likeness->constants[i] == number || likeness->constants[i] == demand->number)
            return false;
    for (size_t i = 0; i < at; i++)
        if (likeness->demands[i].renamed && likeness->demands[i].first == i &&
            number_of(&likeness->demands[i], values) == number)
            return false;
    return true;
}

bool likeness_holds(const struct likeness *likeness, const struct span *values)
{
    for (size_t i = 0; i < likeness->count; i++) {
        const struct demand *demand = &likeness->demands[i];
        const struct span *value = &values[demand->leaf];
        if (demand->renamed ? !keeps_equalities(likeness, i, values)
                            : value->text && !is_word(value->text, value->length, demand->value))
            return false;
    }
    return true;
}
