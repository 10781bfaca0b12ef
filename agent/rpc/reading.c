/*
 * Reading.
 *
 * The reply is put together from the texts that entries keep of themselves; only an entry of which
 * a part is asked for, or whose state is, or which is to be shown otherwise than it is stored, is
 * printed anew. For XPath, which may look anywhere, and for a path, trees are gathered first.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/core/operational.h"
#include "agent/datastore/xml.h"
#include "agent/event/event.h"
#include "agent/rpc/derived_defaults.h"
#include "agent/rpc/large_read.h"
#include "agent/rpc/reading.h"
#include "agent/schema/defaults.h"
#include "base/cleanup_tree.h"

#define ORIGIN_NAMESPACE "urn:ietf:params:xml:ns:yang:ietf-origin"

/* What is put out: top-level containers, each with what its units have. */
struct output {
    const struct reading *reading;
    const struct filter *filter;
    const struct view *view;
    struct access *access;
    bool bare; /* Copies need no shared defaults. */
    struct text text;
    const struct lysc_node *top; /* The container that is at work. */
    bool open;                   /* Its start tag has been written. */
    enum selection selection;    /* What of its children is asked for. */
    struct filter_set set;
    struct lyd_node *tree;           /* What has been gathered. */
    const struct snapshot *running;  /* Whose state is read. */
    const struct snapshot *settings; /* Whose configuration is shown. */
    const struct origin *large;      /* Who has a turn for a large read, or NULL. */
    struct error *err;
};

/* A piece of data on its way into a reply: an entry's, or a tree that is no entry's. */
struct piece {
    const struct unit *unit;
    const struct entry *entry; /* As it is stored, or NULL. */
    struct lyd_node *node;     /* The list instance or the top-level node. */
    struct lyd_node **tree;    /* The private tree that node is in, for the taking; or NULL. */
};

static bool gathers(const struct filter *filter)
{
    return filter->kind == FILTER_XPATH || filter->kind == FILTER_PATH;
}

static void close_top(struct output *output)
{
    if (output->open)
        text_printf(&output->text, "</%s>", output->top->name);
    output->open = false;
    output->top = NULL;
    filter_set_free(&output->set);
}

/* A container's own text: its end tag waits for the lists that follow. */
static void add_container(struct output *output, const char *xml)
{
    size_t length = strlen(xml), end = strlen(output->top->name) + 3;
    bool empty = length < end || !strcmp(xml + length - 2, "/>");
    if (empty && (!output->view->depth || length < end))
        return;
    text_add(&output->text, xml, empty ? length - 2 : length - end);
    if (empty)
        text_add_string(&output->text, ">");
    output->open = true;
}

/* The text of a list's instance stands for itself: its namespace is that of the container. */
static void add_instance(struct output *output, const struct lysc_node *list, const char *xml)
{
    static const char declaration[] = " xmlns=\"";
    struct text *text = &output->text;
    size_t name = strlen(list->name) + 1, space = strlen(list->module->ns);
    if (!output->open) {
        text_printf(text, "<%s%s%s", output->top->name, declaration, output->top->module->ns);
        text_add_string(text, output->view->with_origin ? "\" xmlns:or=\"" ORIGIN_NAMESPACE
                                                          "\" or:origin=\"or:intended\">"
                                                        : "\">");
        output->open = true;
    }
    const char *rest = xml + name;
    size_t length = sizeof(declaration) - 1;
    if (list->module == output->top->module && !strncmp(rest, declaration, length) &&
        !strncmp(rest + length, list->module->ns, space) && rest[length + space] == '"')
        rest += length + space + 1;
    text_add(text, xml, name);
    text_add_string(text, rest);
}

static void add_xml(struct output *output, const struct unit *unit, const char *xml)
{
    if (!xml)
        output->text.failed = true;
    else if (!unit->list)
        add_container(output, xml);
    else
        add_instance(output, unit->list, xml);
}

/* Whether a view shows data as entries keep their text. */
static bool is_explicit(const struct view *view)
{
    return view_is_plain(view) && view->defaults == LYD_PRINT_WD_EXPLICIT;
}

/* An empty container is printed as nothing at all. */
static void add_node(struct output *output, const struct unit *unit, const struct lyd_node *node)
{
    AUTO_FREE char *xml = NULL;
    if (is_explicit(output->view))
        output->text.failed |= !(xml = xml_of(node));
    else if (lyd_print_mem(&xml, node, LYD_XML, view_print_options(output->view)))
        output->text.failed = true;
    if (xml && *xml)
        add_xml(output, unit, xml);
}

