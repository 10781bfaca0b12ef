#include "agent/replica/entries.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/document.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/member_rows.h"
#include "agent/replica/compare.h"
#include "base/array.h"
#include "base/string_match.h"

/* Serialising configuration entries as XML. */

char *entries_name(const struct entry *entry)
{
    return xformat("%s%s", entry->unit->path, entry->key);
}

/* Return an entry's XML, or NULL if it has none. Set *failed if out of memory. */
static const char *text_of(const struct entry *entry, bool *failed)
{
    const char *text = entry ? entry_text(entry) : "";
    *failed = *failed || !text;
    return text && *text ? text : NULL;
}

bool shared_changes_find(const struct effective_view *view, const struct snapshot *before,
                         const struct snapshot *after, struct shared_changes *changes)
{
    CLEANUP(change_set_free) struct change_set set = {0};
    *changes = (struct shared_changes){0};
    bool failed = false;
    change_set_make(before, after, &set);
    for (size_t i = 0; i < set.count && !failed; i++) {
        const struct change *change = &set.changes[i];
        const struct sharing_rule *rule = view->sharing->rules[change->unit->rank];
        struct entry_change found = {
            .before = text_of(sharing_shared(view->sharing, change->before), &failed),
            .after = text_of(sharing_shared(view->sharing, change->after), &failed)};
        if (failed || same_string(found.before, found.after))
            continue;
        changes->destroy = changes->destroy || (rule->destroys && rule->destroys(change));
        found.name = entries_name(change->after ? change->after : change->before);
        ARRAY_APPEND(changes->list, changes->count, changes->room, found);
    }
    return !failed;
}

void shared_changes_write(struct text *out, const struct shared_changes *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        wire_add_string(out, changes->list[i].name);
        wire_add_string(out, changes->list[i].after);
    }
}

/*
 * Hash an entry as the sum of its elements' hashes, so that their order does not matter. Members
 * may have stored the instances of a list in different orders.
 */
static uint64_t digest_of(const char *name, const char *text)
{
    const uint64_t prime = 0x100000001b3ULL;
    uint64_t seed = 1, sum = 0;
    for (; *name; name++)
        seed = (seed ^ (unsigned char)*name) * prime;
    for (uint64_t hash = seed; text && *text; text++) {
        hash = (hash ^ (unsigned char)*text) * prime;
        if (text[1] && text[1] != '<')
            continue;
        sum += hash ^ (hash >> 29);
        hash = seed;
    }
    return sum;
}

uint64_t shared_changes_digest(const struct shared_changes *changes)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < changes->count; i++) {
        const struct entry_change *change = &changes->list[i];
        sum += digest_of(change->name, change->after) - digest_of(change->name, change->before);
    }
    return sum;
}

void shared_changes_clear(struct shared_changes *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        free((char *)changes->list[i].name);
    free(changes->list);
    *changes = (struct shared_changes){0};
}

/* Parsing configuration entries from XML. */

static enum outcome fail_unknown(const char *cause, struct error *err)
{
    return fail(err, TAG_OPERATION_NOT_SUPPORTED, NULL,
                "This member runs Noria " NORIA_VERSION ", which does not know all of the change: "
                "upgrade it first. %s",
                cause);
}

static enum outcome fail_key(struct error *err)
{
    return fail_unknown("It reads the key of an entry in another way.", err);
}

/*
 * Wrap XML in the element of the top-level YANG container that `unit` belongs to. Return a string
 * to be freed, or NULL if out of memory.
 */
static char *wrap(const struct unit *unit, const char *text)
{
    char *xml = NULL;
    return asprintf(&xml, "<%s xmlns=\"%s\">%s</%s>", unit->top->name, unit->top->module->ns, text,
                    unit->top->name) < 0
               ? NULL
               : xml;
}

/*
 * Parse a configuration entry's XML.
 * @param previous The entry to replace, or NULL. With one, the new entry gets the quick validation
 *     at once, which spares the commit a copy.
 * @param[out] entry The new entry. It is NULL if `text` is NULL and the entry is a list instance.
 */
static enum outcome parse(const struct schema *schema, const struct unit *unit, const char *text,
                          const struct entry *previous, struct entry **entry, struct error *err)
{
    struct lyd_node *tree = NULL;
    CLEANUP(error_clear) struct error cause = {0};
    char *xml = NULL;
    *entry = NULL;
    if (!text && unit->list)
        return DONE;
    if ((unit->list || !text) && !(xml = wrap(unit, text ? text : "")))
        return fail_memory(err);
    const LY_ERR error =
        lyd_parse_data_mem(schema->ctx, xml ? xml : text, LYD_XML,
                           LYD_PARSE_ONLY | LYD_PARSE_STRICT | LYD_PARSE_NO_STATE, 0, &tree);
    free(xml);
    if (!error && tree && tree->schema == unit->top && !tree->next)
        return previous ? entry_new_checked(schema, unit, tree, previous, entry, err)
                        : entry_new(unit, tree, NULL, entry, err);
    lyd_free_all(tree);
    schema_refuse(schema, NULL, &cause, "An entry cannot be read.");
    return fail_unknown(error_message(&cause), err);
}

