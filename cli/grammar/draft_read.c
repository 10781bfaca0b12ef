/*
 * Parse texts with many configuration lines, such as files.
 */
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/implied_type.h"
#include "cli/grammar/line.h"
#include "cli/grammar/member_line.h"

/*
 * Apply a "--member NAME ..." line, which sets a value for only one member of a device group. Only
 * the resulting per-member overrides are merged into the tree. So the line does not recreate a list
 * entry whose ordinary lines the user has deleted.
 */
static enum outcome set_for_member(struct draft *draft, char *const *words, size_t count,
                                   struct error *err)
{
    struct draft own = {.ctx = draft->ctx, .doubts = draft->doubts};
    AUTO_TREE struct lyd_node *rows = NULL;
    enum outcome outcome = count > 2 ? draft_set(&own, words + 2, count - 2, err) : DONE;
    if (outcome == DONE)
        outcome = own.tree ? member_line_rows(own.tree, words[1], &rows, err)
                           : refuse(err, TAG_MISSING_ELEMENT, NULL,
                                    "A member's name and a setting have to follow '%s'.", *words);
    if (outcome == DONE && lyd_merge_siblings(&draft->tree, rows, 0))
        outcome = fail_memory(err);
    lyd_free_all(own.tree);
    return outcome;
}

static enum outcome take_line(struct draft *draft, const struct line *line, struct error *err)
{
    bool deletes = !strcmp(line->list[0], "delete"), sets = !strcmp(line->list[0], "set");
    if (line->count > sets && !strcmp(line->list[sets], MEMBER_LINE_OPTION))
        return set_for_member(draft, line->list + sets, line->count - sets, err);
    return deletes ? draft_delete(draft, line->list + 1, line->count - 1, err)
                   : draft_set(draft, line->list + sets, line->count - sets, err);
}

/*
 * Return whether a closing quote is probably missing. The sign is a quoted word that spans several
 * lines, one of which starts with the same word as `line` itself.
 */
static bool swallows_lines(const struct line *line)
{
    const size_t length = strlen(line->list[0]);
    for (size_t i = 1; i < line->count; i++)
        for (const char *at = line->list[i]; (at = strchr(at, '\n')); at++)
            if (!strncmp(at + 1, line->list[0], length) && at[1 + length] == ' ')
                return true;
    return false;
}

#define RUNAWAY_QUOTE "A quote that begins in line %u goes on to line %u: is its end missing?"

/*
 * Apply a line. Add a warning if a closing quote seems to be missing, or if the line replaces a
 * value from an earlier line.
 * @param last The number of the line on which the words end.
 */
static enum outcome take_with_doubts(struct draft *draft, const struct line *line, unsigned last,
                                     struct error *err)
{
    const bool runs_away = last > line->line && swallows_lines(line);
    draft->replaced = NULL;
    const enum outcome outcome = take_line(draft, line, err);
    if (outcome == REFUSED && runs_away) {
        error_clear(err);
        return refuse(err, TAG_INVALID_VALUE, NULL, RUNAWAY_QUOTE, line->line, last);
    }
    if (runs_away)
        draft_doubt(draft, RUNAWAY_QUOTE, line->line, last);
    if (draft->replaced)
        draft_doubt(draft, "Line %u replaces the '%s' that an earlier line has set.", line->line,
                    draft->replaced->name);
    return outcome;
}

enum outcome draft_read(struct draft *draft, const char *text, unsigned *line, struct error *err)
{
    struct line words = {0};
    unsigned number = 1;
    enum outcome outcome;
    while ((outcome = line_read(&text, &number, &words, err)) == DONE && words.count) {
        draft->line_end = text;
        if ((outcome = take_with_doubts(draft, &words, number, err)) != DONE)
            break;
    }
    *line = words.line;
    line_clear(&words);
    return outcome == DONE ? implied_type_add(draft->tree, err) : outcome;
}
