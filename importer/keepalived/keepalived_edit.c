/*
 * Changing statements.
 */
#include <stdlib.h>
#include <string.h>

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

void statement_add(struct statement **first, struct place place, const char *keyword,
                   const char *value)
{
    struct statement *added = import_need(calloc(1, sizeof(*added)));
    added->place = place;
    while (*first)
        first = &(*first)->next;
    *first = added;
    statement_set(added, 0, keyword);
    if (value)
        statement_set(added, 1, value);
}

void statement_set(struct statement *statement, size_t at, const char *word)
{
    char *copy = import_need(strdup(word));
    if (at < statement->count) {
        free(statement->words[at]);
        statement->words[at] = copy;
        return;
    }
    statement->words =
        import_need(realloc(statement->words, (statement->count + 2) * sizeof(*statement->words)));
    statement->words[statement->count++] = copy;
    statement->words[statement->count] = NULL;
}

void statement_cut(struct statement *statement, size_t from)
{
    while (statement->count > from) {
        free(statement->words[--statement->count]);
        statement->words[statement->count] = NULL;
    }
}
