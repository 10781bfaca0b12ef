/*
 * Statements of keepalived.conf(5), and tables of keywords that say what becomes of them.
 */
#include <string.h>
#include <strings.h>

#include "importer/keepalived/keepalived.h"

const struct statement *statement_find(const struct statement *first, const char *keyword,
                                       const char *other)
{
    const struct statement *found = NULL;
    for (; first; first = first->next)
        if (!strcmp(first->words[0], keyword) || (other && !strcmp(first->words[0], other)))
            found = first;
    return found;
}

const char *statement_argument(const struct statement *statement)
{
    return statement && statement->count > 1 ? statement->words[1] : NULL;
}

bool statement_on(const struct statement *statement, bool fallback)
{
    static const char *const no[] = {"false", "off", "no"};
    const char *word = statement_argument(statement);
    for (size_t i = 0; word && i < COUNT(no); i++)
        if (!strcasecmp(word, no[i]))
            return false;
    return statement ? true : fallback;
}

const struct statement *keepalived_global(const struct statement *all, const char *keyword)
{
    bool any = all && !strcmp(all->words[0], "global_defs");
    return any ? statement_find(all->child, keyword, NULL) : NULL;
}

static void take_keyword(const struct reading *reading, const struct statement *statement,
                         const struct keyword *keyword)
{
    struct import *import = reading->import;
    const char *argument = statement_argument(statement);
    if (keyword->take) {
        keyword->take(reading, statement);
    } else if (keyword->same) {
        import_same(import, statement->place, "%s: %s", keyword->name, keyword->same);
    } else if (keyword->why) {
        if (*keyword->why)
            import_left(import, statement->place, "%s: %s", keyword->name, keyword->why);
    } else if (keyword->value && !strcmp(keyword->value, "bool")) {
        import_leaf(import, statement->place, reading->node, keyword->leaf,
                    statement_on(statement, true) ? "true" : "false");
    } else if (keyword->value) {
        import_leaf(import, statement->place, reading->node, keyword->leaf, keyword->value);
    } else if (!argument) {
        import_left(import, statement->place, "%s: it lacks its value", keyword->name);
    } else {
        import_leaf(import, statement->place, reading->node, keyword->leaf, argument);
        const bool single = statement->rule && statement->rule->kind != RULE_ANY;
        if (statement->count > 2)
            (single ? import_same : import_left)(import, statement->place,
                                                 "%s: only its first value is used", keyword->name);
    }
}

void keywords_take(const struct reading *reading, const struct keyword *keywords)
{
    for (const struct statement *one = reading->block; one; one = one->next) {
        const struct keyword *keyword = keywords;
        while (keyword->name && strcmp(keyword->name, one->words[0]))
            keyword++;
        if (keyword->name)
            take_keyword(reading, one, keyword);
        else
            import_left(reading->import, one->place, "%s: Noria has nothing like it",
                        one->words[0]);
    }
}
