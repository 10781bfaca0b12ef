/*
 * The quick validation: an entry that it finds valid is what libyang makes of the same, whether it
 * comes in an edit, in the bulk of a file, or from the journal.
 *
 * NORIA_SEED and NORIA_EDITS choose another sequence of random edits and its length.
 */
#include "given.h"
#include "random_edit.h"

#include "agent/datastore/document.h"
#include "agent/datastore/lookup.h"

#include <cmocka.h>

#define ENTRIES 12
#define EDITS 300

static struct snapshot *empty;

/* What the entries came to. */
static unsigned quick, valid_alone, refused_alone;

/* A virtual server: the elements are chosen by a number, the values at random near the rules. */
static void write_server(FILE *out, unsigned number, unsigned chosen)
{
    fprintf(out, "<virtual-server%s><name>s%u</name>", pick(30) ? "" : " nc:operation=\"create\"",
            number);
    if ((chosen & 0x1c01) == 0x1c01)
        fprintf(out,
                "<member><name>m</name><address>%s</address><prefix-length>%u</prefix-length>"
                "<port>%u</port></member>",
                pick(2) ? "192.0.2.0" : "2001:db8::", pick(2) ? 28 : 120, pick(4) * 40);
    else if (chosen & 1 && !pick(3))
        fprintf(out, "<address>2001:db8::%x</address><port>%u</port>", number, pick(4) * 40);
    else if (chosen & 1)
        fprintf(out, "<address>192.0.2.%u</address><port>%u</port>", number, pick(4) * 40);
    else
        fprintf(out, "<firewall-mark>%u</firewall-mark>", 1 + number);
    if (chosen & 2)
        fprintf(out, "<protocol>%s</protocol>", pick(2) ? "udp" : "tcp");
    if (chosen & 4)
        fprintf(out, "<persistence><prefix-length>%u</prefix-length></persistence>", 28 + pick(8));
    if (chosen & 8)
        fprintf(out, "<one-packet>%s</one-packet>", pick(2) ? "true" : "false");
    if (chosen & 16)
        fprintf(out, "<forwarding-method>%s</forwarding-method>", pick(2) ? "dr" : "nat");
    if (chosen & 32)
        fprintf(out, "<description>a&lt;b&gt; &amp; \"%u\"</description>", number);
    if (chosen & 0x2000)
        fprintf(out, "<scheduler>%s</scheduler>", pick(2) ? "rr" : "sh");
    if (chosen & 0x4000 && !pick(3))
        fprintf(out, "<tunnel>%s%s%s</tunnel>",
                pick(2)   ? ""
                : pick(2) ? "<type>gue</type>"
                          : "<type>gre</type>",
                pick(3) ? "" : "<port>1</port>",
                pick(2)   ? ""
                : pick(2) ? "<checksum>full</checksum>"
                          : "<checksum>remote</checksum>");
    for (unsigned i = 0; i < (chosen >> 6) % 4; i++) {
        fprintf(out, "<real-server><address>10.0.%u.%u</address><port>%u</port>", pick(300) ? i : 0,
                number, pick(4) * 40);
        if (chosen & 256)
            fprintf(out,
                    "<upper-threshold>%u</upper-threshold><lower-threshold>%u</lower-threshold>",
                    1 + pick(3), pick(3));
        fputs("</real-server>", out);
    }
    if (chosen & 512)
        fprintf(out,
                "<health xmlns=\"urn:noria:yang:noria-health\"><quorum>%u</quorum>"
                "<hysteresis>%u</hysteresis></health>",
                1 + pick(2), pick(3));
    fputs("</virtual-server>", out);
}

/* A key's value that no other instance has. */
static void write_key(FILE *out, const struct lysc_node *key, unsigned number)
{
    static const char *const forms[] = {"k%u", "%u", "10.0.0.%u", "eth%u", "1.3.6.1.%u"};
    char value[64];
    for (size_t i = 0; i < sizeof(forms) / sizeof(*forms); i++) {
        snprintf(value, sizeof(value), forms[i], 1 + number);
        LY_ERR error = lyd_value_validate(schema->ctx, key, value, strlen(value), NULL, NULL, NULL);
        ly_err_clean(schema->ctx, NULL);
        if (!error || error == LY_EINCOMPLETE)
            break;
    }
    fprintf(out, "<%s>%s</%s>", key->name, value, key->name);
}