struct edits {
    struct entry **puts; /* the entries to add or replace; holds one reference to each */
    const struct entry **dels;
    size_t put_count, put_room, del_count, del_room;
    /*
     * The fields below collect the new list instances. All those of one list are created by a
     * single edit, which is fast when there are many.
     */
    struct text *texts; /* The XML of the new instances of each list, indexed by unit->rank. */
    /* The expected list and key of each new instance, which are checked after the edit. */
    struct entry_place *places;
    size_t place_count, place_room;
};

/* Queue a new list entry for creation. The function takes ownership of place.key. */
static enum outcome add_new(struct edits *edits, struct entry_place place, const char *text,
                            struct error *err)
{
    ARRAY_APPEND(edits->places, edits->place_count, edits->place_room, place);
    edits->texts[place.unit->rank].may_fail = true;
    text_add_string(&edits->texts[place.unit->rank], text);
    return edits->texts[place.unit->rank].failed ? fail_memory(err) : DONE;
}

static enum outcome add_edit(const struct effective_view *view, const struct snapshot *base,
                             const char *name, const char *text, struct edits *edits,
                             struct error *err)
{
    struct entry_place place;
    struct entry *entry = NULL;
    if (!entry_place_of(view->schema, name, &place) || !place.unit->config) {
        free(place.key);
        return fail_unknown("It lacks one of the YANG modules.", err);
    }
    const struct entry *own = snapshot_find(base, place.unit, place.key);
    if (!own && text && place.unit->list)
        return add_new(edits, place, text, err);
    enum outcome outcome = DONE;
    if (own && !sharing_shared(view->sharing, own))
        outcome = fail(err, TAG_DATA_EXISTS, name,
                       "This member has a %s of its own with that name: rename or delete one of "
                       "the two.",
                       LYD_NAME(own->node));
    if (outcome == DONE)
        outcome = parse(view->schema, place.unit, text, own, &entry, err);
    if (outcome == DONE && entry && strcmp(entry->key, place.key) != 0)
        outcome = fail_key(err);
    free(place.key);
    if (outcome != DONE)
        entry_unref(entry);
    else if (entry)
        ARRAY_APPEND(edits->puts, edits->put_count, edits->put_room, entry);
    else if (own)
        ARRAY_APPEND(edits->dels, edits->del_count, edits->del_room, own);
    return outcome;
}

/*
 * Create the new entries of one list in a single edit.
 * @param[in,out] snapshot Replaced by the edited snapshot. The caller holds one reference to it.
 */
static enum outcome create(const struct schema *schema, const struct unit *unit, const char *texts,
                           struct snapshot **snapshot, struct error *err)
{
    struct document document = {0};
    struct snapshot *edited = NULL;
    CLEANUP(error_clear) struct error cause = {0};
    char *xml = wrap(unit, texts);
    enum outcome outcome =
        xml ? document_read_bare(schema, xml, strlen(xml), &document, &cause) : FAILED;
    free(xml);
    if (outcome == DONE)
        outcome = edit_snapshot(schema, *snapshot, document.config, EDIT_MERGE, &edited, &cause);
    document_clear(&document);
    if (outcome != DONE)
        return outcome == REFUSED ? fail_unknown(error_message(&cause), err) : fail_memory(err);
    snapshot_unref(*snapshot);
    *snapshot = edited;
    return DONE;
}

static enum outcome make_edits(const struct schema *schema, const struct snapshot *base,
                               const struct edits *edits, struct snapshot **target,
                               struct error *err)
{
    enum outcome outcome = DONE;
    *target = snapshot_with(base, edits->puts, edits->put_count, edits->dels, edits->del_count);
    for (size_t i = 0; i < schema->unit_count && outcome == DONE; i++)
        if (edits->texts[i].length)
            outcome = create(schema, &schema->units[i], edits->texts[i].data, target, err);
    for (size_t i = 0; i < edits->place_count && outcome == DONE; i++)
        if (!snapshot_find(*target, edits->places[i].unit, edits->places[i].key))
            outcome = fail_key(err);
    if (outcome != DONE) {
        snapshot_unref(*target);
        *target = NULL;
    }
    return outcome;
}