/* Begin a container; what content match nodes ask of it is decided by its own unit's node. */
static void begin_top(struct output *output, const struct unit *unit,
                      const struct lyd_node *container)
{
    close_top(output);
    output->top = unit->top;
    output->selection = SELECT_ALL;
    if (output->filter->kind == FILTER_SUBTREE)
        output->selection =
            container ? filter_top(output->filter, container, &output->set) : SELECT_NOTHING;
}

/* Whether nothing is taken out of the trees of virtual servers, and no default is looked at. */
static bool only_prints(const struct output *output)
{
    const struct schema *schema = output->filter->schema;
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        if (unit->list && defaults_are_shared(unit->list) &&
            !access_covers(output->access, unit, ACCESS_READ))
            return false;
    }
    return is_explicit(output->view) && output->filter->kind != FILTER_XPATH;
}

static struct output begin_output(struct rpc *rpc, const struct reading *reading)
{
    struct output output = {.reading = reading,
                            .filter = &reading->filter,
                            .view = &reading->view,
                            .access = &rpc->access,
                            .text = {.may_fail = true},
                            .err = &rpc->error};
    output.bare = only_prints(&output);
    return output;
}

/* Copy as much of an entry as the filter can select. */
static enum outcome copy_entry(const struct output *output, const struct entry *entry,
                               struct lyd_node **top, struct lyd_node **node)
{
    const struct entry_choice *choice = &output->filter->units[entry->unit->rank];
    return entry_copy_chosen(entry, choice, !output->bare, top, node) ? DONE
                                                                      : fail_memory(output->err);
}

/* Put a piece's private tree into the one tree that is gathered, below its top-level container. */
static enum outcome gather(struct output *output, struct lyd_node *top, struct lyd_node *node)
{
    struct lyd_node *there = schema_next_instance(top->schema, output->tree);
    if (there && node != top) {
        lyd_unlink_tree(node);
        lyd_free_tree(top);
        return lyd_insert_child(there, node) ? fail_memory(output->err) : DONE;
    }
    return lyd_insert_sibling(output->tree, top, &output->tree) ? fail_memory(output->err) : DONE;
}

/* Give a virtual server to the wire. Its container is gathered, even if that has no settings. */
static enum outcome hand_over(struct output *output, struct lyd_node *top)
{
    struct lyd_node *container = NULL;
    if (!schema_next_instance(top->schema, output->tree) &&
        (lyd_dup_single(top, NULL, 0, &container) ||
         gather(output, container, container) != DONE)) {
        lyd_free_tree(top);
        return fail_memory(output->err);
    }
    return output->reading->take_server(top, output->reading->arg);
}

static enum outcome gather_piece(struct output *output, const struct piece *piece)
{
    const struct reading *reading = output->reading;
    struct lyd_node *top = NULL, *node = piece->node;
    if (piece->tree) {
        top = *piece->tree;
        *piece->tree = NULL;
    } else if (copy_entry(output, piece->entry, &top, &node) != DONE) {
        return FAILED;
    }
    if (reading->take_server && piece->unit->list && defaults_are_shared(piece->unit->list))
        return hand_over(output, top);
    return gather(output, top, node);
}

/* The levels of a piece that may be shown, by what the filter selected. */
static uint32_t levels_of(const struct output *output, const struct unit *unit,
                          enum selection selection)
{
    if (!output->view->depth)
        return VIEW_UNBOUNDED;
    if (output->selection == SELECT_ALL)
        return view_levels(output->view, unit->list ? 1 : 0);
    return selection == SELECT_ALL ? view_levels(output->view, 0) : 0;
}

/* Put out a piece by its unit: a part of it, or all (part is NULL). Takes the part. */
static enum outcome put_out(struct output *output, const struct piece *piece,
                            enum selection selection, struct lyd_node *part)
{
    enum outcome outcome = DONE;
    if (!view_is_plain(output->view)) {
        if (!part &&
            lyd_dup_single(piece->node, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &part))
            return fail_memory(output->err);
        outcome =
            view_apply(output->view, levels_of(output, piece->unit, selection), &part, output->err);
        if (part && outcome == DONE)
            add_node(output, piece->unit, part);
    } else {
        add_node(output, piece->unit, part ? part : piece->node);
    }
    lyd_free_tree(part);
    return outcome;
}

