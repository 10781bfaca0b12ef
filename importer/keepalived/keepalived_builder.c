/*
 * Build the statements and blocks of a keepalived.conf(5) from its words, and report misplaced
 * keywords and braces.
 */
#include "importer/keepalived/keepalived_builder.h"

#include <stdlib.h>
#include <string.h>

#include "importer/keepalived/keepalived_tokens.h"

void statements_free(struct statement *first)
{
    while (first) {
        struct statement *next = first->next;
        struct words words = {first->words, first->count};
        statements_free(first->child);
        words_clear(&words);
        free(first->line);
        free(first);
        first = next;
    }
}

/* Building statements and blocks. */

/*
 * Return whether any error found now is only a consequence of an error that has already been
 * reported.
 */
static bool follows_from_earlier(const struct builder *builder)
{
    return builder->surplus || builder->lost;
}

static void begin_block(struct builder *builder)
{
    struct statement *opener = builder->opener;
    builder->opener = NULL;
    if (builder->depth + 1 == BUILDER_DEPTH) {
        import_left(builder->import, opener->place, "%s: the blocks are nested too deeply",
                    opener->words[0]);
        builder->surplus++;
        return;
    }
    opener->block = true;
    builder->levels[++builder->depth] =
        (struct level){opener, &opener->child, opener->rule ? opener->rule->block : NULL};
}

/* Open the block of a keyword whose '{' is missing, and report that. */
static void begin_without_brace(struct builder *builder)
{
    import_same(builder->import, builder->opener->place, "%s: its '{' is missing, and is assumed",
                builder->opener->words[0]);
    begin_block(builder);
}

/* Return whether a keyword belongs to an enclosing block, which means that a '}' is missing. */
static bool is_of_outer(const struct builder *builder, const char *keyword)
{
    for (size_t i = builder->depth; i-- > 0;)
        if (builder->levels[i].rules && rule_find(builder->levels[i].rules, keyword))
            return true;
    return false;
}

void keepalived_report_unknown(struct import *import, const struct statement *statement,
                               const struct statement *block)
{
    const char *keyword = statement->words[0];
    if (!strcmp(keyword, "nat_mask") || !strcmp(keyword, "plugin_dir")) {
        import_same(import, statement->place, "%s: keepalived ignores this obsolete keyword",
                    keyword);
        return;
    }
    import_left(import, statement->place,
                "%s: the import knows no such keyword%s%s, and leaves it out; " KEEPALIVED_MAY_OBEY,
                keyword, block ? " in " : "", block ? block->words[0] : "");
}

static void pass_over(struct builder *builder, const struct statement *statement)
{
    const struct statement *block = builder->levels[builder->depth].opener;
    if (follows_from_earlier(builder) || (builder->continued.file == statement->place.file &&
                                          builder->continued.line >= statement->place.line))
        return;
    keepalived_report_unknown(builder->import, statement, block);
}

static void add_statement(struct builder *builder, struct statement *statement)
{
    if (builder->opener && !builder->free_form)
        begin_without_brace(builder);
    struct level *level = &builder->levels[builder->depth];
    statement->rule = level->rules ? rule_find(level->rules, statement->words[0]) : NULL;
    if (level->rules && !statement->rule) {
        pass_over(builder, statement);
        statements_free(statement);
        return;
    }
    *level->end = statement;
    level->end = &statement->next;
    builder->opener =
        builder->free_form || (statement->rule && rule_opens(statement->rule)) ? statement : NULL;
}

/*
 * Handle a '{' that opens no known block. keepalived skips it, so the matching '}' closes the
 * enclosing block instead.
 */
