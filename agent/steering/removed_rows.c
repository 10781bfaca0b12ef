#include "agent/steering/removed_rows.h"

#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/plain.h"
#include "agent/datastore/xml.h"
#include "agent/steering/steering.h"
#include "base/cleanup_tree.h"

constexpr uint32_t COPY = LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS;

static bool is_configured(const struct lyd_node *node)
{
    return node && !leaf_is(node, "enabled", "false") && !steering_is_removed(node);
}

bool removed_from(const struct lyd_node *server, const struct lyd_node *node)
{
    struct steering_key key = steering_key_of(node, nullptr);
    if (is_configured(steering_configured_in(server, &key)))
        return false;
    key.sorry = false; /* A backup that becomes a real server keeps its place in the table. */
    return !is_configured(steering_configured_in(server, &key));
}

/* Return a child that the caller may change, or nullptr. A shared default is none. */
static struct lyd_node *find_own(const struct lyd_node *parent, const char *name)
{
    const struct lyd_node *child = child_node(parent, name);
    return child && lyd_parent(child) ? (struct lyd_node *)child : nullptr;
}

static void set_false(struct lyd_node *parent, const char *name)
{
    lyd_free_tree(find_own(parent, name));
    state_add_flag(parent, name, false);
}

static bool parse_into(struct lyd_node *parent, const char *xml)
{
    struct ly_in *in = nullptr;
    const bool parsed = xml && !ly_in_new_memory(xml, &in) &&
                        !lyd_parse_data(LYD_CTX(parent), parent, in, LYD_XML,
                                        LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, nullptr);
    ly_in_free(in, false);
    return parsed;
}

/* The inherited checks are of another schema node than a server's own, so they are copied as XML.
 */
static void keep_inherited_checks(struct lyd_node *row, const struct lyd_node *source)
{
    const struct lyd_node *server = lyd_parent(source), *inherited = child_node(server, "health");
    const struct lyd_node *now = child_node(lyd_parent(row), "health");
    const bool inherits = steering_key_of(source, nullptr).sorry
                              ? steering_sorry_inherits(server, source)
                              : !leaf_is(source, "health/inherit-checks", "false");
    if (!inherited || !now || !inherits || plain_same(inherited, now))
        return;
    struct lyd_node *health = find_own(row, "health");
    if (!health && lyd_new_inner(row, inherited->schema->module, "health", 0, &health))
        return;
    set_false(health, "inherit-checks");
    CHILDREN(inherited, "check", check)
        if (!lookup_child(health, "check", leaf_value(check, "name"))) {
            AUTO_FREE char *xml = xml_of(check);
            parse_into(health, xml);
        }
}

/* A disabled server shows its present settings, except for its checks. */
static struct lyd_node *mark_disabled(struct lyd_node *row, const struct lyd_node *source)
{
    const struct lyd_node *health = find_own(source, "health");
    lyd_free_tree(find_own(row, "health"));
    if (health)
        lyd_dup_single(health, (struct lyd_node_inner *)row, COPY, nullptr);
    state_add(row, "removal", "disabled");
    return row;
}

/* No commit could end the setting maintenance of a deleted server. */
static struct lyd_node *add_deleted(struct lyd_node *server, const struct lyd_node *source)
{
    struct lyd_node *row = nullptr;
    if (lyd_dup_single(source, (struct lyd_node_inner *)server, COPY, &row))
        return nullptr;
    lyd_free_tree(find_own(row, "maintenance"));
    lyd_free_tree(find_own(row, "removal"));
    if (!steering_key_of(row, nullptr).sorry)
        set_false(row, "enabled");
    state_add(row, "removal", "deleted");
    return row;
}

/* Return whether `server`, which is a copy of `own`, has got the row. */
static bool add_row(struct lyd_node *server, const struct entry *own, const struct lyd_node *source)
{
    struct lyd_node *twin = edit_twin(source, server);
    if (!removed_from(own->node, source) || steering_is_removed(twin))
        return false;
    struct lyd_node *row = twin ? mark_disabled(twin, source) : add_deleted(server, source);
    if (!row)
        return false;
    keep_inherited_checks(row, source);
    lyd_new_implicit_tree(row, LYD_IMPLICIT_NO_STATE, nullptr);
    return true;
}

static bool add_text(struct lyd_node *server, const struct entry *own, const char *xml)
{
    AUTO_TREE struct lyd_node *scratch = nullptr;
    if (lyd_dup_single(server, nullptr, LYD_DUP_WITH_PARENTS, &scratch) ||
        !parse_into(scratch, xml))
        return false;
    const struct lyd_node *row = find_own(scratch, "real-server");
    row = row ? row : find_own(scratch, "sorry-server");
    return row && add_row(server, own, row);
}

struct entry *removed_rows_add(const struct entry *own, const struct entry *former,
                               const struct removed_rows *rows)
{
    AUTO_TREE struct lyd_node *tree = nullptr;
    struct lyd_node *server;
    const json_t *text;
    const char *unused;
    bool any = false;
    if ((!rows->count && !json_object_size(rows->texts)) || !entry_copy(own, &tree, &server))
        return nullptr;
    for (size_t i = 0; i < rows->count; i++)
        any |= add_row(server, own, rows->nodes[i]);
    json_object_foreach(rows->texts, unused, text) any |=
        add_text(server, own, json_string_value(text));
    return any ? entry_extend(own, TAKE(tree), former) : nullptr;
}

json_t *removed_row_text(const struct lyd_node *node, uint32_t number)
{
    AUTO_TREE struct lyd_node *copy = nullptr;
    if (lyd_dup_single(node, nullptr, COPY, &copy))
        return nullptr;
    if (number)
        state_add_number(copy, "number", number);
    AUTO_FREE char *xml = xml_of(copy);
    return json_string(xml);
}

json_t *removed_row_bare_text(const char *address, uint16_t port)
{
    return json_sprintf("<real-server xmlns=\"urn:noria:yang:noria-virtual-server\">"
                        "<address>%s</address><port>%u</port></real-server>",
                        address, (unsigned)port);
}
