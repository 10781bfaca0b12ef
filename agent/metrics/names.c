#include "agent/metrics/names.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "agent/metrics/sources.h"
#include "base/hash_table.h"

/* Rendering. */

void openmetrics_add_name(struct text *text, const char *name)
{
    for (size_t plain; *name; name += plain) {
        plain = strcspn(name, "-");
        text_add(text, name, plain);
        if (!name[plain])
            return;
        text_add(text, "_", 1);
        plain++;
    }
}

/*
 * Append a label's value, escaping quotes, backslashes and line feeds. The value can contain any of
 * these, since it is a name chosen by a user or by the kernel.
 */
static void add_escaped(struct text *text, const char *value)
{
    for (size_t plain; *value; value += plain) {
        plain = strcspn(value, "\\\"\n");
        text_add(text, value, plain);
        if (!value[plain])
            return;
        text_add_string(text, value[plain] == '\n' ? "\\n" : value[plain] == '"' ? "\\\"" : "\\\\");
        plain++;
    }
}

static void add_labels(struct text *text, const struct metric_source *source, const char *value)
{
    for (size_t i = 0; source->labels[i]; i++) {
        text_add(text, i ? "," : "{", 1);
        openmetrics_add_name(text, source->labels[i]);
        text_add(text, "=\"", 2);
        add_escaped(text, value);
        text_add(text, "\"", 1);
        value += strlen(value) + 1;
    }
    text_add_string(text, source->labels[0] ? "} " : " ");
}

/* Lists. */

static void list_free(struct name_list *list)
{
    text_free(&list->text);
    free(list->ends);
}

static const char *list_get(const struct name_list *list, size_t number, size_t *length)
{
    size_t start = number ? list->ends[number - 1] : 0;
    *length = list->ends[number] - start;
    return list->text.data + start;
}

static void render(struct resource_names *names)
{
    const char *value = names->keys.text.data;
    CLEANUP(text_free) struct text resource = {0};
    for (size_t i = 0; i < names->count; i++) {
        const char *next = metric_resource_name(&resource, names->source, value);
        add_labels(&names->labels.text, names->source, value);
        text_add(&names->resources.text, resource.length ? resource.data : "", resource.length + 1);
        names->keys.ends[i] = (size_t)(next - names->keys.text.data);
        names->labels.ends[i] = names->labels.text.length;
        names->resources.ends[i] = names->resources.text.length;
        value = next;
    }
}

/* Names. */

static bool is_same(const struct resource_names *names, const struct metric_table *table)
{
    return names->source == table->source && names->count == table->count &&
           names->keys.text.length == table->labels_length &&
           (!table->labels_length ||
            !memcmp(names->keys.text.data, table->labels, table->labels_length));
}

struct resource_names *resource_names_of(const struct metric_table *table,
                                         struct resource_names *before)
{
    if (before && is_same(before, table)) {
        atomic_fetch_add(&before->refs, 1);
        return before;
    }
    struct resource_names *names = xcalloc(1, sizeof(*names));
    atomic_init(&names->refs, 1);
    names->source = table->source;
    names->count = table->count;
    text_add(&names->keys.text, table->labels_length ? table->labels : "", table->labels_length);
    names->keys.ends = xcalloc(names->count, sizeof(size_t));
    names->labels.ends = xcalloc(names->count, sizeof(size_t));
    names->resources.ends = xcalloc(names->count, sizeof(size_t));
    render(names);
    return names;
}

void resource_names_unref(struct resource_names *names)
{
    if (!names || atomic_fetch_sub(&names->refs, 1) != 1)
        return;
    list_free(&names->keys);
    list_free(&names->labels);
    list_free(&names->resources);
    free(names);
}

const char *resource_name(const struct resource_names *names, size_t row)
{
    size_t length;
    return list_get(&names->resources, row, &length);
}

const char *resource_label(const struct resource_names *names, size_t row, size_t number)
{
    size_t length;
    const char *value = list_get(&names->keys, row, &length);
    while (number--)
        value += strlen(value) + 1;
    return value;
}

const char *resource_labels(const struct resource_names *names, size_t row, size_t *length)
{
    return list_get(&names->labels, row, length);
}

/* Matching resources with those of an earlier sample. */

/*
 * An open-addressing hash table from keys to rows. A slot holds the row plus 1, or 0 if it is
 * empty. The size is a power of two, at least twice the number of rows.
 */
struct rows {
    size_t *slots;
    size_t mask;
};

static size_t hash_of(const char *key, size_t length)
{
    return (size_t)hash_bytes(0, key, length);
}

static void rows_make(struct rows *rows, const struct resource_names *names)
{
    size_t size = 2;
    while (size < 2 * names->count)
        size *= 2;
    rows->mask = size - 1;
    rows->slots = xcalloc(size, sizeof(*rows->slots));
    for (size_t i = 0; i < names->count; i++) {
        size_t length;
        const char *key = list_get(&names->keys, i, &length);
        size_t slot = hash_of(key, length) & rows->mask;
        while (rows->slots[slot])
            slot = (slot + 1) & rows->mask;
        rows->slots[slot] = i + 1;
    }
}

static size_t rows_find(const struct rows *rows, const struct resource_names *names,
                        const char *key, size_t length)
{
    size_t slot = hash_of(key, length) & rows->mask;
    for (; rows->slots[slot]; slot = (slot + 1) & rows->mask) {
        size_t other_length;
        const char *other = list_get(&names->keys, rows->slots[slot] - 1, &other_length);
        if (other_length == length && !memcmp(other, key, length))
            return rows->slots[slot] - 1;
    }
    return NO_RESOURCE;
}

size_t *resource_names_find(const struct resource_names *names, const struct resource_names *before)
{
    size_t *found = xcalloc(names->count, sizeof(*found));
    struct rows rows = {0};
    if (names != before)
        rows_make(&rows, before);
    for (size_t i = 0; i < names->count; i++) {
        size_t length;
        const char *key = list_get(&names->keys, i, &length);
        found[i] = names == before ? i : rows_find(&rows, before, key, length);
    }
    free(rows.slots);
    return found;
}