/* An instance of any list, which is as all of the same number are but for its keys. */
static void write_instance(FILE *out, const struct lysc_node *list, unsigned number,
                           unsigned chosen)
{
    const struct lysc_node *child = NULL;
    unsigned after = pick(1u << 30);
    srandom(chosen);
    fprintf(out, "<%s>", list->name);
    while ((child = lys_getnext(child, list, NULL, 0))) {
        if (lysc_is_key(child))
            write_key(out, child, number);
        else if (child->flags & LYS_CONFIG_W &&
                 child->nodetype & (LYS_CONTAINER | LYS_LIST | LYS_LEAF | LYS_LEAFLIST) &&
                 random_choice(child))
            random_child(schema, out, child);
    }
    fprintf(out, "</%s>", list->name);
    srandom(after);
}

/* So many instances, each as an edit of its own. */
struct instances {
    const struct lysc_node *top;
    char *texts[ENTRIES];
};

static char *edit_of(const struct instances *instances, size_t first, size_t count)
{
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    fprintf(out, "<%s xmlns=\"%s\" xmlns:nc=\"urn:ietf:params:xml:ns:netconf:base:1.0\">",
            instances->top->name, instances->top->module->ns);
    for (size_t i = first; i < first + count; i++)
        fputs(instances->texts[i], out);
    fprintf(out, "</%s>", instances->top->name);
    fclose(out);
    return text;
}

static const struct unit *pick_unit(void)
{
    const struct unit *unit;
    do
        unit = pick(2) ? &schema->units[pick((unsigned)schema->unit_count)]
                       : schema_unit_find(schema,
                                          "/noria-virtual-server:virtual-servers/virtual-server");
    while (!unit->config || !unit->list || unit->list->parent != unit->top);
    return unit;
}

static void make_instances(const struct unit *unit, struct instances *instances)
{
    unsigned chosen[3];
    size_t size;
    bool servers = !strcmp(unit->list->name, "virtual-server") && pick(4);
    instances->top = unit->top;
    for (unsigned i = 0; i < 3; i++)
        chosen[i] = pick(1u << 16);
    for (unsigned i = 0; i < ENTRIES; i++) {
        FILE *out = open_memstream(&instances->texts[i], &size);
        if (servers)
            write_server(out, i, chosen[pick(3)]);
        else
            write_instance(out, unit->list, i, chosen[pick(3)]);
        fclose(out);
    }
}

/* The same nodes with the same marks, which other threads may look at (plain.h). */
static void assert_same_marks(const struct lyd_node *node, const struct lyd_node *twin, bool shared)
{
    for (; node && twin; node = node->next, twin = twin->next) {
        assert_ptr_equal(node->schema, twin->schema);
        assert_int_equal(node->flags, twin->flags);
        assert_int_equal(node->hash, twin->hash);
        assert_false(shared && node->schema->nodetype & (LYS_CONTAINER | LYS_LIST) &&
                     ((const struct lyd_node_inner *)node)->children_ht);
        assert_true(!node->parent || lyd_child(lyd_parent(node)) == lyd_first_sibling(node));
        assert_ptr_equal(node->next ? node->next->prev : lyd_first_sibling(node)->prev, node);
        assert_same_marks(lyd_child(node), lyd_child(twin), shared);
    }
    assert_true(!node && !twin);
}

static void assert_same_entry(const struct entry *entry, const struct entry *wanted)
{
    char *printed = NULL;
    assert_string_equal(entry->key, wanted->key);
    if (!entry_same(entry, wanted))
        fail_msg("%s\nis not\n%s", entry_text(entry), entry_text(wanted));
    assert_same_marks(entry->tree, wanted->tree, entry->valid);
    assert_int_equal(entry->row_count, wanted->row_count);
    for (size_t i = 0; i < entry->row_count; i++) {
        assert_string_equal(entry->rows[i].path, wanted->rows[i].path);
        assert_int_equal(entry->rows[i].number, wanted->rows[i].number);
    }
    lyd_print_mem(&printed, wanted->node, LYD_XML, LYD_PRINT_SHRINK);
    assert_string_equal(entry_text(entry), printed ? printed : "");
    free(printed);
}

