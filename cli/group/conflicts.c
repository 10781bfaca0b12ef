/*
 * noria group conflicts, resolve and accept; and the members that a commit has reached.
 */
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cli/grammar/line.h"
#include "cli/grammar/wording.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"

#define SYNC_STATUS "<group-sync xmlns=\"" GROUP_SYNC_NAMESPACE "\"><status/></group-sync>"

static const char *path_of(const struct lyd_node *setting)
{
    return data_text(setting, data_find(setting, "row") ? "row" : "path");
}

static void print_name(const struct lyd_node *setting, bool strong, const char *before,
                       const char *after)
{
    char *words = wording_of_path(path_of(setting));
    terminal_print(strong ? STRONG : PLAIN, "%s%s%s", before, words ? words : path_of(setting),
                   after);
    free(words);
}

static const char *value_of(const struct lyd_node *side)
{
    const char *value = data_text(side, "value");
    if (!strncmp(value, "noria-", strlen("noria-")) && strchr(value, ':'))
        return data_identity(side, "value");
    return *value ? value : data_find(side, "value") ? "(has it)" : "(lacks it)";
}

static void print_setting(const struct lyd_node *setting, const char *before)
{
    print_name(setting, false, before, ":");
    DATA_FOR(setting, "side", side)
        terminal_print(PLAIN, " %s %s%s%s", data_text(side, "member"), value_of(side),
                       data_is(setting, "taken-from", data_text(side, "member")) ? " (taken)" : "",
                       data_next(side) ? ";" : "\n");
}

static void print_conflict(const struct lyd_node *conflict)
{
    print_name(conflict, true, "", "\n");
    DATA_FOR(conflict, "side", side) {
        const char *by = data_text(side, "changed-by");
        terminal_print(PLAIN, "  %s: %s%s%s\n", data_text(side, "member"), value_of(side),
                       *by ? "; last change of this entry by " : "", by);
    }
    DATA_FOR(conflict, "setting", setting)
        if (data_number(setting, "number") > 1)
            print_setting(setting, "  with ");
}

static void print_merged(const struct lyd_node *status)
{
    const uint64_t total = data_number(status, "merged-settings");
    const uint64_t shown = data_count(status, "merged-setting");
    if (total)
        terminal_print(STRONG, "The merge also brings these changes:\n");
    DATA_FOR(status, "merged-setting", setting)
        print_setting(setting, "  ");
    if (total > shown)
        terminal_print(PLAIN, "  And %" PRIu64 " more.\n", total - shown);
    if (!data_find(status, "merged-settings"))
        terminal_print(PLAIN, "A member with an earlier version has made this list, so a decision "
                              "may change more of each entry. Upgrade it to see all settings.\n");
}

static void print_advice(const struct lyd_node *status)
{
    const struct lyd_node *first = data_find(status, "conflict");
    const char *advised = data_text(first, "advised");
    bool alike = true;
    DATA_FOR(status, "conflict", conflict)
        alike = alike && !strcmp(data_text(conflict, "advised"), advised);
    terminal_print(PLAIN, "Nothing is merged yet. 'noria group resolve --take %s",
                   *advised ? advised : data_text(first, "side/member"));
    if (alike)
        terminal_print(
            PLAIN, "' takes that member's side of each conflict, and keeps all other changes.\n");
    else
        print_name(first, false, " ",
                   "' decides the first conflict in a way that all members accept.\n");
}

/* @return The status: critical while conflicts are left. */
static enum status show_conflicts(struct session *session, const char *none)
{
    struct error err = {0};
    struct lyd_node *data = NULL;
    if (terminal.json && !session_schema(session, &err))
        return command_failed(&err);
    if (session_get(session, SYNC_STATUS, &data, &err) != DONE)
        return command_failed(&err);
    const struct lyd_node *status = data_find(data, "status");
    const uint64_t total = data_number(status, "conflicts"), shown = data_count(status, "conflict");
    if (terminal.json && data)
        lyd_print_file(stdout, data, LYD_JSON, 0);
    terminal.mute = terminal.json;
    DATA_FOR(status, "conflict", conflict)
        print_conflict(conflict);
    if (total > shown)
        terminal_print(PLAIN, "And %" PRIu64 " more.\n", total - shown);
    if (total)
        print_merged(status);
    char *cause = wording_of_message(data_text(status, "invalid-merge"));
    if (cause && *cause)
        terminal_print(PLAIN, "The two sides are not valid together: %s\n", cause);
    if (total)
        print_advice(status);
    else
        terminal_print(PLAIN, "%s\n", status ? none : "This node is in no device group.");
    free(cause);
    lyd_free_all(data);
    return total ? STATUS_CRITICAL : STATUS_WELL;
}

