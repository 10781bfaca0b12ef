/*
 * The file is a single record (base/record.h) of NUL-terminated strings. The first string is the
 * engine's rollback data (`base`). Two strings follow for each configuration entry. One is '+' (or
 * '-' if the entry was deleted) followed by the entry's schema path. The other is the entry's XML.
 */
#include "backends/cluster/unconfirmed.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "base/file.h"
#include "base/record.h"
#include "base/state_folder.h"

#define TEMPORARY CLUSTER_UNCONFIRMED_FILE ".new"
#define FILE_MAX ((size_t)1 << 28)

/*
 * Return the index of an entry among the first 'count' entries of the set, or 'count' if it is not
 * among them.
 */
static size_t find(const struct cluster_unconfirmed *tried, size_t count, const struct entry *entry)
{
    size_t i = 0;
    while (i < count && entry_compare(tried->entries[i].entry, entry))
        i++;
    return i;
}

/*
 * Add an entry to the set, or replace its earlier version.
 * @param known Only the first 'known' entries are searched for an earlier version.
 */
static void put(struct cluster_unconfirmed *tried, size_t known, const struct entry *entry,
                bool deleted)
{
    const struct tried_entry one = {entry_ref(entry), deleted};
    const size_t i = find(tried, known, entry);
    if (i < known) {
        entry_unref(tried->entries[i].entry);
        tried->entries[i] = one;
    } else {
        ARRAY_APPEND(tried->entries, tried->count, tried->room, one);
    }
}

bool cluster_unconfirmed_add(struct cluster_unconfirmed *tried, const struct change_set *changes,
                             const char *base)
{
    const size_t known = tried->count;
    bool well = tried->base || !base || (tried->base = strdup(base));
    for (size_t i = 0; well && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (change->unit->config)
            put(tried, known, change->after ? change->after : change->before, !change->after);
    }
    return well;
}

void cluster_unconfirmed_forget(struct cluster_unconfirmed *tried, const struct change_set *changes)
{
    for (size_t i = 0; tried->count && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        size_t at = find(tried, tried->count, change->after ? change->after : change->before);
        if (at == tried->count)
            continue;
        entry_unref(tried->entries[at].entry);
        tried->entries[at] = tried->entries[--tried->count];
    }
}

struct snapshot *cluster_unconfirmed_on(const struct cluster_unconfirmed *tried,
                                        const struct snapshot *configuration)
{
    AUTO_FREE struct entry **made = xcalloc(tried->count, sizeof(struct entry *));
    AUTO_FREE const struct entry **deleted = xcalloc(tried->count, sizeof(struct entry *));
    size_t made_count = 0, deleted_count = 0;
    for (size_t i = 0; i < tried->count; i++) {
        struct entry *entry = tried->entries[i].entry;
        const struct entry *present = snapshot_find(configuration, entry->unit, entry->key);
        if (tried->entries[i].deleted && present)
            deleted[deleted_count++] = present;
        else if (!tried->entries[i].deleted && !(present && entry_same(present, entry)))
            made[made_count++] = entry;
    }
    return snapshot_with(configuration, made, made_count, deleted, deleted_count);
}

void cluster_unconfirmed_clear(struct cluster_unconfirmed *tried)
{
    for (size_t i = 0; i < tried->count; i++)
        entry_unref(tried->entries[i].entry);
    free(tried->entries);
    free(tried->base);
    *tried = (struct cluster_unconfirmed){0};
}

/* Writing the file. */

static bool write_entry(FILE *stream, const struct tried_entry *one)
{
    AUTO_FREE char *text = NULL;
    if (lyd_print_mem(&text, one->entry->tree, LYD_XML, LYD_PRINT_SHRINK))
        return false;
    fprintf(stream, "%c%s%c%s%c", one->deleted ? '-' : '+', one->entry->unit->path, 0,
            text ? text : "", 0);
    return true;
}

