/*
 * Texts of many lines, as files have them.
 */
#include <string.h>

#include "cli/grammar/draft.h"
#include "cli/grammar/line.h"

static enum outcome take_line(struct draft *draft, const struct line *line, struct error *err)
{
    bool deletes = !strcmp(line->list[0], "delete"), sets = !strcmp(line->list[0], "set");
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
