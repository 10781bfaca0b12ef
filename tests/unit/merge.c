/*
 * The three-way merge: examples, and random edits of all modules against a model that knows only
 * paths and values. NORIA_SEED chooses another sequence.
 */
#include "tests/unit/emulation.h"
#include "tests/unit/given.h"
#include "tests/unit/random_edit.h"

#include "agent/datastore/merge.h"
#include "base/hash_table.h"
#include "base/text.h"

#include <cmocka.h>

#ifdef __SANITIZE_ADDRESS__
#define ROUNDS 200
#else
#define ROUNDS ROUNDS_OF(1500)
#endif

#define WEB(content) SERVERS "<virtual-server><name>web</name>" content "</virtual-server>" END
#define NO_WEB                                                                                     \
    SERVERS "<virtual-server nc:operation=\"delete\"><name>web</name></virtual-server>" END
#define WEB_PATH "/noria-virtual-server:virtual-servers/virtual-server[name='web']"
#define PLACE "<address>192.0.2.1</address><port>80</port>"

#define RULES(content)                                                                             \
    "<nacm xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-acm\" "                                \
    "xmlns:yang=\"urn:ietf:params:xml:ns:yang:1\">" content "</nacm>"
#define LIST(name) "<rule-list><name>" name "</name></rule-list>"
#define FIRST(name) "<rule-list yang:insert=\"first\"><name>" name "</name></rule-list>"

static struct snapshot *edited(const struct snapshot *base, const char *xml)
{
    struct snapshot *result = NULL;
    assert_int_equal(edit_by_xml(base, xml, EDIT_MERGE, &result, NULL), DONE);
    return result;
}

/* Ours is not validated, as a candidate is not. @return The path of the conflict, or NULL. */
static char *merge_edits(const char *first, const char *our_edit, const char *their_edit,
                         struct snapshot **merged)
{
    struct merge_conflict conflict = {0};
    struct snapshot *base = given_snapshot(NULL, first), *ours = edited(base, our_edit),
                    *theirs = given_snapshot(base, their_edit);
    assert_int_equal(merge_snapshots(base, ours, theirs, merged, &conflict, NULL), DONE);
    snapshot_unref(base);
    snapshot_unref(ours);
    snapshot_unref(theirs);
    return conflict.path;
}

static void assert_merges(const char *first, const char *ours, const char *theirs, const char *all)
{
    struct snapshot *merged, *expected = given_snapshot(NULL, all);
    assert_null(merge_edits(first, ours, theirs, &merged));
    assert_false(merge_snapshots_differ(merged, expected));
    snapshot_unref(merged);
    snapshot_unref(expected);
}

static void assert_conflict(const char *first, const char *ours, const char *theirs,
                            const char *path)
{
    struct snapshot *merged;
    char *found = merge_edits(first, ours, theirs, &merged);
    assert_non_null(found);
    assert_string_equal(found, path);
    free(found);
    snapshot_unref(merged);
}

static void changes_of_different_nodes_are_all_kept(void **state)
{
    assert_merges(WEB(PLACE), WEB("<description>x</description>"), WEB("<scheduler>rr</scheduler>"),
                  WEB(PLACE "<description>x</description><scheduler>rr</scheduler>"));
    assert_merges(WEB(PLACE), WEB("<port>81</port>"), WEB("<port>81</port>"),
                  WEB("<address>192.0.2.1</address><port>81</port>"));
    assert_merges(WEB(PLACE), NO_WEB, NO_WEB, SERVERS END);
}

static void changes_of_one_node_conflict(void **state)
{
    assert_conflict(WEB(PLACE), WEB("<port>81</port>"), WEB("<port>82</port>"), WEB_PATH "/port");
    assert_conflict(WEB(PLACE), WEB("<description>x</description>"), NO_WEB, WEB_PATH);
    assert_conflict(WEB(PLACE), NO_WEB, WEB("<description>x</description>"), WEB_PATH);
    assert_conflict(SERVERS END, WEB("<firewall-mark>1</firewall-mark>"), WEB(PLACE),
                    WEB_PATH "/firewall-mark");
}

static void a_list_that_its_user_orders_keeps_both_orders(void **state)
{
    static const char three[] = RULES(LIST("a") LIST("b") LIST("c"));
    assert_merges(three, RULES(FIRST("x")), RULES(LIST("y")),
                  RULES(LIST("x") LIST("a") LIST("b") LIST("c") LIST("y")));
    assert_merges(three, RULES(FIRST("c")), RULES(LIST("y")),
                  RULES(LIST("c") LIST("a") LIST("b") LIST("y")));
    assert_merges(three, RULES(LIST("x")), RULES(FIRST("b")),
                  RULES(LIST("b") LIST("a") LIST("c") LIST("x")));
    assert_conflict(three, RULES(FIRST("c")), RULES(FIRST("b")),
                    "/ietf-netconf-acm:nacm/rule-list[name='b']");
}