/* What libyang alone makes of an entry's text; NULL if it refuses it. */
static struct entry *by_libyang(const struct entry *entry, struct entry **restored)
{
    const struct unit *unit = entry->unit;
    struct entry *bare = NULL, *valid = NULL;
    struct lyd_node *tree = NULL, *copy = NULL;
    char *xml;
    assert_true(asprintf(&xml, "<%s xmlns=\"%s\">%s</%s>", unit->top->name, unit->top->module->ns,
                         entry_text(entry), unit->top->name) > 0);
    assert_int_equal(lyd_parse_data_mem(schema->ctx, xml, LYD_XML, LYD_PARSE_ONLY, 0, &tree), 0);
    free(xml);
    assert_int_equal(lyd_dup_single(tree, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &copy), 0);
    assert_int_equal(entry_new(unit, tree, entry, &bare, NULL), DONE);
    if (entry_validate_taken(schema, bare, &valid, NULL) == DONE)
        assert_int_equal(entry_restore(unit, copy, entry, restored, NULL), DONE);
    else
        lyd_free_all(copy);
    ly_err_clean(schema->ctx, NULL);
    return valid;
}

static void assert_as_validated(const struct snapshot *snapshot)
{
    for (size_t i = 0; i < snapshot->count; i++) {
        const struct entry *entry = snapshot->entries[i];
        struct entry *restored = NULL;
        if (!entry->unit->list || schema->rules[entry->unit->rank].whole)
            continue;
        struct entry *valid = by_libyang(entry, &restored);
        valid_alone += valid != NULL;
        refused_alone += valid == NULL;
        quick += entry->valid;
        if (entry->valid && !valid)
            fail_msg("libyang refuses %s", entry_text(entry));
        if (entry->valid && valid)
            assert_same_entry(entry, valid);
        if (valid && restored)
            assert_same_entry(restored, valid);
        entry_unref(restored);
        entry_unref(valid);
    }
}

/* As a configuration file, which white space makes long enough to have a bulk. */
static enum outcome edit_in_bulk(const struct snapshot *base, const char *xml,
                                 struct snapshot **edited)
{
    struct error error = {0};
    struct document document;
    char *file;
    const int length = asprintf(&file, "%s%20000s", xml, "");
    assert_int_equal(document_read_bare(schema, file, (size_t)length, &document, &error), DONE);
    free(file);
    enum outcome outcome = edit_snapshot(schema, base, document.config, EDIT_MERGE, edited, &error);
    document_clear(&document);
    error_clear(&error);
    return outcome;
}

/* All instances in one edit, and then the others merged into them: defaults come and go. */
static void check_edit(const struct instances *instances, const struct instances *others)
{
    struct snapshot *base = snapshot_ref(empty);
    for (int round = 0; round < 2 && base; round++) {
        struct snapshot *edited = NULL, *bulk = NULL;
        char *all = edit_of(round ? others : instances, 0, ENTRIES);
        const enum outcome outcome = edit_by_xml(base, all, EDIT_MERGE, &edited, NULL);
        assert_int_equal(edit_in_bulk(base, all, &bulk), outcome);
        if (edited && bulk) {
            assert_as_validated(edited);
            assert_as_validated(bulk);
            assert_int_equal(bulk->count, edited->count);
            for (size_t i = 0; i < bulk->count; i++)
                assert_string_equal(entry_text(bulk->entries[i]), entry_text(edited->entries[i]));
        }
        snapshot_unref(bulk);
        snapshot_unref(base);
        base = edited;
        free(all);
    }
    snapshot_unref(base);
}

