/*
 * Forms of entries.
 */
#include "agent/datastore/form.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/likeness.h"
#include "agent/datastore/plain.h"
#include "agent/schema/libyang.h"
#include "base/array.h"

/* So many forms are kept; and after so many tries it is given up to look for more. */
#define FORMS_MAX 16
#define TRIES_MAX 64

/* A node of a walk from parents to children; without either, the end of the children of one. */
struct step {
    const struct lysc_node *schema;
    const struct lyd_node *node;
};

struct walk {
    struct step *steps; /* owned */
    size_t count, room;
};

struct form {
    struct entry *model;       /* a valid entry of the form; one reference */
    struct walk walk;          /* of what the edit gave, in the model */
    struct likeness *likeness; /* of the leaves among the steps; owned */
    struct span *values;       /* for each of those, its value in the instance at hand; owned */
};

struct forms {
    const struct schema *schema;
    struct form forms[FORMS_MAX];
    size_t count, tries;
    struct walk at_hand; /* of the instance that was looked at last */
};

bool forms_serve(const struct schema *schema, const struct unit *unit)
{
    return unit->list && !schema->rules[unit->rank].whole;
}

struct forms *forms_new(const struct schema *schema)
{
    struct forms *forms = calloc(1, sizeof(*forms));
    if (forms)
        forms->schema = schema;
    return forms;
}

static void form_clear(struct form *form)
{
    entry_unref(form->model);
    free(form->walk.steps);
    likeness_free(form->likeness);
    free(form->values);
    *form = (struct form){0};
}

void forms_free(struct forms *forms)
{
    if (!forms)
        return;
    for (size_t i = 0; i < forms->count; i++)
        form_clear(&forms->forms[i]);
    free(forms->at_hand.steps);
    free(forms);
}

/* Walks. */

static bool add_step(struct walk *walk, const struct lyd_node *node)
{
    if (!array_grow(&walk->steps, walk->count, &walk->room, sizeof(*walk->steps)))
        return false;
    walk->steps[walk->count++] = (struct step){node ? node->schema : NULL, node};
    return true;
}

/* Of the values that one node may have many of, none may be there twice. */
static bool is_twice(const struct lyd_node *node)
{
    const struct lysc_node *schema = node->schema;
    bool beside = (node->next && node->next->schema == schema) ||
                  (node->prev->next && node->prev->schema == schema);
    struct lyd_node *found;
    if (!beside)
        return false;
    return !(schema->nodetype & (LYS_LIST | LYS_LEAFLIST)) ||
           lyd_find_sibling_first(node, node, &found) || found != node;
}

static bool add_node(struct walk *walk, const struct lyd_node *node);

static bool add_children(struct walk *walk, const struct lyd_node *node)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (!child->schema || is_twice(child) || !add_node(walk, child))
            return false;
    }
    return add_step(walk, NULL);
}

/* The operation of the instance itself is the edit's business. */
static bool has_attributes(const struct walk *walk, const struct lyd_node *node)
{
    if (!walk->count && node->meta && !node->meta->next && !strcmp(node->meta->name, "operation"))
        return false;
    return libyang_has_metadata(node);
}

/* A node of an edit; false if it is not of a kind that a form has. */
static bool add_node(struct walk *walk, const struct lyd_node *node)
{
    if (!node->schema || has_attributes(walk, node) || (node->flags & (LYD_DEFAULT | LYD_EXT)) ||
        !(node->schema->nodetype & (LYD_NODE_TERM | LYS_CONTAINER | LYS_LIST)) ||
        !add_step(walk, node))
        return false;
    return node->schema->nodetype & LYD_NODE_TERM || add_children(walk, node);
}

/* The same walk over a valid entry, past its defaults. */
static bool add_given(struct walk *walk, const struct lyd_node *node)
{
    if (node->flags & LYD_DEFAULT)
        return true;
    if (!add_step(walk, node))
        return false;
    if (node->schema->nodetype & LYD_NODE_TERM)
        return true;
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (!add_given(walk, child))
            return false;
    }
    return add_step(walk, NULL);
}

static bool same_elements(const struct walk *a, const struct walk *b)
{
    if (a->count != b->count)
        return false;
    for (size_t i = 0; i < a->count; i++)
        if (a->steps[i].schema != b->steps[i].schema)
            return false;
    return true;
}