/* The model: a configuration is a text with a line "PATH\tVALUE" for each node that is set. */

static void write_nodes(FILE *out, const struct lyd_node *node)
{
    const struct lyd_node *child;
    if (!edit_exists(node))
        return;
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    if (!lysc_is_np_cont(node->schema))
        fprintf(out, "%s\t%s\n", path, lyd_get_value(node) ? lyd_get_value(node) : "");
    free(path);
    LY_LIST_FOR(lyd_child(node), child)
    {
        write_nodes(out, child);
    }
}

static char *model_of(const struct snapshot *snapshot)
{
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    fputc('\n', out);
    for (size_t i = 0; i < snapshot->count; i++)
        write_nodes(out, snapshot->entries[i]->node);
    fclose(out);
    return text;
}

/* The value of the node whose path begins a line; to be freed. "\t" if it is not set. */
static char *value_in(const char *model, const char *line)
{
    char *path = strndup(line - 1, strcspn(line, "\t") + 2);
    const char *found = strstr(model, path);
    found = found ? found + strlen(path) : "\t";
    free(path);
    return strndup(found, strcspn(found, "\n"));
}

enum side { BASE, OURS, THEIRS, MERGED, SIDES };

/* @return Whether both sides have changed the node, in different ways. */
static bool check_node(char *const models[SIDES], const char *line, bool conflict)
{
    char *value[SIDES];
    for (int side = 0; side < SIDES; side++)
        value[side] = value_in(models[side], line);
    const bool ours = strcmp(value[BASE], value[OURS]) != 0,
               theirs = strcmp(value[BASE], value[THEIRS]) != 0,
               clash = ours && theirs && strcmp(value[OURS], value[THEIRS]) != 0;
    if ((ours || !conflict) && strcmp(value[MERGED], value[ours ? OURS : THEIRS]) != 0)
        fail_msg("%.*s: base '%s', ours '%s', theirs '%s', merged '%s'", (int)strcspn(line, "\t"),
                 line, value[BASE], value[OURS], value[THEIRS], value[MERGED]);
    for (int side = 0; side < SIDES; side++)
        free(value[side]);
    return clash;
}

/* Some random edits of the top-level container of a unit. */
static struct snapshot *edit_at_random(const struct snapshot *base, unsigned unit, unsigned count)
{
    struct snapshot *now = snapshot_ref(base), *next = NULL;
    const struct lysc_node *top = schema->units[unit].top;
    while (count--) {
        char *xml;
        size_t size;
        FILE *out = open_memstream(&xml, &size);
        fprintf(out, "<%s xmlns=\"%s\" xmlns:nc=\"urn:ietf:params:xml:ns:netconf:base:1.0\">",
                top->name, top->module->ns);
        random_children(schema, out, top);
        fprintf(out, "</%s>", top->name);
        fclose(out);
        if (edit_by_xml(now, xml, EDIT_MERGE, &next, NULL) == DONE) {
            snapshot_unref(now);
            now = next;
        }
        free(xml);
    }
    return now;
}

/* A judge that draws its answers, and lists the nodes of each part under the side that it took. */
struct lottery {
    enum side taken;
    struct text listed[SIDES];
};

static void list_node(void *arg, const struct merge_part *node)
{
    struct lottery *lottery = arg;
    char *path = lyd_path(node->ours ? node->ours : node->theirs, LYD_PATH_STD, NULL, 0);
    text_add_string(&lottery->listed[lottery->taken], node->order ? "order" : path);
    text_add_string(&lottery->listed[lottery->taken], "\tlisted\n");
    /* Keys come and go with their list entry. */
    for (const struct lyd_node *key = lyd_child(node->ours ? node->ours : node->theirs);
         !node->order && key && lysc_is_key(key->schema); key = key->next)
        list_node(arg, &(struct merge_part){.ours = key});
    free(path);
}

static bool draw_side(void *arg, const struct merge_part *part)
{
    struct lottery *lottery = arg;
    char *head = lyd_path(part->head, LYD_PATH_STD, NULL, 0);
    lottery->taken = hash_text(0, head) % 2 ? OURS : THEIRS;
    merge_part_each(part, list_node, lottery);
    free(head);
    return lottery->taken == OURS;
}

static char *model_of_entry(const struct entry *entry)
{
    char *model;
    size_t size;
    FILE *out = open_memstream(&model, &size);
    fputc('\n', out);
    write_nodes(out, entry ? entry->tree : NULL);
    fclose(out);
    return model;
}