static void what_is_found_valid_is_as_libyang_makes_it(void **state)
{
    const char *seed = getenv("NORIA_SEED"), *count = getenv("NORIA_EDITS");
    unsigned edits = count ? (unsigned)atoi(count) : EDITS;
    srandom(seed ? (unsigned)atoi(seed) : 1);
    for (unsigned i = 0; i < edits; i++) {
        const struct unit *unit = pick_unit();
        struct instances instances, others;
        make_instances(unit, &instances);
        make_instances(unit, &others);
        check_edit(&instances, &others);
        for (size_t t = 0; t < ENTRIES; t++) {
            free(instances.texts[t]);
            free(others.texts[t]);
        }
    }
    printf("%u valid, of these %u by the quick way; %u refused\n", valid_alone, quick,
           refused_alone);
    /* A sequence in which nothing was decided would show nothing. */
    assert_true(quick > valid_alone / 2 && quick < valid_alone);
    assert_true(refused_alone > edits * ENTRIES / 20);
}

/* Twenty virtual servers; the last one ends with a text. To be freed. */
static char *twenty(const char *real, const char *last)
{
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    fputs(SERVERS, out);
    for (unsigned i = 0; i < 20; i++)
        fprintf(out,
                "<virtual-server>\n <port>%u</port><name>s%02u</name><address>192.0.2.%u</address>"
                "<forwarding-method>dr</forwarding-method>"
                "<real-server><address>10.0.0.1</address><port>%u</port></real-server>"
                "<real-server><address>%s</address><port>%u</port></real-server></virtual-server>",
                8000 + i, i, i, 8000 + i, i < 19 ? real : last, 8000 + i);
    fputs(END, out);
    fclose(out);
    return text;
}

static const struct entry *last_server(const struct snapshot *snapshot)
{
    return snapshot_find(
        snapshot, schema_unit_find(schema, "/noria-virtual-server:virtual-servers/virtual-server"),
        "[name='s19']");
}

static void the_bulk_is_merged_into_what_is_there(void **state)
{
    struct snapshot *first = NULL, *same = NULL, *more = NULL;
    char *xml = twenty("10.0.0.2", "10.0.0.2"), *other = twenty("10.0.0.3", "10.0.0.3");
    assert_int_equal(edit_in_bulk(empty, xml, &first), DONE);
    assert_true(last_server(first)->valid);
    assert_int_equal(edit_in_bulk(first, xml, &same), DONE);
    assert_ptr_equal(last_server(same), last_server(first));
    assert_int_equal(edit_in_bulk(first, other, &more), DONE);
    assert_int_equal(lookup_count(last_server(more)->node, "real-server"), 3);
    assert_string_equal(leaf_value(last_server(more)->node, "protocol"), "tcp");
    snapshot_unref(more);
    snapshot_unref(same);
    snapshot_unref(first);
    free(other);
    free(xml);
}

static void a_mistake_in_the_bulk_is_refused(void **state)
{
    static const char *const addresses[] = {"10.0.0.1", "10.0.0.256", "10.0.0.2 x", "<a/>"};
    for (size_t i = 0; i < sizeof(addresses) / sizeof(*addresses); i++) {
        struct snapshot *edited = NULL;
        char *xml = twenty("10.0.0.2", addresses[i]);
        assert_int_equal(edit_in_bulk(empty, xml, &edited), REFUSED);
        free(xml);
    }
}

/* Edit the last of twenty virtual servers. @param[in,out] snapshot One reference. */
static void edit_last(struct snapshot **snapshot, const char *content)
{
    struct snapshot *edited = NULL;
    char *xml;
    assert_true(asprintf(&xml, SERVERS "<virtual-server><name>s19</name>%s</virtual-server>" END,
                         content) > 0);
    assert_int_equal(edit_by_xml(*snapshot, xml, EDIT_MERGE, &edited, NULL), DONE);
    snapshot_unref(*snapshot);
    *snapshot = edited;
    free(xml);
}