static void pass_over_brace(struct builder *builder, struct place place, const char *keyword)
{
    const struct statement *block = builder->levels[builder->depth].opener;
    bool outer = keyword && block && is_of_outer(builder, keyword);
    if (!follows_from_earlier(builder) && outer)
        import_same(builder->import, place,
                    "%s: the '}' of %s in line %u is missing; keepalived reads the next lines as a "
                    "part of that block",
                    keyword, block->words[0], block->place.line);
    else if (!follows_from_earlier(builder) && block)
        import_left(builder->import, place,
                    "%s: the import knows no such block in %s; the next '}' therefore ends %s, "
                    "whose remaining lines are left out; " KEEPALIVED_MAY_OBEY,
                    keyword ? keyword : "{", block->words[0], block->words[0]);
    else if (!follows_from_earlier(builder))
        import_left(builder->import, place,
                    "%s: the import knows no such block, and leaves it out; " KEEPALIVED_MAY_OBEY,
                    keyword ? keyword : "{");
    if (outer && !builder->lost)
        builder->lost = builder->depth;
    else
        builder->surplus++;
}

static void close_block(struct builder *builder, struct place place)
{
    if (builder->opener && !builder->free_form)
        begin_without_brace(builder);
    builder->opener = NULL;
    if (builder->depth) {
        builder->lost = builder->lost == builder->depth ? 0 : builder->lost;
        builder->depth--;
    } else if (builder->surplus) {
        builder->surplus--;
    } else {
        import_same(builder->import, place, "this '}' closes no block; keepalived ignores it");
    }
}

/* Splitting a line into words and braces. */

/*
 * Find the next brace that opens or closes a block. The braces of an undefined "${NAME}" do not
 * count.
 */
static const char *next_brace(const char *text)
{
    const char *brace = words_brace(text);
    while (*brace == '{' && brace > text && brace[-1] == '$') {
        const char *end = strchr(brace, '}');
        brace = words_brace(end ? end + 1 : brace + 1);
    }
    return brace;
}

/*
 * If a statement that is followed by '{' has an unknown keyword, report the keyword and the brace
 * as a single error, and free the statement. Otherwise return false.
 */
static bool take_unknown_block(struct builder *builder, struct statement *statement)
{
    const struct level *level = &builder->levels[builder->depth];
    if (builder->opener || !level->rules || rule_find(level->rules, statement->words[0]))
        return false;
    pass_over_brace(builder, statement->place, statement->words[0]);
    statements_free(statement);
    return true;
}

static void open_block(struct builder *builder, struct place place)
{
    if (builder->opener)
        begin_block(builder);
    else
        pass_over_brace(builder, place, NULL);
}

void builder_take(struct builder *builder, struct place place, const char *text)
{
    for (;;) {
        text += strspn(text, " \t\f\r\v");
        const char *end = next_brace(text);
        if (end > text) {
            struct words words = {0};
            bool whole = words_plain(text, (size_t)(end - text), &words);
            if (!whole && !memchr(text, '\'', (size_t)(end - text)))
                import_left(builder->import, place,
                            "a quote is not closed; what follows it is left out");
            if (words.count) {
                struct statement *statement = xcalloc(1, sizeof(*statement));
                *statement = (struct statement){.place = place,
                                                .line = xstrndup(text, (size_t)(end - text)),
                                                .words = words.list,
                                                .count = words.count};
                if (*end == '{' && take_unknown_block(builder, statement)) {
                    text = end + 1;
                    continue;
                }
                add_statement(builder, statement);
            }
        }
        if (!*end)
            return;
        *end == '{' ? open_block(builder, place) : close_block(builder, place);
        text = end + 1;
    }
}

void builder_begin(struct builder *builder, struct import *import, const struct rule *rules,
                   struct statement **first)
{
    *first = NULL;
    *builder = (struct builder){.import = import, .free_form = !rules};
    builder->levels[0] = (struct level){.end = first, .rules = rules};
}

void builder_end(struct builder *builder)
{
    const struct statement *block = builder->levels[builder->depth].opener;
    if (block && !follows_from_earlier(builder))
        import_same(builder->import, block->place, "%s: its '}' is missing; it ends with the file",
                    block->words[0]);
}