/* What is asked for of a piece is selected, reduced to what the view shows, and printed. */
static enum outcome add_piece(struct output *output, const struct piece *piece)
{
    const struct filter_set *set = piece->unit->list ? &output->set : NULL;
    struct lyd_node *part = NULL;
    enum selection selection = output->selection;
    if (gathers(output->filter))
        return gather_piece(output, piece);
    if (selection == SELECT_PART)
        selection = piece->tree ? filter_prune(output->filter, piece->node, set)
                                : filter_select(output->filter, piece->node, set, &part);
    if (selection == SELECT_NOTHING)
        return DONE;
    if (selection == SELECT_PART && piece->tree) {
        part = piece->node;
        if (part == *piece->tree)
            *piece->tree = NULL;
        lyd_unlink_tree(part);
    }
    bool as_stored = piece->entry && !piece->tree && is_explicit(output->view);
    if (selection != SELECT_ALL || !as_stored)
        return put_out(output, piece, selection, part);
    add_xml(output, piece->unit, entry_text(piece->entry));
    return DONE;
}

/* Whether a user reads all that a piece has; of what is no unit's each node is looked at. */
static bool reads_all(const struct output *output, const struct piece *piece)
{
    return output->access->all ||
           (piece->entry && access_covers(output->access, piece->unit, ACCESS_READ));
}

/*
 * The one way of data into a reply: what the user cannot read is taken out of a private copy before
 * any filter sees it.
 */
static enum outcome add_entry(struct output *output, const struct piece *piece)
{
    struct lyd_node *top = NULL, *node = NULL;
    enum outcome outcome = DONE;
    if (reads_all(output, piece))
        return add_piece(output, piece);
    if (piece->tree) {
        top = *piece->tree;
        *piece->tree = NULL;
    } else {
        outcome = copy_entry(output, piece->entry, &top, &node);
    }
    if (outcome != DONE)
        return outcome;
    if (!access_prune(output->access, top))
        return DONE;
    node = entry_instance_in(piece->unit, top);
    if (node)
        outcome = add_piece(output, &(struct piece){piece->unit, piece->entry, node, &top});
    lyd_free_all(top);
    return outcome;
}

/* Begin a container with what the user can read of what its own unit holds. */
static enum outcome begin_stored(struct output *output, const struct unit *unit,
                                 const struct entry *container)
{
    struct lyd_node *top = NULL, *node = NULL;
    enum outcome outcome = DONE;
    if (!container || access_covers(output->access, container->unit, ACCESS_READ)) {
        begin_top(output, unit, container ? container->node : NULL);
        return DONE;
    }
    outcome = copy_entry(output, container, &top, &node);
    if (outcome == DONE && !access_prune(output->access, top))
        top = NULL;
    begin_top(output, unit, top);
    lyd_free_all(top);
    return outcome;
}

/* What was gathered is reduced to what the expression selects, and to what the view shows. */
static enum outcome finish_xpath(struct rpc *rpc, struct output *output)
{
    /* libyang cannot be interrupted, and may outlast the client. SNMP must not yield to that. */
    precedence_end(&rpc->agent->precedence);
    enum outcome outcome = filter_xpath_prune(output->filter, &output->tree, &rpc->error);
    precedence_begin(&rpc->agent->precedence);
    uint32_t levels = output->view->depth ? 0 : VIEW_UNBOUNDED;
    rpc->protocol = outcome == REFUSED;
    while (outcome == DONE && output->tree) {
        struct lyd_node *node = output->tree, *next = node->next;
        char *xml = NULL;
        lyd_unlink_tree(node);
        output->tree = next;
        outcome = view_apply(output->view, levels, &node, &rpc->error);
        if (node && lyd_print_mem(&xml, node, LYD_XML, view_print_options(output->view)))
            output->text.failed = true;
        if (xml)
            text_add_string(&output->text, xml);
        free(xml);
        lyd_free_tree(node);
    }
    return outcome;
}

static enum outcome finish(struct rpc *rpc, struct output *output, enum outcome outcome)
{
    close_top(output);
    if (outcome == DONE && output->filter->kind == FILTER_PATH) {
        rpc->output = output->tree;
        return DONE;
    }
    if (outcome == DONE && output->filter->kind == FILTER_XPATH)
        outcome = finish_xpath(rpc, output);
    lyd_free_all(output->tree);
    if (outcome == DONE && !(rpc->data = text_take(&output->text)))
        outcome = fail_memory(&rpc->error);
    text_free(&output->text);
    return outcome;
}

