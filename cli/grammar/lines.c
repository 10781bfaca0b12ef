/*
 * Print configuration as lines.
 */
#include "cli/grammar/lines.h"

#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/line.h"
#include "cli/grammar/member_line.h"
#include "cli/grammar/pairs.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"
#include "cli/grammar/withheld.h"

/* Leaves continue on a new line when a line would get wider than this. */
#define WIDTH 100

/*
 * The state of the printer. Each line starts with `mark`, followed by the words of the path to its
 * node.
 */
struct writer {
    FILE *out;
    struct place place;
    char *way;        /* The words of the current path, with a trailing space. Owned. */
    const char *mark; /* The prefix of each line. */
    const char *end;  /* The suffix of each line. */
    size_t width;     /* The width of the unfinished line, or 0 if there is none. */
    bool secrets;     /* Write secrets like any other value. */
    bool any;         /* Whether anything was written. */
};

static void end_line(struct writer *writer)
{
    if (writer->width)
        fprintf(writer->out, "%s\n", writer->end);
    writer->width = 0;
}

static void begin_line(struct writer *writer, const char *comment)
{
    end_line(writer);
    size_t length = strlen(writer->way);
    /* Omit the path's trailing space, as nothing may follow. */
    fprintf(writer->out, "%s%s%.*s", writer->mark, comment, length ? (int)length - 1 : 0,
            writer->way);
    writer->width = length ? length : 1;
    writer->any = true;
}

/* Append a leaf to the line of its siblings, or start a new line for it. */
static void write_leaf(struct writer *writer, const struct lyd_node *leaf, bool *begun)
{
    struct capture words;
    FILE *out = capture_begin(&words);
    place_write_name(out, &writer->place, leaf->schema);
    if (!value_is_absent(leaf->schema)) {
        fputc(' ', out);
        value_write(out, leaf);
    }
    AUTO_FREE char *text = capture_end(&words);
    if (!*begun || writer->width + words.size > WIDTH)
        begin_line(writer, "");
    fprintf(writer->out, "%s%s", *writer->way ? " " : "", text);
    writer->width += words.size + 1;
    *begun = true;
}

/* Write a comment with only the name of a secret. */
static void write_secret(struct writer *writer, const struct lyd_node *node)
{
    if (node->prev->next && node->prev->schema == node->schema)
        return; /* Write the comment only for the first entry of a list. */
    begin_line(writer, "# ");
    fprintf(writer->out, "%s%s" WITHHELD_COMMENT, *writer->way ? " " : "", node->schema->name);
    end_line(writer);
}

/* Return the current path, extended by a node's name and keys. */
static char *way_into(const struct writer *writer, const struct lyd_node *node)
{
    struct capture way;
    FILE *out = capture_begin(&way);
    fputs(writer->way, out);
    place_write_name(out, &writer->place, node->schema);
    fputc(' ', out);
    const struct lyd_node *key = lyd_child(node);
    for (; node->schema->nodetype == LYS_LIST && key && key->schema && key->schema->flags & LYS_KEY;
         key = key->next) {
        value_write(out, key);
        fputc(' ', out);
    }
    return capture_end(&way);
}

/*
 * Extend the writer's path by a node, until leave_node(). The path omits a list's top-level
 * container if the list's name is unambiguous without it.
 */
static void enter_node(struct writer *writer, const struct lyd_node *node, struct writer *before)
{
    struct place top = {.ctx = writer->place.ctx};
    *before = *writer;
    if (node->schema->nodetype == LYS_LIST && writer->place.in &&
        !lysc_data_parent(writer->place.in) && place_is_short(&top, node->schema)) {
        writer->place = top;
        writer->way = "";
    }
    writer->way = way_into(writer, node);
    writer->place.in = node->schema;
}

static void leave_node(struct writer *writer, const struct writer *before)
{
    end_line(writer);
    free(writer->way);
    writer->way = before->way;
    writer->place = before->place;
}

static bool is_shown(const struct lyd_node *node)
{
    return node->schema && node->schema->flags & LYS_CONFIG_W && !(node->flags & LYD_DEFAULT) &&
           !(node->schema->flags & LYS_KEY);
}

static bool is_hidden(const struct writer *writer, const struct lyd_node *node)
{
    return !writer->secrets && place_is_secret(node->schema);
}

