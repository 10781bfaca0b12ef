#include "agent/restconf/syntax/patch.h"

#include <stdlib.h>
#include <string.h>

#include "agent/restconf/syntax/decode.h"
#include "agent/restconf/syntax/query.h"
#include "agent/restconf/syntax/step.h"

/* Maps the operations of RFC 8072, 2.5 to NETCONF's edit operations. */
static const struct operation {
    const char *name, *as;
    bool has_value, has_place;
} operations[] = {
    {"create", "create", true, false},  {"delete", "delete", false, false},
    {"insert", "create", true, true},   {"merge", "merge", true, false},
    {"move", "merge", false, true},     {"replace", "replace", true, false},
    {"remove", "remove", false, false},
};

/*
 * Indexes and names of the children of "yang-patch" and of "edit". In each array, all names but the
 * last are leaves.
 */
enum { PATCH_ID, PATCH_COMMENT, PATCH_EDIT };
static const char *const patch_names[] = {"patch-id", "comment", "edit", NULL};
enum { EDIT_ID, EDIT_OPERATION, EDIT_TARGET, EDIT_POINT, EDIT_WHERE, EDIT_VALUE };
static const char *const edit_names[] = {"edit-id", "operation", "target", "point",
                                         "where",   "value",     NULL};

static bool is_named(const struct element *element, const char *name)
{
    return element_is(element, &(struct element_name){name, PATCH_MODULE, PATCH_NAMESPACE});
}

/*
 * Match the children of an element to the given names.
 * @param mandatory The number of names, counted from the first, that must be present.
 * @param[out] found The child for each name. For the list "edit", it is the first entry.
 */
static enum outcome sort_children(const struct element *parent, const char *const *names,
                                  size_t mandatory, const struct element **found, struct error *err)
{
    if (element_expect_inner(parent, err) != DONE)
        return REFUSED;
    for (const struct element *child = parent->child; child; child = child->next) {
        size_t i = 0;
        while (names[i] && !is_named(child, names[i]))
            i++;
        if (!names[i])
            return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "There is no node \"%s\" in %s.",
                          child->name, parent->name);
        if (found[i] && !is_named(child, "edit"))
            return refuse(err, TAG_BAD_ELEMENT, NULL, "%s is given twice.", names[i]);
        if (names[i + 1] && (child->child || (!child->xml && child->kind != JSON_KIND_STRING)))
            return refuse(err, TAG_INVALID_VALUE, NULL, "%s is a string.", names[i]);
        if (!found[i])
            found[i] = child;
    }
    for (size_t i = 0; i < mandatory; i++)
        if (!found[i])
            return refuse(err, TAG_MISSING_ELEMENT, NULL, "The %s lacks its %s.", parent->name,
                          names[i]);
    return DONE;
}

static const char *text_of(const struct element *element)
{
    return element ? element->text : NULL;
}

/* One edit. */

/*
 * Return the operation of an edit. Return NULL and set `err` if the operation is unknown or does
 * not fit the rest of the edit.
 */
static const struct operation *find_operation(const struct element *const *parts, struct error *err)
{
    const char *name = text_of(parts[EDIT_OPERATION]), *where = text_of(parts[EDIT_WHERE]);
    const struct element *value = parts[EDIT_VALUE];
    const struct operation *operation = NULL;
    for (size_t i = 0; name && i < COUNT(operations); i++)
        if (!strcmp(operations[i].name, name))
            operation = &operations[i];
    if (!operation)
        refuse(err, TAG_INVALID_VALUE, NULL,
               "The operation may be create, delete, insert, merge, move, replace or remove.");
    else if (operation->has_value && !value)
        refuse(err, TAG_MISSING_ELEMENT, NULL, "The operation %s needs a value.", name);
    else if (!operation->has_value && value)
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "The operation %s takes no value.", name);
    else if (!operation->has_place && (where || parts[EDIT_POINT]))
        refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "Only insert and move take where and point.");
    else if (where && !query_has_value(QUERY_INSERT, where))
        refuse(err, TAG_INVALID_VALUE, NULL, "where may be first, last, before or after.");
    else if (value && (!value->child || value->child->next))
        refuse(err, TAG_INVALID_VALUE, NULL, "The value must hold exactly one node: the target.");
    else
        return operation;
    return NULL;
}

static enum outcome find_target(const struct models *models, const char *resource,
                                const char *offset, struct target *target, struct error *err)
{
    enum outcome outcome = path_follow(models, resource, target, err);
    if (outcome == DONE)
        outcome = path_follow(models, offset, target, err);
    if (outcome == DONE && !target->schema)
        outcome = refuse(err, TAG_INVALID_VALUE, NULL, "An edit cannot be of the whole datastore.");
    return outcome == DONE ? step_check_target(target, err) : outcome;
}