/* Configuration */

/* Return false if out of memory. */
static bool add_derived(const struct output *output, const struct entry *entry,
                        struct lyd_node *node)
{
    return !output->reading->derived_defaults ||
           derived_defaults_add(output->filter->schema, output->settings, entry, node);
}

/* A virtual server lacks the shared defaults; what has not been validated yet lacks all. */
static enum outcome add_completed(struct output *output, const struct entry *entry)
{
    AUTO_TREE struct lyd_node *tree = NULL;
    struct lyd_node *node = NULL;
    if (copy_entry(output, entry, &tree, &node) != DONE)
        return FAILED;
    if (!entry->valid && lyd_new_implicit_tree(node, LYD_IMPLICIT_NO_STATE, NULL))
        return fail_memory(output->err);
    if (!add_derived(output, entry, node))
        return fail_memory(output->err);
    return add_entry(output, &(struct piece){entry->unit, entry, node, &tree});
}

static enum outcome add_stored(const struct entry *entry, void *arg)
{
    struct output *output = arg;
    if ((!entry->valid || defaults_are_shared(entry->node->schema) ||
         output->reading->derived_defaults) &&
        view_shows_defaults(output->view))
        return add_completed(output, entry);
    return add_entry(output, &(struct piece){entry->unit, entry, entry->node, NULL});
}

enum outcome reading_snapshot(struct rpc *rpc, const struct reading *reading,
                              const struct snapshot *snapshot)
{
    const struct filter *filter = &reading->filter;
    struct output output = begin_output(rpc, reading);
    enum outcome outcome = DONE;
    output.settings = snapshot;
    for (size_t i = 0; i < filter->schema->unit_count && outcome == DONE; i++) {
        const struct unit *unit = &filter->schema->units[i];
        if (!unit->config || !filter->units[i].wanted)
            continue;
        if (output.top != unit->top) {
            const struct unit *own = schema_unit_of_top(filter->schema, unit->top);
            outcome = begin_stored(&output, unit, snapshot_find(snapshot, own, ""));
        }
        if (outcome == DONE)
            outcome = snapshot_each(snapshot, unit, &filter->units[i], add_stored, &output);
    }
    return finish(rpc, &output, outcome);
}

enum outcome reading_config(struct rpc *rpc, const struct reading *reading,
                            enum datastore datastore)
{
    AUTO_SNAPSHOT struct snapshot *snapshot = NULL;
    const char *member = rpc_value(rpc, "member", NULL);
    enum outcome outcome =
        datastore_fetch(rpc->agent, datastore, rpc->origin.session, &snapshot, &rpc->error);
    if (outcome == DONE && member)
        outcome = datastore_for_member(rpc->agent, member, &snapshot, &rpc->error);
    return outcome == DONE ? reading_snapshot(rpc, reading, snapshot) : outcome;
}

void reading_defaults(const struct rpc *rpc, uint32_t fallback, struct view *view)
{
    const char *mode = rpc_value(rpc, "with-defaults", "");
    view->tags = !strcmp(mode, "report-all-tagged");
    view->defaults = !strcmp(mode, "report-all") || view->tags ? LYD_PRINT_WD_ALL
                     : !strcmp(mode, "trim")                   ? LYD_PRINT_WD_TRIM
                     : *mode                                   ? LYD_PRINT_WD_EXPLICIT
                                                               : fallback;
}

/* The operational state */

enum outcome streams_read(struct rpc *rpc, struct lyd_node **tree)
{
    *tree = event_streams(rpc->agent);
    return *tree ? DONE : fail_memory(&rpc->error);
}

static bool wants_extra(const struct filter *filter, const struct extra_state *extra)
{
    const struct lys_module *module =
        ly_ctx_get_module_implemented(filter->schema->ctx, extra->module);
    const struct lysc_node *top = module ? module->compiled->data : NULL;
    while (top && !filter_wants_top(filter, top))
        top = top->next;
    return top;
}

