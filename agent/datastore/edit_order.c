/*
 * Edits of user-ordered lists (RFC 7950, 7.7.9 and 7.8.6).
 */
#include "agent/datastore/edit_order.h"

#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/edit.h"

const char *edit_attribute(const struct lyd_node *node, const char *module, const char *name)
{
    const struct lyd_meta *meta;
    LY_LIST_FOR(node->meta, meta)
    {
        if (!strcmp(meta->name, name) && !strcmp(meta->annotation->module->name, module))
            return lyd_get_meta_value(meta);
    }
    return NULL;
}

/* Return the name of the attribute that identifies the sibling for insert="before" or "after". */
static const char *anchor_attribute(const struct lyd_node *edit)
{
    return edit->schema->nodetype == LYS_LIST ? "key" : "value";
}

/* The sibling that insert="before|after" names by its value or its key predicates. */
static struct lyd_node *anchor_of(struct lyd_node *target, const struct lyd_node *edit)
{
    const char *name = edit_attribute(edit, "yang", anchor_attribute(edit));
    struct lyd_node *anchor = NULL;
    if (name)
        lyd_find_sibling_val(lyd_child(target), edit->schema, name, strlen(name), &anchor);
    return anchor;
}

static enum outcome refuse_anchor(const struct lyd_node *edit, const char *insert,
                                  struct error *err)
{
    const char *attribute = anchor_attribute(edit);
    if (edit_attribute(edit, "yang", attribute)) {
        edit_refuse(edit, TAG_BAD_ATTRIBUTE, err, "There is no <%s> to insert this one %s.",
                    LYD_NAME(edit), insert);
        error_set_app_tag(err, "missing-instance");
    } else {
        edit_refuse(edit, TAG_MISSING_ATTRIBUTE, err,
                    "To be inserted %s another <%s>, it needs an attribute %s that names that one.",
                    insert, LYD_NAME(edit), attribute);
    }
    if (err && !err->detail)
        err->detail = xstrdup(attribute);
    return REFUSED;
}

/* Put a new instance of a user-ordered list where the edit wants it (RFC 7950, 7.7.9, 7.8.6). */
enum outcome edit_insert_ordered(struct lyd_node *target, struct lyd_node *node,
                                 const struct lyd_node *edit, struct error *err)
{
    const char *insert = edit_attribute(edit, "yang", "insert");
    struct lyd_node *first = NULL;
    if (insert && (!strcmp(insert, "before") || !strcmp(insert, "after"))) {
        struct lyd_node *anchor = anchor_of(target, edit);
        if (!anchor || anchor == node)
            return refuse_anchor(edit, insert, err);
        if (node->parent)
            lyd_unlink_tree(node);
        if (!strcmp(insert, "before") ? lyd_insert_before(anchor, node)
                                      : lyd_insert_after(anchor, node))
            return fail_memory(err);
        return DONE;
    }
    if (node->parent && !insert)
        return DONE;
    if (node->parent)
        lyd_unlink_tree(node);
    lyd_find_sibling_val(lyd_child(target), edit->schema, NULL, 0, &first);
    if (insert && !strcmp(insert, "first") && first)
        return lyd_insert_before(first, node) ? fail_memory(err) : DONE;
    return lyd_insert_child(target, node) ? fail_memory(err) : DONE;
}

const struct lyd_node *edit_next_kept(const struct lyd_node *node, const struct lyd_node *other)
{
    for (; node && other; node = next_of_name(node)) {
        const struct lyd_node *twin = edit_twin(node, lyd_parent(other));
        if (edit_exists(node) && edit_exists(twin) &&
            (twin == other || child_precedes(other, twin)))
            return node;
    }
    return NULL;
}

enum outcome edit_check_order(const struct lyd_node *edit, struct error *err)
{
    static const char *const names[] = {"insert", "key", "value"};
    bool ordered = lysc_is_userordered(edit->schema);
    for (size_t i = 0; i < COUNT(names); i++) {
        bool fits = ordered && (!i || !strcmp(names[i], anchor_attribute(edit)));
        if (fits || !edit_attribute(edit, "yang", names[i]))
            continue;
        if (ordered)
            edit_refuse(edit, TAG_UNKNOWN_ATTRIBUTE, err,
                        "Another <%s> is named by the attribute %s, not by %s.", LYD_NAME(edit),
                        anchor_attribute(edit), names[i]);
        else
            edit_refuse(edit, TAG_UNKNOWN_ATTRIBUTE, err,
                        "<%s> has no order that could be set: leave the attribute %s out.",
                        LYD_NAME(edit), names[i]);
        if (err && !err->detail)
            err->detail = xstrdup(names[i]);
        return REFUSED;
    }
    return DONE;
}

enum outcome edit_refuse_bare(const char *name, struct error *err)
{
    bool order = !strcmp(name, "insert");
    refuse(err, TAG_UNKNOWN_ATTRIBUTE, NULL,
           "An attribute %s has no namespace: declare xmlns:%s=\"%s\", and write %s:%s.", name,
           order ? "yang" : "nc",
           order ? "urn:ietf:params:xml:ns:yang:1" : "urn:ietf:params:xml:ns:netconf:base:1.0",
           order ? "yang" : "nc", name);
    if (err && !err->detail)
        err->detail = strdup(name);
    if (err && !err->element)
        err->element = xstrdup("config");
    return REFUSED;
}