static void edits_clear(struct edits *edits, size_t unit_count)
{
    for (size_t i = 0; i < edits->put_count; i++)
        entry_unref(edits->puts[i]);
    for (size_t i = 0; i < edits->place_count; i++)
        free(edits->places[i].key);
    for (size_t i = 0; i < unit_count; i++)
        text_free(&edits->texts[i]);
    free((void *)edits->puts);
    free((void *)edits->dels);
    free(edits->places);
    free(edits->texts);
}

enum outcome entries_change(const struct effective_view *view, const struct snapshot *base,
                            const char *changes, struct snapshot **target, struct error *err)
{
    struct edits edits = {.texts = xcalloc(view->schema->unit_count, sizeof(struct text))};
    enum outcome outcome = DONE;
    *target = NULL;
    struct wire_reader reader = wire_open(changes, strlen(changes));
    while (outcome == DONE && !reader.bad && reader.at < reader.end) {
        const char *name = wire_word(&reader), *text = wire_string(&reader);
        outcome = reader.bad ? DONE : add_edit(view, base, name, text, &edits, err);
    }
    if (outcome == DONE && reader.bad)
        outcome = fail_unknown("The change cannot be read.", err);
    wire_close(&reader);
    if (outcome == DONE)
        outcome = make_edits(view->schema, base, &edits, target, err);
    edits_clear(&edits, view->schema->unit_count);
    return outcome;
}

/* The callbacks of struct entry_store. */

static const char *store_text(void *arg, const char *name)
{
    const struct entry_source *source = arg;
    const struct entry *entry =
        entry_at_path(source->view->schema, source->snapshot(source->arg), name);
    /*
     * Can be ignored: entry_text() cannot fail here, because computing the digest has already
     * cached every entry's XML.
     */
    bool failed = false;
    return text_of(sharing_shared(source->view->sharing, entry), &failed);
}

static bool store_each(void *arg,
                       void (*function)(void *context, const char *name, const char *text),
                       void *context)
{
    const struct entry_source *source = arg;
    const struct snapshot *snapshot = source->snapshot(source->arg);
    bool failed = false;
    for (size_t i = 0; i < snapshot->count && !failed; i++) {
        const struct entry *entry = snapshot->entries[i];
        const char *text = text_of(sharing_shared(source->view->sharing, entry), &failed);
        AUTO_FREE char *name = text ? entries_name(entry) : NULL;
        if (name)
            function(context, name, text);
    }
    return !failed;
}

static bool parse_versions(const struct schema *schema, const struct entry_versions *texts,
                           struct compared_entry *entry)
{
    struct entry_place place;
    *entry = (struct compared_entry){.name = texts->name};
    bool read = entry_place_of(schema, texts->name, &place) &&
                parse(schema, place.unit, texts->base, NULL, &entry->base, NULL) == DONE;
    for (size_t side = 0; side < 2 && read; side++)
        read =
            parse(schema, place.unit, texts->texts[side], NULL, &entry->sides[side], NULL) == DONE;
    free(place.key);
    return read;
}

static void unref_versions(struct compared_entry *entry)
{
    entry_unref(entry->base);
    entry_unref(entry->sides[SIDE_OURS]);
    entry_unref(entry->sides[SIDE_THEIRS]);
}

static bool store_compare(void *arg, const struct entry_versions *texts, struct differences *found)
{
    const struct entry_source *source = arg;
    CLEANUP(unref_versions) struct compared_entry entry = {0};
    return parse_versions(source->view->schema, texts, &entry) && replica_compare(&entry, found);
}

static bool store_combine(void *arg, const struct entry_versions *texts, const enum side *taken,
                          char **text)
{
    const struct entry_source *source = arg;
    CLEANUP(unref_versions) struct compared_entry entry = {0};
    AUTO_ENTRY struct entry *result = NULL;
    bool failed = !parse_versions(source->view->schema, texts, &entry) ||
                  !replica_combine(&entry, taken, &result);
    *text = wire_copy(text_of(result, &failed), &failed);
    return !failed;
}

static void store_row_target(void *arg, const char *name, char **node, char **owner)
{
    const struct entry_source *source = arg;
    struct entry_place place = {0};
    size_t length = 0;
    const char *target = member_row_target(name, &length);
    if (!target)
        return;
    *node = xstrndup(target, length);
    if (entry_place_of(source->view->schema, *node, &place))
        length = strlen(place.unit->path) + strlen(place.key);
    *owner = xstrndup(target, length);
    free(place.key);
}

struct entry_store entries_store(struct entry_source *source)
{
    return (struct entry_store){store_text,    store_each,       store_compare,
                                store_combine, store_row_target, source};
}