/* A merged node differs from a side's only if it was listed, and the other side was taken. */
static void check_judged_node(char *const models[SIDES], const struct lottery *lottery,
                              const char *line)
{
    for (int side = OURS; side <= THEIRS; side++) {
        char *own = value_in(models[side], line), *merged = value_in(models[MERGED], line);
        char *lost = value_in(lottery->listed[OURS + THEIRS - side].data, line);
        if (!strstr(lost, "listed"))
            assert_string_equal(own, merged);
        free(own);
        free(merged);
        free(lost);
    }
}

static void check_judged(const struct snapshot *base, const struct change *change)
{
    const struct entry *any = change->before ? change->before : change->after;
    struct lottery lottery = {0};
    struct entry *merged;
    text_add_string(&lottery.listed[OURS], "\n");
    text_add_string(&lottery.listed[THEIRS], "\n");
    assert_int_equal(merge_versions(snapshot_find(base, any->unit, any->key), change->before,
                                    change->after, &(struct merge_judge){draw_side, &lottery},
                                    &merged, NULL),
                     DONE);
    char *models[SIDES] = {NULL, model_of_entry(change->before), model_of_entry(change->after),
                           model_of_entry(merged)};
    for (int side = OURS; side < SIDES; side++)
        for (const char *line = models[side] + 1; *line; line = strchr(line, '\n') + 1)
            check_judged_node(models, &lottery, line);
    for (int side = 0; side < SIDES; side++) {
        free(models[side]);
        text_free(&lottery.listed[side]);
    }
    entry_unref(merged);
}

/* @return Whether there is a conflict. */
static bool check_merge(struct snapshot *sides[SIDES])
{
    struct merge_conflict conflict = {0}, mirrored = {0};
    struct snapshot *other_way;
    char *models[SIDES];
    bool clash = false;
    assert_int_equal(
        merge_snapshots(sides[BASE], sides[OURS], sides[THEIRS], &sides[MERGED], &conflict, NULL),
        DONE);
    assert_int_equal(
        merge_snapshots(sides[BASE], sides[THEIRS], sides[OURS], &other_way, &mirrored, NULL),
        DONE);
    assert_int_equal(!conflict.entry, !mirrored.entry);
    for (int side = 0; side < SIDES; side++)
        models[side] = model_of(sides[side]);
    for (int side = 0; side < SIDES; side++)
        for (const char *line = models[side] + 1; *line; line = strchr(line, '\n') + 1)
            clash |= check_node(models, line, conflict.entry);
    assert_true(conflict.entry || !clash);
    struct change_set between;
    change_set_make(sides[OURS], sides[THEIRS], &between);
    for (size_t i = 0; i < between.count; i++)
        check_judged(sides[BASE], &between.changes[i]);
    change_set_free(&between);
    for (int side = 0; side < SIDES; side++)
        free(models[side]);
    free(conflict.path);
    free(mirrored.path);
    snapshot_unref(other_way);
    return conflict.entry;
}

static void no_change_is_lost_without_a_conflict(void **state)
{
    const char *seed = getenv("NORIA_SEED");
    unsigned conflicts = 0, merges = 0;
    struct snapshot *empty;
    srandom(seed ? (unsigned)strtoul(seed, NULL, 10) : 1);
    assert_int_equal(snapshot_new_empty(schema, &empty, NULL), DONE);
    for (unsigned round = 0; round < ROUNDS; round++) {
        const unsigned unit = pick((unsigned)schema->unit_count);
        if (!schema->units[unit].config)
            continue;
        struct snapshot *sides[SIDES] = {edit_at_random(empty, unit, 4)};
        sides[OURS] = edit_at_random(sides[BASE], unit, 2);
        sides[THEIRS] = edit_at_random(sides[BASE], unit, 2);
        if (check_merge(sides))
            conflicts++;
        else if (merge_snapshots_differ(sides[MERGED], sides[OURS]) &&
                 merge_snapshots_differ(sides[MERGED], sides[THEIRS]))
            merges++;
        for (int side = 0; side < SIDES; side++)
            snapshot_unref(sides[side]);
    }
    snapshot_unref(empty);
    print_message("%u merges of both sides, %u conflicts\n", merges, conflicts);
    assert_true(merges > ROUNDS / 20 && conflicts > ROUNDS / 50);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(changes_of_different_nodes_are_all_kept),
        cmocka_unit_test(changes_of_one_node_conflict),
        cmocka_unit_test(a_list_that_its_user_orders_keeps_both_orders),
        cmocka_unit_test(no_change_is_lost_without_a_conflict),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