enum status group_conflicts_command(struct session *session, int argc, char **argv)
{
    if (argc > 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[1]);
    return show_conflicts(session, "There is no conflict.");
}

/* Whether words are those of a path, as a shell passes them on from what 'conflicts' prints. */
static bool spells(const char *path, char *const *words, size_t count)
{
    bool whole;
    if (wording_shared_words(path, words, count, &whole) == count && whole)
        return true;
    char *printed = wording_of_path(path), *quoted = NULL;
    size_t size;
    FILE *out = open_memstream(&quoted, &size);
    for (size_t i = 0; out && i < count; i++) {
        fputs(i ? " " : "", out);
        word_write(out, words[i]);
    }
    whole = out && !fclose(out) && printed && !strcmp(printed, quoted);
    free(printed);
    free(quoted);
    return whole;
}

/* The path of the conflict or the entry that words name, or NULL. Borrowed. */
static const char *find_entry(const struct lyd_node *status, char *const *words, size_t count)
{
    DATA_FOR(status, "conflict", conflict) {
        const bool named = spells(path_of(conflict), words, count);
        if (named && data_find(conflict, "setting"))
            return path_of(conflict);
        if (named || spells(data_text(conflict, "entry"), words, count))
            return data_text(conflict, "entry");
    }
    return NULL;
}

/* @return To be freed; NULL for want of memory. */
static char *join_words(char *const *words, size_t count)
{
    struct text text = {0};
    for (size_t i = 0; i < count; i++) {
        text_add_string(&text, i ? " " : "");
        text_add_string(&text, words[i]);
    }
    return text_take(&text);
}

static void write_entries(struct session *session, FILE *out, char *const *words, size_t count)
{
    struct lyd_node *data = NULL;
    if (count)
        session_get(session, SYNC_STATUS, &data, NULL);
    const char *entry = find_entry(data_find(data, "status"), words, count);
    char *typed = entry || !count || *words[0] == '/' ? NULL : join_words(words, count);
    format_element(out, "entry", entry ? entry : typed); /* the agent refuses what was typed */
    for (size_t i = 0; i < count && !entry && !typed; i++)
        format_element(out, "entry", words[i]);
    free(typed);
    lyd_free_all(data);
}

enum status group_resolve_command(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"take", required_argument, NULL, 't'},
                                          {NULL, 0, NULL, 0}};
    struct error err = {0};
    const char *take = NULL;
    char *xml = NULL;
    size_t size;
    optind = 0;
    for (int option; (option = getopt_long(argc, argv, ":", names, NULL)) != -1; take = optarg)
        if (option != 't')
            return command_option(option, argv);
    if (!take)
        return command_usage(argv[0], "say whose side is taken: --take MEMBER");
    FILE *out = open_memstream(&xml, &size);
    if (out) {
        fputs("<resolve-conflicts xmlns=\"" GROUP_SYNC_NAMESPACE "\">", out);
        format_element(out, "take", take);
        write_entries(session, out, argv + optind, (size_t)(argc - optind));
        fputs("</resolve-conflicts>", out);
    }
    const enum outcome outcome =
        !out || fclose(out) ? fail_memory(&err) : session_call(session, xml, NULL, &err);
    free(xml);
    if (outcome == DONE && !terminal.json)
        terminal_print(PLAIN,
                       "The decision is noted. It lapses if a side commits before the merge.\n");
    return outcome == DONE ? show_conflicts(session, "The two sides are merged.")
                           : command_failed(&err);
}

enum status group_accept_command(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    if (argc > 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[1]);
    if (session_call(session, "<accept-changes xmlns=\"" GROUP_SYNC_NAMESPACE "\"/>", NULL, &err) !=
        DONE)
        return command_failed(&err);
    terminal_print(PLAIN, "This member has caught up.\n");
    return STATUS_WELL;
}

static void print_names(const char *before, const struct lyd_node *status, const char *leaf)
{
    DATA_FOR(status, leaf, name) {
        terminal_print(PLAIN, "%s%s", before, lyd_get_value(name));
        before = data_next(name) && data_next(data_next(name)) ? ", " : " and ";
    }
}

void group_print_holders(const struct lyd_node *sync)
{
    const struct lyd_node *status = data_find(sync, "status");
    print_names(" on ", status, "committed-on");
    print_names(", not on ", status, "not-committed-on");
}
