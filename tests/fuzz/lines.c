/*
 * Lines of configuration, as people type them for the command noria: what is taken is written as
 * lines, and read again, as it was. What could come next is looked for behind the first words.
 */
#include "tests/fuzz/fuzz.h"

#include "base/command_line.h"
#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/next.h"
#include "tests/unit/lines_of.h"

static enum outcome read_lines(const char *text, struct lyd_node **tree)
{
    struct draft draft = {.ctx = schema->ctx};
    struct error error = {0};
    unsigned line;
    enum outcome outcome = draft_read(&draft, text, &line, &error);
    if (outcome != DONE && !error.message)
        abort();
    error_clear(&error);
    *tree = draft.tree;
    return outcome;
}

static void look_ahead(const char *text)
{
    size_t count;
    char **words = command_line_split(text, &count);
    for (enum next_purpose purpose = NEXT_SET; words && purpose <= NEXT_CALL; purpose++) {
        struct next next = {.count = 0};
        struct error error = {0};
        next_find(schema->ctx, base->entries[0]->tree, purpose, words, count, &next, &error);
        next_clear(&next);
        error_clear(&error);
    }
    free(words);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct lyd_node *tree = NULL, *again = NULL;
    char *text = string_of(data, size);
    look_ahead(text);
    if (read_lines(text, &tree) == DONE) {
        change_drop_secrets(&tree); /* they are not written */
        char *written = lines_of(tree);
        if (read_lines(written, &again) != DONE)
            abort();
        char *same = lines_of(again);
        if (strcmp(written, same) != 0)
            abort();
        free(written);
        free(same);
    }
    lyd_free_all(tree);
    lyd_free_all(again);
    ly_err_clean(schema->ctx, NULL);
    free(text);
    return 0;
}