/* Return whether printing a node gives at least one configuration line. */
static bool has_lines(const struct writer *writer, const struct lyd_node *node)
{
    const struct lyd_node *child = lyd_child(node);
    if (!is_shown(node) || is_hidden(writer, node))
        return false;
    if (node->schema->nodetype != LYS_CONTAINER || node->schema->flags & LYS_PRESENCE)
        return true;
    while (child && !has_lines(writer, child))
        child = child->next;
    return child;
}

static void write_node(struct writer *writer, const struct lyd_node *node);

/*
 * Write sibling nodes: first the leaves, then the containers and lists.
 * @param needs_line Whether to write a line even without content, so that reading the output
 *     creates the parent.
 */
static void write_children(struct writer *writer, const struct lyd_node *siblings, bool needs_line)
{
    const struct lyd_node *node;
    bool begun = false, below = false;
    LY_LIST_FOR(siblings, node)
    {
        if (is_shown(node) && node->schema->nodetype & LYD_NODE_TERM && !is_hidden(writer, node))
            write_leaf(writer, node, &begun);
        else
            below = below || has_lines(writer, node);
    }
    if (!begun && !below && needs_line)
        begin_line(writer, "");
    end_line(writer);
    LY_LIST_FOR(siblings, node)
    {
        if (!is_shown(node))
            continue;
        if (is_hidden(writer, node))
            write_secret(writer, node);
        else if (!(node->schema->nodetype & LYD_NODE_TERM))
            write_node(writer, node);
    }
}

/*
 * Write the "--member NAME ..." line for a setting that applies to only one group member.
 * @param tree The setting, as member_line_tree() returns it.
 */
static void write_for_member(struct writer *writer, const char *member, const struct lyd_node *tree)
{
    struct writer own = *writer;
    struct capture prefix;
    FILE *out = capture_begin(&prefix);
    fprintf(out, "%s" MEMBER_LINE_OPTION " ", writer->mark);
    word_write(out, member);
    fputc(' ', out);
    AUTO_FREE char *mark = capture_end(&prefix);
    end_line(writer);
    own.place = (struct place){.ctx = writer->place.ctx};
    own.way = "";
    own.mark = mark;
    own.width = 0;
    write_children(&own, tree, false);
    writer->any = true;
}

/*
 * Write a device group's per-member setting (an entry of member-value or placement) as the
 * "--member" lines that create it.
 * @param other Another version of the entry, whose lines are left out. May be NULL.
 * @return false, without writing anything, if no such lines can create the node.
 */
static bool write_row(struct writer *writer, const struct lyd_node *row,
                      const struct lyd_node *other)
{
    AUTO_TREE struct lyd_node *tree = member_line_tree(row);
    const struct lyd_node *leaf;
    bool same_value = true;
    LY_LIST_FOR(tree ? lyd_child(row) : NULL, leaf)
    {
        if (!strcmp(LYD_NAME(leaf), "value"))
            same_value = pair_same(lyd_child(other), leaf);
    }
    LY_LIST_FOR(tree ? lyd_child(row) : NULL, leaf)
    {
        if (!strcmp(LYD_NAME(leaf), "member") && !(same_value && pair_same(lyd_child(other), leaf)))
            write_for_member(writer, lyd_get_value(leaf), tree);
    }
    return tree != NULL;
}

static void write_node(struct writer *writer, const struct lyd_node *node)
{
    struct writer before;
    if (!(node->schema->nodetype & (LYS_CONTAINER | LYS_LIST)) || write_row(writer, node, NULL))
        return;
    enter_node(writer, node, &before);
    write_children(writer, lyd_child(node),
                   node->schema->nodetype == LYS_LIST || node->schema->flags & LYS_PRESENCE);
    leave_node(writer, &before);
}

static struct writer writer_of(FILE *out, const struct lyd_node *tree)
{
    return (struct writer){.out = out,
                           .place = {.ctx = tree ? LYD_CTX(tree) : NULL},
                           .way = "",
                           .mark = "",
                           .end = ""};
}

void lines_write(FILE *out, const struct lyd_node *tree)
{
    struct writer writer = writer_of(out, tree);
    write_children(&writer, tree, false);
}