static void a_row_that_comes_back_keeps_its_number(void **state)
{
    struct snapshot *edited = NULL;
    char *xml = twenty("10.0.0.2", "10.0.0.2");
    assert_int_equal(edit_in_bulk(empty, xml, &edited), DONE);
    edit_last(&edited, "<real-server nc:operation=\"delete\"><address>10.0.0.1</address>"
                       "<port>8019</port></real-server>");
    edit_last(&edited, "<real-server><address>10.0.0.1</address><port>8019</port></real-server>");
    assert_true(last_server(edited)->valid);
    assert_int_equal(last_server(edited)->row_count, 2);
    assert_int_equal(last_server(edited)->last_row, 2);
    snapshot_unref(edited);
    free(xml);
}

/* The default of the protocol is still there. */
static void a_case_without_its_nodes_is_refused(void **state)
{
    struct snapshot *edited = NULL;
    struct entry *valid = NULL;
    char *xml = twenty("10.0.0.2", "10.0.0.2");
    assert_int_equal(edit_in_bulk(empty, xml, &edited), DONE);
    edit_last(&edited, "<address nc:operation=\"delete\"/><port nc:operation=\"delete\"/>");
    assert_int_equal(entry_validate(schema, (struct entry *)last_server(edited), &valid, NULL),
                     REFUSED);
    snapshot_unref(edited);
    free(xml);
}

/* Return the only VRRP instance of a new configuration. The caller releases it. */
static struct entry *new_instance(const char *family, const char *address)
{
    struct snapshot *edited = NULL;
    AUTO_FREE char *xml =
        xformat("<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name>web</name>"
                "<interface>eth0</interface><virtual-router-id>1</virtual-router-id>"
                "<address-family>%s</address-family>"
                "<virtual-address><address>%s</address></virtual-address></instance></vrrp>",
                family, address);
    assert_int_equal(edit_by_xml(empty, xml, EDIT_MERGE, &edited, NULL), DONE);
    struct entry *entry =
        entry_ref(lookup_entry(schema, edited, "/noria-vrrp:vrrp/instance", "web"));
    snapshot_unref(edited);
    return entry;
}

static void two_truth_values_are_compared(void **state)
{
    static const char *const families[] = {"ipv4", "ipv6"};
    static const char *const addresses[] = {"192.0.2.1", "fe80::1"};
    for (size_t family = 0; family < COUNT(families); family++) {
        for (size_t address = 0; address < COUNT(addresses); address++) {
            AUTO_ENTRY struct entry *entry = new_instance(families[family], addresses[address]);
            assert_int_equal(entry->valid, family == address);
        }
    }
}

static void an_entry_is_validated_once(void **state)
{
    struct snapshot *edited = NULL;
    AUTO_ENTRY struct entry *first = NULL, *second = NULL;
    AUTO_FREE char *xml = twenty("10.0.0.2", "10.0.0.2");
    assert_int_equal(edit_in_bulk(empty, xml, &edited), DONE);
    edit_last(&edited, "<real-server nc:operation=\"delete\"><address>10.0.0.1</address>"
                       "<port>8019</port></real-server>");
    struct entry *entry = (struct entry *)last_server(edited);
    assert_false(entry->valid);
    assert_int_equal(entry_validate(schema, entry, &first, NULL), DONE);
    assert_int_equal(entry_validate(schema, entry, &second, NULL), DONE);
    assert_ptr_equal(first, second);
    snapshot_unref(edited);
}

static int given_empty(void **state)
{
    struct error error = {0};
    return given_schema(state) || snapshot_new_empty(schema, &empty, &error) != DONE ? -1 : 0;
}

static int forget_empty(void **state)
{
    snapshot_unref(empty);
    return forget_schema(state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(what_is_found_valid_is_as_libyang_makes_it),
                                       cmocka_unit_test(a_row_that_comes_back_keeps_its_number),
                                       cmocka_unit_test(a_case_without_its_nodes_is_refused),
                                       cmocka_unit_test(two_truth_values_are_compared),
                                       cmocka_unit_test(an_entry_is_validated_once),
                                       cmocka_unit_test(the_bulk_is_merged_into_what_is_there),
                                       cmocka_unit_test(a_mistake_in_the_bulk_is_refused)};
    return cmocka_run_group_tests(tests, given_empty, forget_empty);
}
