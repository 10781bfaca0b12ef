/*
 * Texts of many lines, as files have them.
 */
#include <string.h>

#include "cli/grammar/draft.h"
#include "cli/grammar/line.h"
#include "cli/grammar/member_line.h"

/* Only the rows: an entry whose own lines a person has deleted must not come back by such a line.
 */
static enum outcome set_for_member(struct draft *draft, char *const *words, size_t count,
                                   struct error *err)
{
    struct draft own = {.ctx = draft->ctx, .doubts = draft->doubts};
    struct lyd_node *rows = NULL;
    enum outcome outcome = count > 2 ? draft_set(&own, words + 2, count - 2, err) : DONE;
    if (outcome == DONE)
        outcome = own.tree ? member_line_rows(own.tree, words[1], &rows, err)
                           : refuse(err, TAG_MISSING_ELEMENT, NULL,
                                    "A member's name and a setting have to follow '%s'.", *words);
    if (outcome == DONE && lyd_merge_siblings(&draft->tree, rows, 0))
        outcome = fail_memory(err);
    lyd_free_all(rows);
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

enum outcome draft_read(struct draft *draft, const char *text, unsigned *line, struct error *err)
{
    struct line words = {0};
    unsigned number = 1;
    enum outcome outcome;
    while ((outcome = line_read(&text, &number, &words, err)) == DONE && words.count &&
           (outcome = take_line(draft, &words, err)) == DONE)
        ;
    *line = words.line;
    line_clear(&words);
    return outcome;
}
