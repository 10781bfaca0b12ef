/*
 * The bulk of a large configuration: a text comes to the same whether its instances are cut out or
 * not, and libyang makes the same of each virtual server that the quick validation finds valid.
 */
#include "tests/fuzz/fuzz.h"

#include "agent/datastore/document.h"
#include "agent/schema/defaults.h"

/* White space that makes a text long enough to have a bulk. */
#define PADDING 16384

static void compare_with_libyang(const struct entry *entry)
{
    struct lyd_node *tree, *node;
    struct entry *bare, *valid;
    if (!entry_copy_as_stored(entry, &tree, &node))
        abort();
    edit_drop_defaults(node);
    if (entry_new(entry->unit, tree, NULL, &bare, NULL) != DONE ||
        entry_validate_taken(schema, bare, &valid, NULL) != DONE || !entry_same(entry, valid))
        abort();
    entry_unref(valid);
}

/* @return The valid configuration, or NULL if the text is refused. */
static struct snapshot *load(const char *xml)
{
    struct error error = {0};
    struct document document;
    struct snapshot *edited = NULL, *valid = NULL;
    enum outcome outcome = document_read_bare(schema, xml, strlen(xml), &document, &error);
    if (outcome == DONE)
        outcome = edit_snapshot(schema, base, document.config, EDIT_MERGE, &edited, &error);
    for (size_t i = 0; outcome == DONE && i < edited->count; i++)
        if (edited->entries[i]->valid && defaults_are_shared(edited->entries[i]->node->schema))
            compare_with_libyang(edited->entries[i]);
    if (outcome == DONE)
        outcome = transaction_validate(schema, base, edited, &valid, &error);
    if (outcome == FAILED)
        abort(); /* it is never the agent's fault */
    document_clear(&document);
    snapshot_unref(edited);
    error_clear(&error);
    ly_err_clean(schema->ctx, NULL);
    return valid;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *xml = string_of(data, size), *padded;
    if (*xml != '<' || asprintf(&padded, "%s%*s", xml, PADDING, "") < 0) {
        free(xml);
        return 0;
    }
    struct snapshot *parsed = load(xml), *cut = load(padded);
    if (!parsed != !cut || (parsed && parsed->count != cut->count))
        abort();
    for (size_t i = 0; parsed && i < parsed->count; i++)
        if (!entry_same(parsed->entries[i], cut->entries[i]) ||
            strcmp(entry_text(parsed->entries[i]), entry_text(cut->entries[i])) != 0)
            abort();
    snapshot_unref(cut);
    snapshot_unref(parsed);
    free(padded);
    free(xml);
    return 0;
}