static enum outcome add_extra(struct rpc *rpc, struct output *output,
                              const struct extra_state *extra)
{
    struct lyd_node *tree = NULL;
    enum outcome outcome = extra->read(rpc, &tree);
    while (tree && outcome == DONE) {
        struct lyd_node *node = tree;
        struct unit unit = {.top = node->schema};
        tree = node->next;
        lyd_unlink_tree(node);
        begin_top(output, &unit, node);
        outcome = add_entry(output, &(struct piece){&unit, NULL, node, &node});
        lyd_free_tree(node);
    }
    lyd_free_all(tree);
    return outcome;
}

/* Free the settings below a node. Return whether any state is left below it. */
static bool leave_state(struct lyd_node *parent)
{
    struct lyd_node *child, *next;
    bool left = false;
    LY_LIST_FOR_SAFE(lyd_child_no_keys(parent), next, child)
    {
        if (child->schema->flags & LYS_CONFIG_R || leave_state(child))
            left = true;
        else
            lyd_free_tree(child);
    }
    return left;
}

/* Put the settings of reading->settings into the tree of an entry, if they are other ones. */
static enum outcome replace_settings(struct output *output, const struct entry *entry,
                                     struct lyd_node **tree)
{
    const struct snapshot *settings = output->reading->settings;
    const struct entry *other = settings ? snapshot_find(settings, entry->unit, entry->key) : entry;
    struct lyd_node *state = *tree, *node;
    if (other == entry || !entry->unit->config)
        return DONE;
    leave_state(state);
    if (!other)
        return DONE;
    enum outcome outcome = copy_entry(output, other, tree, &node);
    if (outcome == DONE && lyd_merge_siblings(tree, state, 0))
        outcome = fail_memory(output->err);
    lyd_free_all(state);
    return outcome;
}

static enum outcome add_state(const struct entry *entry, struct lyd_node **tree, void *arg)
{
    struct output *output = arg;
    const struct unit *unit = entry->unit;
    if (output->large && large_read_check(output->large, output->err) != DONE)
        return REFUSED;
    enum outcome outcome = replace_settings(output, entry, tree);
    struct lyd_node *node = outcome == DONE ? entry_instance_in(unit, *tree) : NULL;
    if (node && view_shows_defaults(output->view) &&
        (lyd_new_implicit_tree(node, 0, NULL) || !add_derived(output, entry, node)))
        outcome = fail_memory(output->err);
    if (outcome == DONE && !access_covers(output->access, unit, ACCESS_READ)) {
        if (!access_prune(output->access, *tree))
            *tree = NULL;
        node = *tree ? entry_instance_in(unit, *tree) : NULL;
    }
    if (output->top != unit->top)
        begin_top(output, unit, unit->list ? NULL : node);
    if (outcome == DONE && node)
        outcome = add_entry(output, &(struct piece){unit, entry, node, tree});
    return outcome;
}

/* An entry that is placed only on other members has no state here. */
static enum outcome add_if_elsewhere(const struct entry *entry, void *arg)
{
    const struct output *output = arg;
    return snapshot_find(output->running, entry->unit, entry->key) ? DONE : add_stored(entry, arg);
}

static enum outcome add_operational(struct rpc *rpc, struct output *output)
{
    const struct filter *filter = output->filter;
    const struct snapshot *settings = output->reading->settings;
    const struct operational_walk walk = {.running = output->running,
                                          .choices = filter->units,
                                          .bare = output->bare,
                                          .visit = add_state,
                                          .arg = output};
    enum outcome outcome = operational_each(rpc->agent, &walk, &rpc->error);
    for (size_t i = 0; settings && i < filter->schema->unit_count && outcome == DONE; i++)
        outcome = snapshot_each(settings, &filter->schema->units[i], &filter->units[i],
                                add_if_elsewhere, output);
    for (const struct extra_state *extra = extra_states; extra->module && outcome == DONE; extra++)
        if (wants_extra(filter, extra))
            outcome = add_extra(rpc, output, extra);
    return finish(rpc, output, outcome);
}

enum outcome reading_operational(struct rpc *rpc, const struct reading *reading)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(rpc->agent);
    struct output output = begin_output(rpc, reading);
    output.running = running;
    output.settings = reading->settings ? reading->settings : running;
    output.large = is_large_read(&reading->filter, running) ? &rpc->origin : NULL;
    const bool can_stop = reading->filter.kind != FILTER_XPATH;
    if (output.large && large_read_begin(output.large, can_stop, &rpc->error) != DONE)
        return REFUSED;
    const enum outcome outcome = add_operational(rpc, &output);
    if (output.large)
        large_read_end(output.large);
    return outcome;
}
