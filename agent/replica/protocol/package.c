/*
 * Serialises and parses a package, which is the reply to a member that requests missing commits. It
 * holds the part of the sender's commit log that the receiver lacks. If it holds the whole log, the
 * names and XML of all shared configuration entries follow.
 */
#include <stdlib.h>

#include "agent/replica/protocol/reconcile.h"
#include "base/array.h"

static void write_entry(void *out, const char *name, const char *text)
{
    wire_add_string(out, name);
    wire_add_string(out, text);
}

void package_write(struct text *out, const struct version_log *log, const struct entry_store *store,
                   const struct vector *known)
{
    CLEANUP(text_free) struct text delta = {.may_fail = true};
    delta_of_log(&delta, log, known);
    wire_add_number(out, !known);
    wire_add_string(out, delta.data);
    if (delta.failed || (!known && !store->each(store->arg, write_entry, out)))
        out->failed = true;
    wire_add_string(out, NULL);
}

bool package_open(struct package *package, const char *data, size_t size)
{
    size_t room = 0;
    *package = (struct package){.reader = wire_open(data, size)};
    struct wire_reader *reader = &package->reader;
    package->whole = wire_number(reader);
    package->delta = wire_word(reader);
    for (const char *name; (name = wire_string(reader));) {
        const struct packed_entry entry = {.link.text = name, .text = wire_word(reader)};
        ARRAY_APPEND(package->entries, package->entry_count, room, entry);
    }
    for (size_t i = 0; i < package->entry_count; i++) {
        struct hash_link *link = &package->entries[i].link;
        if (hash_table_find_text(&package->names, link->text))
            return false;
        hash_table_add_text(&package->names, link, link->text);
    }
    return !reader->bad && version_log_apply(&package->log, package->delta);
}

const char *package_text(const struct package *package, const char *name)
{
    const struct packed_entry *entry = hash_table_find_text(&package->names, name);
    return entry ? entry->text : NULL;
}

void package_close(struct package *package)
{
    hash_table_clear(&package->names);
    free(package->entries);
    version_log_clear(&package->log);
    wire_close(&package->reader);
}
