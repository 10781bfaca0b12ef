#include "cli/configure/misspelt.h"

#include <string.h>

#include "base/cleanup_tree.h"
#include "base/like.h"
#include "base/string_match.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/line.h"
#include "cli/grammar/next.h"
#include "cli/grammar/wording.h"
#include "cli/terminal.h"

/* Read the names of a list's entries. The first `count` words lead to the list. */
static enum outcome read_names(struct session *session, NC_DATASTORE source, char *const *words,
                               size_t count, struct next *names)
{
    const struct ly_ctx *ctx = session_schema(session, NULL);
    AUTO_TREE struct lyd_node *filter = NULL, *tree = NULL;
    enum outcome outcome =
        ctx ? next_filter(ctx, NEXT_EXISTS, words, count, &filter, NULL) : FAILED;
    if (outcome == DONE)
        outcome = candidate_read(session, source, filter, &tree, NULL);
    if (outcome == DONE)
        outcome = next_find(ctx, tree, NEXT_EXISTS, words, count, names, NULL);
    return outcome;
}

static bool has_name(const struct next *names, const char *name)
{
    for (size_t i = 0; i < names->count; i++)
        if (names->words[i].word && !strcmp(names->words[i].word, name))
            return true;
    return false;
}

/* Return the name that is closest to `name` without being equal, or NULL if none is close. */
static const char *find_close(const struct next *names, const char *name)
{
    const char *close = NULL;
    size_t least = like_limit(name);
    for (size_t i = 0; i < names->count; i++) {
        const char *other = names->words[i].word;
        if (other && strcmp(other, name) != 0 && like_better(name, other, &least))
            close = other;
    }
    return close;
}

/*
 * Print the hint for one list entry, if there is a hint. Return whether it was printed.
 * @param entry The entry in the words of 'noria set', such as "virtual-server wbe".
 */
static bool hint_at(struct session *session, const char *entry)
{
    CLEANUP(next_clear) struct next candidate = {0}, running = {0};
    CLEANUP(line_clear) struct line words = {0};
    const char *text = entry, *close = NULL;
    unsigned number = 1;
    const bool read = line_read(&text, &number, &words, NULL) == DONE && words.count > 1;
    const size_t last = words.count - 1;
    if (read && read_names(session, NC_DATASTORE_RUNNING, words.list, last, &running) == DONE &&
        !has_name(&running, words.list[last]) &&
        read_names(session, NC_DATASTORE_CANDIDATE, words.list, last, &candidate) == DONE)
        close = find_close(&candidate, words.list[last]);
    if (close)
        terminal_error("'%s' is a new %s; did you mean '%s'? 'noria delete %s' removes the new one",
                       words.list[last], words.list[last - 1], close, entry);
    return close;
}

/* Try each entry on a path that has a name as its key, beginning with the outermost. */
static void hint_on_path(struct session *session, const char *path)
{
    bool printed = false;
    for (const char *at = path; !printed && (at = strstr(at, "name='"));) {
        const char *end = strstr(at, "']");
        if (!end)
            return;
        const bool is_name = at > path && strchr("[:", at[-1]);
        at = end + strlen("']");
        if (!is_name)
            continue;
        AUTO_FREE char *begin = xstrndup(path, (size_t)(at - path));
        AUTO_FREE char *entry = wording_of_path(begin);
        printed = hint_at(session, entry);
    }
}

/* Return whether an error is of a kind that an incomplete entry causes. */
static bool may_be_incomplete(const struct error *err)
{
    return err->tag == TAG_DATA_MISSING || err->tag == TAG_MISSING_ELEMENT ||
           same_string(err->app_tag, "must-violation");
}

enum status misspelt_failed(struct session *session, struct error *err)
{
    AUTO_FREE char *path = err->path && may_be_incomplete(err) ? xstrdup(err->path) : NULL;
    const enum status status = command_failed(err);
    if (path)
        hint_on_path(session, path);
    return status;
}