static bool is_leaf(const struct step *step)
{
    return step->schema && (step->schema->nodetype & LYD_NODE_TERM);
}

static bool like_values(const struct form *form, const struct walk *walk)
{
    size_t count = 0;
    for (size_t i = 0; i < walk->count; i++) {
        const char *value = is_leaf(&walk->steps[i]) ? lyd_get_value(walk->steps[i].node) : NULL;
        if (value)
            form->values[count++] = (struct span){value, strlen(value)};
    }
    return likeness_holds(form->likeness, form->values);
}

const struct form *form_find(struct forms *forms, const struct lyd_node *node)
{
    struct walk *walk = &forms->at_hand;
    walk->count = 0;
    if (!forms->count || !add_node(walk, node))
        return NULL;
    for (size_t i = 0; i < forms->count; i++)
        if (same_elements(&forms->forms[i].walk, walk) && like_values(&forms->forms[i], walk))
            return &forms->forms[i];
    return NULL;
}

static bool find_likeness(struct form *form)
{
    const struct lyd_node **leaves = calloc(form->walk.count, sizeof(*leaves));
    size_t count = 0;
    form->values = calloc(form->walk.count, sizeof(*form->values));
    for (size_t i = 0; leaves && i < form->walk.count; i++)
        if (is_leaf(&form->walk.steps[i]))
            leaves[count++] = form->walk.steps[i].node;
    if (leaves && form->values)
        form->likeness = likeness_new(form->model, LIKENESS_VALID, leaves, count);
    free(leaves);
    return form->likeness;
}

bool form_try(struct forms *forms)
{
    return forms->count < FORMS_MAX && forms->tries++ < TRIES_MAX;
}

void form_learn(struct forms *forms, const struct lyd_node *node, struct entry *entry)
{
    struct form form = {.model = entry_ref(entry)};
    forms->at_hand.count = 0;
    if (add_node(&forms->at_hand, node) && add_given(&form.walk, entry->node) &&
        same_elements(&form.walk, &forms->at_hand) && find_likeness(&form))
        forms->forms[forms->count++] = form;
    else
        form_clear(&form);
}

/* Making an entry's tree. */

/* Put a new node before a child, or behind all; plain.h says why not by libyang. */
static void link_child(struct lyd_node *parent, struct lyd_node *before, struct lyd_node *node)
{
    struct lyd_node_inner *inner = (struct lyd_node_inner *)parent;
    struct lyd_node *first = inner->child;
    node->parent = inner;
    node->next = before;
    node->prev = before ? before->prev : first ? first->prev : node;
    if (before)
        before->prev = node;
    else if (first)
        first->prev = node;
    if (!first || before == first)
        inner->child = node;
    else
        node->prev->next = node;
}

/* Give a node the marks of its model, and the defaults that the model has. */
static bool complete(struct lyd_node *node, const struct lyd_node *model)
{
    node->flags = model->flags;
    if (node->schema->nodetype & LYD_NODE_TERM)
        return true;
    struct lyd_node *child = lyd_child(node), *copy;
    const struct lyd_node *like;
    if (!plain_node(node))
        return false;
    LY_LIST_FOR(lyd_child(model), like)
    {
        if (!(like->flags & LYD_DEFAULT)) {
            if (!complete(child, like))
                return false;
            child = child->next;
        } else if (!lyd_dup_single(like, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &copy)) {
            link_child(node, child, copy);
        } else {
            return false;
        }
    }
    return true;
}

struct lyd_node *form_make(const struct form *form, struct lyd_node *node, bool take)
{
    const struct lyd_node *model = form->model->tree;
    struct lyd_node *tree = NULL;
    if (lyd_dup_single(model, NULL, LYD_DUP_WITH_FLAGS, &tree))
        return NULL;
    if (take && !node->meta)
        lyd_unlink_tree(node);
    else if (lyd_dup_single(node, NULL, LYD_DUP_RECURSIVE | LYD_DUP_NO_META, &node))
        node = NULL;
    if (!node || lyd_insert_child(tree, node)) {
        lyd_free_tree(node);
        lyd_free_tree(tree);
        return NULL;
    }
    if (complete(node, form->model->node))
        return tree;
    lyd_free_tree(tree);
    return NULL;
}
