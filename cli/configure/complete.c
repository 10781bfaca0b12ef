/*
 * complete: what can stand in place of the last word, for the completion of bash and zsh.
 */
#include "cli/configure/complete.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/configure/configure.h"
#include "cli/terminal.h"

/*
 * Commands whose words are names of the YANG modules, or whose first word is the key of a list,
 * and the second one that of a list in it.
 */
static const struct {
    const char *name;
    enum next_purpose purpose;
    char *list, *inner;
} purposes[] = {
    {"set", NEXT_SET, NULL, NULL},
    {"delete", NEXT_EXISTS, NULL, NULL},
    {"config", NEXT_EXISTS, NULL, NULL},
    {"show", NEXT_EXISTS, NULL, NULL},
    {"edit", NEXT_EXISTS, NULL, NULL},
    {"call", NEXT_CALL, NULL, NULL},
    {"servers", NEXT_EXISTS, "virtual-server", NULL},
    {"connections", NEXT_EXISTS, "virtual-server", NULL},
    {"drain", NEXT_EXISTS, "virtual-server", "real-server"},
    {"resume", NEXT_EXISTS, "virtual-server", "real-server"},
    {"diagnose", NEXT_EXISTS, "virtual-server", NULL},
};

/* Operations stand in state, too. */
static enum outcome read_state(struct session *session, const struct lyd_node *path,
                               struct lyd_node **tree, struct error *err)
{
    char *filter = candidate_xml(path);
    if (!filter)
        return fail_memory(err);
    enum outcome outcome = session_get(session, filter, tree, err);
    free(filter);
    return outcome;
}

enum outcome complete_configuration(struct session *session, const char *command,
                                    char *const *words, size_t count, struct next *next,
                                    struct error *err)
{
    struct lyd_node *filter = NULL, *tree = NULL;
    size_t i = 0, kinds = sizeof(purposes) / sizeof(*purposes);
    while (i < kinds && strcmp(purposes[i].name, command) != 0)
        i++;
    if (i == kinds || (purposes[i].list && count > (purposes[i].inner != NULL)))
        return DONE;
    char *keys[] = {purposes[i].list, count ? words[0] : NULL, purposes[i].inner};
    if (purposes[i].list) {
        words = keys;
        count = count ? 3 : 1;
    }
    const struct ly_ctx *ctx = session_schema(session, err);
    enum outcome outcome =
        ctx ? next_filter(ctx, purposes[i].purpose, words, count, &filter, err) : FAILED;
    if (outcome == DONE && filter && purposes[i].purpose == NEXT_CALL)
        outcome = read_state(session, filter, &tree, err);
    else if (outcome == DONE && (filter || purposes[i].purpose == NEXT_EXISTS))
        outcome = candidate_read(session, NC_DATASTORE_CANDIDATE, filter, &tree, err);
    if (outcome == DONE)
        outcome = next_find(ctx, tree, purposes[i].purpose, words, count, next, err);
    lyd_free_all(filter);
    lyd_free_all(tree);
    return outcome;
}

bool complete_explain(struct session *session, char **words)
{
    static const struct column columns[] = {
        {.heading = "WORD"}, {.heading = "MEANING", .shrinks = SHRINK_WRAP}, {.heading = NULL}};
    struct next next = {0};
    struct error err = {0};
    size_t count = 0;
    while (words[count + 1])
        count++;
    if (complete_configuration(session, words[0], words + 1, count, &next, &err) != DONE)
        command_failed(&err);
    bool explained = next.count;
    struct table *table = explained ? table_new(columns) : NULL;
    for (size_t i = 0; i < next.count; i++) {
        table_cell(table, PLAIN, "%s", next.words[i].word ? next.words[i].word : "<value>");
        table_cell(table, PLAIN, "%s", next.words[i].about);
    }
    if (table)
        table_show(table, 0);
    next_clear(&next);
    return explained;
}

/* A shell may show words as they are: those that a terminal would obey are left out. */
static void print_next(const char *word, const char *about, const char *begin)
{
    char *safe = terminal_text(word);
    if (safe && !strcmp(safe, word) && !strncmp(word, begin, strlen(begin)))
        printf("%s\t%s\n", word, about);
    free(safe);
}

enum status configure_complete(struct session *session, int argc, char **argv)
{
    struct next next = {0};
    struct error err = {0};
    const char *last = argc > 1 ? argv[argc - 1] : "";
    if (argc <= 2) {
        const struct command *command;
        for (const struct command_group *group = command_groups; group->title; group++)
            for (size_t i = 0; (command = command_at(group, i)); i++)
                print_next(command->name, command->summary, last);
        return STATUS_WELL;
    }
    bool show = !strcmp(argv[1], "show") && argc > 3 && !strcmp(argv[2], "config");
    if (session)
        complete_configuration(session, argv[1 + show], argv + 2 + show, (size_t)(argc - 3 - show),
                               &next, &err);
    for (size_t i = 0; i < next.count; i++) {
        if (next.words[i].word)
            print_next(next.words[i].word, next.words[i].about, last);
    }
    next_clear(&next);
    error_clear(&err);
    return STATUS_WELL;
}