void lines_write_with_secrets(FILE *out, const struct lyd_node *tree)
{
    struct writer writer = writer_of(out, tree);
    writer.secrets = true;
    write_children(&writer, tree, false);
}

/* Printing differences. */

/* Write the leaves that `others` lacks, or has with a different value. */
static void write_changed_leaves(struct writer *writer, const struct lyd_node *siblings,
                                 const struct lyd_node *others)
{
    const struct lyd_node *node;
    bool begun = false;
    LY_LIST_FOR(siblings, node)
    {
        if (is_shown(node) && node->schema->nodetype & LYD_NODE_TERM && !is_hidden(writer, node) &&
            !pair_same(others, node))
            write_leaf(writer, node, &begun);
    }
    end_line(writer);
}

static void write_changed_secrets(struct writer *writer, const struct lyd_node *siblings,
                                  const struct lyd_node *others)
{
    const struct lyd_node *node, *other;
    LY_LIST_FOR(siblings, node)
    {
        if (!is_shown(node) || !is_hidden(writer, node))
            continue;
        other = pair_of(others, node);
        if (!other || lyd_compare_single(node, other, LYD_COMPARE_FULL_RECURSION)) {
            begin_line(writer, "# ");
            fprintf(writer->out, " %s, which is not shown", node->schema->name);
            end_line(writer);
        }
    }
}

/* Write a comment for each user-ordered list whose order differs from that in `others`. */
static void write_order(struct writer *writer, const struct lyd_node *siblings,
                        const struct lyd_node *others)
{
    const struct lyd_node *node;
    LY_LIST_FOR(siblings, node)
    {
        if (!is_shown(node) || (node->prev->next && node->prev->schema == node->schema) ||
            !pair_reordered(others, node))
            continue;
        begin_line(writer, "# ");
        fprintf(writer->out, " %s: the order is another one", node->schema->name);
        end_line(writer);
    }
}

struct marks {
    const char *removed;
    const char *added;
};

static void write_one_side(struct writer *writer, const char *mark, const struct lyd_node *siblings,
                           const struct lyd_node *others)
{
    const struct lyd_node *node;
    writer->mark = mark;
    write_changed_leaves(writer, siblings, others);
    write_changed_secrets(writer, siblings, others);
    LY_LIST_FOR(siblings, node)
    {
        if (is_shown(node) && !(node->schema->nodetype & LYD_NODE_TERM) &&
            !is_hidden(writer, node) && !pair_of(others, node))
            write_node(writer, node);
    }
}

/*
 * Write the removed and added "--member" lines for a changed per-member setting. Return false if
 * the old or the new version cannot be written as such lines.
 */
static bool write_changed_row(struct writer *writer, const struct marks *marks,
                              const struct lyd_node *old, const struct lyd_node *new)
{
    AUTO_TREE struct lyd_node *tree = member_line_tree(new);
    writer->mark = marks->removed;
    if (!tree || !write_row(writer, old, new))
        return false;
    writer->mark = marks->added;
    return write_row(writer, new, old);
}

static void write_difference(struct writer *writer, const struct marks *marks,
                             const struct lyd_node *old, const struct lyd_node *new)
{
    const struct lyd_node *node, *other;
    struct writer before;
    write_one_side(writer, marks->removed, old, new);
    write_one_side(writer, marks->added, new, old);
    write_order(writer, new, old);
    LY_LIST_FOR(new, node)
    {
        other =
            is_shown(node) && !(node->schema->nodetype & LYD_NODE_TERM) && !is_hidden(writer, node)
                ? pair_of(old, node)
                : NULL;
        if (!other || write_changed_row(writer, marks, other, node))
            continue;
        enter_node(writer, node, &before);
        write_difference(writer, marks, lyd_child(other), lyd_child(node));
        leave_node(writer, &before);
    }
}

bool lines_write_difference(FILE *out, const struct lyd_node *old, const struct lyd_node *new,
                            const struct lines_style *style)
{
    struct marks marks = {style && style->removed ? style->removed : "- ",
                          style && style->added ? style->added : "+ "};
    struct writer writer = writer_of(out, old ? old : new);
    writer.secrets = style && style->secrets;
    writer.end = style && style->end ? style->end : "";
    write_difference(&writer, &marks, old, new);
    return writer.any;
}