static bool write_sets(FILE *stream, const void *arg)
{
    const struct cluster_unconfirmed *const *sets = arg, *older = sets[0], *newer = sets[1];
    bool well = true;
    fprintf(stream, "%s%c", older->base ? older->base : newer->base ? newer->base : "", 0);
    for (size_t i = 0; well && i < older->count; i++)
        if (find(newer, newer->count, older->entries[i].entry) == newer->count)
            well = write_entry(stream, &older->entries[i]);
    for (size_t i = 0; well && i < newer->count; i++)
        well = write_entry(stream, &newer->entries[i]);
    return well;
}

static bool replace_quickly(int folder, const char *data, size_t size)
{
    int fd = file_begin(folder, TEMPORARY);
    bool whole = fd >= 0 && file_write(fd, data, size);
    if (fd >= 0)
        close(fd);
    return whole && !renameat(folder, TEMPORARY, folder, CLUSTER_UNCONFIRMED_FILE);
}

static bool replace_durably(int folder, const char *data, size_t size)
{
    return file_replace(folder, CLUSTER_UNCONFIRMED_FILE, TEMPORARY, data, size);
}

static bool remove_file(int folder, const char *data, size_t size)
{
    return !unlinkat(folder, CLUSTER_UNCONFIRMED_FILE, 0) || errno == ENOENT;
}

enum outcome cluster_unconfirmed_store(const struct cluster_unconfirmed *older,
                                       const struct cluster_unconfirmed *newer, const char *folder,
                                       bool durable, struct error *err)
{
    const struct cluster_unconfirmed *const sets[] = {older, newer};
    char *data = NULL;
    size_t size = 0;
    if ((older->count || newer->count) && record_frame(&data, &size, write_sets, sets, err) != DONE)
        return FAILED;
    const bool well = state_folder_change(folder, CLUSTER_UNCONFIRMED_FILE, data, size,
                                          !data     ? remove_file
                                          : durable ? replace_durably
                                                    : replace_quickly);
    if (!well)
        fail(err, TAG_OPERATION_FAILED, NULL, "Cannot write %s/" CLUSTER_UNCONFIRMED_FILE ": %s.",
             folder, state_folder_strerror(errno));
    free(data);
    return well ? DONE : FAILED;
}

/* Reading the file. */

/*
 * Parse one configuration entry from the file. `text` is its XML, which is empty for a container
 * that has only default values.
 */
static bool read_entry(struct cluster_unconfirmed *tried, const struct schema *schema,
                       const char *head, const char *text)
{
    const struct unit *unit = *head ? schema_unit_find(schema, head + 1) : NULL;
    struct lyd_node *tree = NULL;
    AUTO_ENTRY struct entry *entry = NULL;
    if (!unit || (*text ? lyd_parse_data_mem(schema->ctx, text, LYD_XML,
                                             LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &tree)
                        : lyd_new_path(NULL, schema->ctx, unit->path, NULL, 0, &tree)))
        return false;
    if (!tree || entry_restore(unit, tree, NULL, &entry, NULL) != DONE)
        return false;
    put(tried, 0, entry, *head == '-');
    return true;
}

static bool read_record(struct cluster_unconfirmed *tried, const struct schema *schema,
                        const char *data, size_t size)
{
    const char *at = data + RECORD_HEADER_SIZE, *end = data + size;
    size_t length;
    if (!record_check((const unsigned char *)data, size, &length) || at >= end ||
        (*at && !(tried->base = strdup(at))))
        return false;
    for (at += strlen(at) + 1; at < end;) {
        const char *text = at + strlen(at) + 1;
        if (text >= end || !read_entry(tried, schema, at, text))
            return false;
        at = text + strlen(text) + 1;
    }
    return true;
}

enum outcome cluster_unconfirmed_load(struct cluster_unconfirmed *tried,
                                      const struct schema *schema, const char *folder,
                                      struct error *err)
{
    AUTO_FREE char *path = xformat("%s/" CLUSTER_UNCONFIRMED_FILE, folder);
    size_t size = 0;
    AUTO_FREE char *data = file_read_at(AT_FDCWD, path, FILE_MAX, &size);
    bool well = data ? read_record(tried, schema, data, size) : errno == ENOENT;
    if (!well) {
        fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read %s: %s.", path,
             data ? "it is damaged, or of a newer version" : strerror(errno));
        cluster_unconfirmed_clear(tried);
    }
    return well ? DONE : FAILED;
}
