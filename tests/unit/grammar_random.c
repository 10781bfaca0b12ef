/*
 * Configuration of all modules, made at random from their schema: what is written as lines is read
 * back as the same, and the edit between two configurations makes one of the other. NORIA_SEED
 * chooses another sequence.
 */
#include "tests/unit/emulation.h"
#include "tests/unit/given.h"
#include "tests/unit/lines_of.h"
#include "tests/unit/random_edit.h"

#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/implied_type.h"
#include "cli/grammar/line.h"
#include "cli/grammar/next.h"

#include <cmocka.h>

#define ROUNDS ROUNDS_OF(300)

/* Edits that each configuration is made of. */
#define EDITS 4

static struct snapshot *random_snapshot(void)
{
    struct snapshot *snapshot = NULL, *edited = NULL;
    struct error error = {0};
    assert_int_equal(snapshot_new_empty(schema, &snapshot, &error), DONE);
    for (int i = 0; i < EDITS; i++) {
        char *xml;
        FILE *out = open_memstream(&xml, &(size_t){0});
        random_edit_of_all(schema, out);
        fclose(out);
        if (edit_by_xml(snapshot, xml, EDIT_MERGE, &edited, &error) == DONE) {
            snapshot_unref(snapshot);
            snapshot = edited;
        }
        error_clear(&error);
        free(xml);
    }
    return snapshot;
}

/* Containers without a meaning of their own have no line while nothing is in them. */
static void drop_empty(struct lyd_node *siblings)
{
    struct lyd_node *node, *next;
    LY_LIST_FOR_SAFE(siblings, next, node)
    {
        drop_empty(lyd_child(node));
        if (node->schema->nodetype == LYS_CONTAINER && !(node->schema->flags & LYS_PRESENCE) &&
            !lyd_child(node) && node->parent)
            lyd_free_tree(node);
    }
}

static struct lyd_node *tree_of(const struct snapshot *snapshot)
{
    struct lyd_node *tree = NULL, *one;
    for (size_t i = 0; i < snapshot->count; i++) {
        assert_int_equal(lyd_dup_single(snapshot->entries[i]->tree, NULL,
                                        LYD_DUP_RECURSIVE | LYD_DUP_NO_META, &one),
                         LY_SUCCESS);
        assert_int_equal(lyd_merge_siblings(&tree, one, LYD_MERGE_DESTRUCT), LY_SUCCESS);
    }
    return tree;
}

static char *xml_of(const struct lyd_node *tree)
{
    char *text = NULL;
    lyd_print_mem(&text, tree, LYD_XML, LYD_PRINT_WITHSIBLINGS);
    return text ? text : strdup("");
}

static struct lyd_node *read_lines(const char *text)
{
    struct draft draft = {.ctx = schema->ctx};
    struct error error = {0};
    unsigned line;
    if (draft_read(&draft, text, &line, &error) != DONE)
        fail_msg("line %u: %s\n%s", line, error_message(&error), text);
    return draft.tree;
}

static void test_lines_are_read_back_as_the_same(void **state)
{
    size_t total = 0;
    for (int i = 0; i < ROUNDS; i++) {
        struct snapshot *snapshot = random_snapshot();
        struct lyd_node *tree = tree_of(snapshot);
        change_drop_secrets(&tree);
        drop_empty(tree);
        char *lines = lines_of(tree);
        struct lyd_node *again = read_lines(lines);
        total += strlen(lines);
        char *xml = xml_of(tree), *other = xml_of(again);
        struct lyd_node *edit;
        assert_int_equal(change_between(tree, again, &edit, NULL), DONE);
        if (edit)
            fail_msg("%s\nis read as\n%s\nfrom\n%s", xml, other, lines);
        free(xml);
        free(other);
        free(lines);
        lyd_free_all(tree);
        lyd_free_all(again);
        snapshot_unref(snapshot);
    }
    assert_true(total / ROUNDS > 100);
}

/* The order of a list or leaf-list counts only if the user orders it. */
static bool differ(const struct lyd_node *one, const struct lyd_node *other)
{
    struct lyd_node *difference = NULL;
    assert_int_equal(lyd_diff_siblings(one, other, 0, &difference), LY_SUCCESS);
    const bool found = difference;
    lyd_free_all(difference);
    return found;
}