static enum outcome make_step(const struct models *models, const char *resource,
                              const struct element *const *parts, struct edit_step *step,
                              struct error *err)
{
    struct target target = {0}, point = {0};
    const struct operation *operation = find_operation(parts, err);
    if (!operation)
        return REFUSED;
    const char *where = parts[EDIT_WHERE] ? parts[EDIT_WHERE]->text : "last";
    const struct step_order order = {.operation = operation->as,
                                     .must_exist = operation->has_place && !operation->has_value,
                                     .where = operation->has_place ? where : NULL,
                                     .point = parts[EDIT_POINT] ? &point : NULL};
    enum outcome outcome = find_target(models, resource, text_of(parts[EDIT_TARGET]), &target, err);
    if (outcome == DONE && parts[EDIT_POINT])
        outcome = find_target(models, resource, parts[EDIT_POINT]->text, &point, err);
    if (outcome == DONE && parts[EDIT_VALUE])
        outcome = decode_target(models, &target, parts[EDIT_VALUE]->child, err);
    if (outcome == DONE)
        outcome = step_make(&target, &order, step, err);
    step->edit = target.tree;
    target_clear(&point);
    return outcome;
}

static enum outcome read_edit(const struct models *models, const char *resource,
                              const struct element *edit, struct patch *patch, struct error *err)
{
    const struct element *parts[EDIT_VALUE + 1] = {0};
    enum outcome outcome = sort_children(edit, edit_names, EDIT_TARGET + 1, parts, err);
    const char *id = patch->refused = text_of(parts[EDIT_ID]);
    for (size_t i = 1; outcome == DONE && id && i < patch->count; i++)
        if (patch->edit_ids[i] && !strcmp(patch->edit_ids[i], id))
            outcome = refuse(err, TAG_INVALID_VALUE, NULL, "Two edits have this edit-id.");
    if (outcome != DONE)
        return outcome;
    patch->edit_ids[patch->count] = id;
    return make_step(models, resource, parts, &patch->steps[patch->count++], err);
}

/* The patch. */

/*
 * Allocate patch->steps, and add the first step: an edit that changes nothing, but is rejected if
 * the resource in the URL is missing (RFC 8072, 2.1).
 */
static enum outcome begin_steps(const struct models *models, const char *resource, size_t edits,
                                struct patch *patch, struct error *err)
{
    struct target target = {0};
    patch->steps = xcalloc(edits + 1, sizeof(*patch->steps));
    patch->edit_ids = xcalloc(edits + 1, sizeof(*patch->edit_ids));
    const enum outcome outcome = path_follow(models, resource, &target, err);
    patch->steps[patch->count++] =
        (struct edit_step){.edit = target.tree, .operation = DEFAULT_NONE};
    return outcome;
}

static bool is_edit(const struct element *element)
{
    return is_named(element, "edit") && element->kind != JSON_KIND_NONE;
}

enum outcome patch_read(const struct models *models, const char *resource,
                        const struct element *top, struct patch *patch, struct error *err)
{
    static const struct element_name name = {"yang-patch", PATCH_MODULE, PATCH_NAMESPACE};
    const struct element *parts[PATCH_EDIT + 1] = {0};
    size_t edits = 0;
    if (element_expect(top, &name, err) != DONE ||
        sort_children(top, patch_names, PATCH_ID + 1, parts, err) != DONE)
        return REFUSED;
    patch->id = text_of(parts[PATCH_ID]);
    patch->comment = text_of(parts[PATCH_COMMENT]);
    for (const struct element *edit = parts[PATCH_EDIT]; edit; edit = edit->next)
        edits += is_edit(edit);
    if (edits > PATCH_EDITS_MAX)
        return refuse(
            err, TAG_TOO_BIG, NULL,
            "A patch has at most %d edits: merge many entries by one edit of their parent.",
            PATCH_EDITS_MAX);
    enum outcome outcome = begin_steps(models, resource, edits, patch, err);
    for (const struct element *edit = parts[PATCH_EDIT]; edit && outcome == DONE; edit = edit->next)
        if (is_edit(edit))
            outcome = read_edit(models, resource, edit, patch, err);
    if (outcome == DONE)
        patch->refused = NULL;
    return outcome;
}

void patch_clear(struct patch *patch)
{
    for (size_t i = 0; i < patch->count; i++)
        lyd_free_all(patch->steps[i].edit);
    free(patch->steps);
    free(patch->edit_ids);
    *patch = (struct patch){0};
}
