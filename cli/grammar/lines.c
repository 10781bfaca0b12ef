/*
 * Configuration as lines.
 */
#include "cli/grammar/lines.h"

#include <stdlib.h>
#include <string.h>

#include "cli/grammar/pairs.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"
#include "cli/grammar/withheld.h"

/* A line goes on in another one when it is wider than this. */
#define WIDTH 100

/* What is being written: a line begins with a mark and the words that lead to its place. */
struct writer {
    FILE *out;
    struct place place;
    char *way;        /* The words to the place, with a space behind them; owned. */
    const char *mark; /* In front of each line. */
    const char *end;  /* Behind each line. */
    size_t width;     /* Of the line that is open; 0: none is. */
    bool secrets;     /* They are written as any other value. */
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
    /* Without the space, if nothing follows. */
    fprintf(writer->out, "%s%s%.*s", writer->mark, comment, length ? (int)length - 1 : 0,
            writer->way);
    writer->width = length ? length : 1;
    writer->any = true;
}

/* A leaf behind others of its place, or in a line of its own. */
static void write_leaf(struct writer *writer, const struct lyd_node *leaf, bool *begun)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out)
        return;
    place_write_name(out, &writer->place, leaf->schema);
    if (!value_is_absent(leaf->schema)) {
        fputc(' ', out);
        value_write(out, leaf);
    }
    if (!fclose(out)) {
        if (!*begun || writer->width + size > WIDTH)
            begin_line(writer, "");
        fprintf(writer->out, "%s%s", *writer->way ? " " : "", text);
        writer->width += size + 1;
        *begun = true;
    }
    free(text);
}

/* Of a secret nothing but its name. */
static void write_secret(struct writer *writer, const struct lyd_node *node)
{
    if (node->prev->next && node->prev->schema == node->schema)
        return; /* the first stands for all */
    begin_line(writer, "# ");
    fprintf(writer->out, "%s%s" WITHHELD_COMMENT, *writer->way ? " " : "", node->schema->name);
    end_line(writer);
}

/* The words that lead into a node, behind those that lead to it. */
static char *way_into(const struct writer *writer, const struct lyd_node *node)
{
    char *way = NULL;
    size_t size;
    FILE *out = open_memstream(&way, &size);
    if (!out)
        return NULL;
    fputs(writer->way, out);
    place_write_name(out, &writer->place, node->schema);
    fputc(' ', out);
    const struct lyd_node *key = lyd_child(node);
    for (; node->schema->nodetype == LYS_LIST && key && key->schema && key->schema->flags & LYS_KEY;
         key = key->next) {
        value_write(out, key);
        fputc(' ', out);
    }
    if (!fclose(out))
        return way;
    free(way);
    return NULL;
}

/*
 * Go into a node; leave_node() ends that. The way to a list whose name is enough at the top does
 * not name its container.
 */
static bool enter_node(struct writer *writer, const struct lyd_node *node, struct writer *before)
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
    if (writer->way)
        return true;
    *writer = *before;
    return false;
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

/* Whether a node has lines of its own. */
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
 * First the leaves, then what is below.
 * @param needs_line Whether there has to be a line, so that the place is there when it is read.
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

static void write_node(struct writer *writer, const struct lyd_node *node)
{
    struct writer before;
    if (!(node->schema->nodetype & (LYS_CONTAINER | LYS_LIST)) ||
        !enter_node(writer, node, &before))
        return;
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

/* The difference. */

/* The leaves that are in one tree with a value that the other does not have there. */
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

/* The order of entries that their users order: each that is not behind the one of before. */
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
        if (!other || !enter_node(writer, node, &before))
            continue;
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