static void test_an_edit_makes_one_configuration_of_another(void **state)
{
    for (int i = 0; i < ROUNDS; i++) {
        struct snapshot *old = random_snapshot(), *new = random_snapshot(), *made = NULL;
        struct lyd_node *from = tree_of(old), *to = tree_of(new), *edit;
        struct error error = {0};
        assert_int_equal(change_between(from, to, &edit, &error), DONE);
        char *xml = xml_of(edit);
        if (edit && edit_by_xml(old, xml, EDIT_MERGE, &made, &error) != DONE)
            fail_msg("%s: %s\n%s", error.path, error_message(&error), xml);
        struct lyd_node *result = tree_of(made ? made : old);
        drop_empty(result);
        drop_empty(to);
        char *expected = xml_of(to), *got = xml_of(result);
        if (differ(result, to))
            fail_msg("%s\nbecame\n%s\nand not\n%s", xml, got, expected);
        free(expected);
        free(got);
        free(xml);
        lyd_free_all(edit);
        lyd_free_all(from);
        lyd_free_all(to);
        lyd_free_all(result);
        snapshot_unref(old);
        snapshot_unref(new);
        snapshot_unref(made);
    }
}

/* A word that may fit at a place, or a wrong one. */
static char *random_word(const struct lyd_node *tree, enum next_purpose purpose, struct line *words)
{
    static const char *const wrong[] = {"",       "a b", "\xff\xfe", "virtual-server",
                                        "name:x", "'",   "-1"};
    struct next next = {0};
    char *word = NULL;
    next_find(schema->ctx, tree, purpose, words->list, words->count, &next, NULL);
    if (next.count && pick(12)) {
        const struct next_word *one = &next.words[pick((unsigned)next.count)];
        word = strdup(one->word ? one->word : random_texts[pick(random_text_count)]);
    }
    next_clear(&next);
    return word ? word : strdup(wrong[pick(7)]);
}

static void test_no_call_breaks_anything(void **state)
{
    size_t done = 0;
    for (int i = 0; i < ROUNDS * 2; i++) {
        struct draft draft = {.ctx = schema->ctx, .calls = true};
        struct line words = {0};
        struct error error = {0};
        struct lyd_node *filter = NULL;
        for (unsigned count = 1 + pick(8); count; count--) {
            char *word = random_word(NULL, NEXT_CALL, &words);
            line_add(&words, word);
            free(word);
        }
        enum outcome outcome = draft_set(&draft, words.list, words.count, &error);
        assert_true(outcome == DONE || (outcome == REFUSED && *error_message(&error)));
        done += outcome == DONE;
        error_clear(&error);
        next_filter(schema->ctx, NEXT_CALL, words.list, words.count, &filter, NULL);
        lyd_free_all(filter);
        lyd_free_all(draft.tree);
        line_clear(&words);
    }
    assert_true(done > 0);
}

static void test_no_line_breaks_anything(void **state)
{
    struct draft draft = {.ctx = schema->ctx};
    size_t done = 0;
    for (int i = 0; i < ROUNDS * 10; i++) {
        struct line words = {0};
        struct error error = {0};
        struct lyd_node *tree = NULL;
        for (unsigned count = 1 + pick(8); count; count--) {
            char *word = random_word(draft.tree, pick(2) ? NEXT_SET : NEXT_EXISTS, &words);
            line_add(&words, word);
            free(word);
        }
        enum outcome outcome =
            (pick(4) ? draft_set : draft_delete)(&draft, words.list, words.count, &error);
        assert_true(outcome == DONE || (outcome == REFUSED && *error_message(&error)));
        done += outcome == DONE;
        error_clear(&error);
        draft_path(schema->ctx, words.list, words.count, &tree, NULL);
        lyd_free_all(tree);
        next_filter(schema->ctx, NEXT_SET, words.list, words.count, &tree, NULL);
        lyd_free_all(tree);
        line_clear(&words);
    }
    assert_true(done > ROUNDS);
    assert_int_equal(implied_type_add(draft.tree, NULL), DONE); /* as at the end of a text */
    char *lines = lines_of(draft.tree);
    struct lyd_node *again = read_lines(lines), *edit;
    change_drop_secrets(&draft.tree);
    assert_int_equal(change_between(draft.tree, again, &edit, NULL), DONE);
    if (edit)
        fail_msg("%s\nis missing in\n%s", xml_of(edit), lines);
    free(lines);
    lyd_free_all(again);
    lyd_free_all(draft.tree);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lines_are_read_back_as_the_same),
        cmocka_unit_test(test_an_edit_makes_one_configuration_of_another),
        cmocka_unit_test(test_no_line_breaks_anything),
        cmocka_unit_test(test_no_call_breaks_anything),
    };
    const char *seed = getenv("NORIA_SEED");
    srandom(seed ? (unsigned)strtoul(seed, NULL, 10) : 1);
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
