/*
 * Helpers that change the parsed statements of a keepalived.conf.
 */
#include <stdlib.h>
#include <string.h>

#include "base/hash_table.h"
#include "importer/keepalived/keepalived_correct.h"

void statement_drop(struct statement **at)
{
    struct statement *dropped = *at;
    *at = dropped->next;
    dropped->next = NULL;
    statements_free(dropped);
}

void statement_drop_all(struct statement **first, const char *keyword)
{
    while (*first)
        if (!strcmp((*first)->words[0], keyword))
            statement_drop(first);
        else
            first = &(*first)->next;
}

/* An element of the hash table of a block's lines. */
struct seen_line {
    struct hash_link link;
    const struct statement *line;
};

static bool is_same_line(const void *seen, const void *line)
{
    const struct statement *a = ((const struct seen_line *)seen)->line, *b = line;
    bool same = a->count == b->count;
    for (size_t i = 0; same && i < a->count; i++)
        same = !strcmp(a->words[i], b->words[i]);
    return same;
}

void statement_drop_repeated(struct import *import, struct statement **first, const char *keyword)
{
    struct hash_table table = {0};
    size_t count = 0;
    for (const struct statement *line = *first; line; line = line->next)
        count++;
    struct seen_line *seen = xcalloc(count + 1, sizeof(*seen)), *unused = seen;
    for (struct statement **at = first; *at;) {
        if (keyword && strcmp((*at)->words[0], keyword) != 0) {
            at = &(*at)->next;
            continue;
        }
        uint64_t hash = 0;
        for (size_t i = 0; i < (*at)->count; i++)
            hash = hash_text(hash, (*at)->words[i]);
        if (hash_table_find(&table, hash, is_same_line, *at)) {
            if (keyword)
                import_same(import, (*at)->place,
                            "%s %s: it is defined above already; keepalived keeps the first one",
                            keyword, (*at)->words[1]);
            statement_drop(at);
            continue;
        }
        unused->line = *at;
        hash_table_add(&table, &unused++->link, hash);
        at = &(*at)->next;
    }
    hash_table_clear(&table);
    free(seen);
}

struct statement *statement_add(struct statement **first, struct place place, const char *keyword,
                                const char *value)
{
    struct statement *added = xcalloc(1, sizeof(*added));
    added->place = place;
    while (*first)
        first = &(*first)->next;
    *first = added;
    statement_set(added, 0, keyword);
    if (value)
        statement_set(added, 1, value);
    return added;
}

void statement_set(struct statement *statement, size_t at, const char *word)
{
    char *copy = xstrdup(word);
    if (at < statement->count) {
        free(statement->words[at]);
        statement->words[at] = copy;
        return;
    }
    statement->words =
        xreallocarray(statement->words, statement->count + 2, sizeof(*statement->words));
    statement->words[statement->count++] = copy;
    statement->words[statement->count] = NULL;
}

size_t statement_index(const struct statement *line, const char *word)
{
    size_t at = 0;
    while (at < line->count && strcmp(line->words[at], word) != 0)
        at++;
    return at;
}

const char *statement_value(const struct statement *line, const char *word)
{
    const size_t at = statement_index(line, word) + 1;
    return at < line->count ? line->words[at] : NULL;
}

void statement_remove_at(struct statement *line, size_t at, size_t count)
{
    for (size_t i = at; i + count < line->count; i++)
        statement_set(line, i, line->words[i + count]);
    statement_cut(line, line->count - count);
}

bool statement_remove(struct statement *line, const char *word, size_t values)
{
    const size_t at = statement_index(line, word);
    if (at + values >= line->count || values + 1 == line->count)
        return false;
    statement_remove_at(line, at, values + 1);
    return true;
}

void statement_cut(struct statement *statement, size_t from)
{
    while (statement->count > from) {
        free(statement->words[--statement->count]);
        statement->words[statement->count] = NULL;
    }
}
