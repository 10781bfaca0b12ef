/*
 * Correct the values that keepalived ignores, replaces or interprets in its own way.
 */
#include "importer/keepalived/keepalived_correct.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/ip_address.h"
#include "base/string_match.h"
#include "base/text.h"
#include "importer/keepalived/keepalived_tokens.h"
#include "importer/program.h"
#include "importer/service.h"

#define SECOND 1000000

/*
 * Report an invalid value, and replace it as keepalived does.
 * @param wanted A description of the valid values.
 * @return Whether the statement is kept.
 */
static bool replace(struct import *import, struct statement *statement, const char *wanted)
{
    const char *otherwise = statement->rule->otherwise;
    const char *consequence = statement->rule->consequence;
    if (consequence)
        (statement->rule->fatal ? import_left : import_same)(
            import, statement->place, "%s %s: it must be %s; %s", statement->words[0],
            statement->words[1], wanted, consequence);
    else if (otherwise)
        import_same(import, statement->place, "%s %s: it must be %s; keepalived takes %s instead",
                    statement->words[0], statement->words[1], wanted, otherwise);
    else
        import_same(import, statement->place, "%s %s: it must be %s; keepalived ignores it",
                    statement->words[0], statement->words[1], wanted);
    if (otherwise)
        statement_set(statement, 1, otherwise);
    if (consequence)
        statement_cut(statement, 1);
    return otherwise || consequence;
}

/* Correcting numbers. */

static void set_number(struct statement *statement, int64_t value)
{
    char text[24];
    snprintf(text, sizeof(text), "%" PRId64, value);
    statement_set(statement, 1, text);
}

/*
 * Correct a number. keepalived ignores whatever follows the digits, unless the keyword's grammar
 * rule has `strict` set.
 */
static bool correct_number(struct import *import, struct statement *statement)
{
    const struct rule *rule = statement->rule;
    const char *given = statement->words[1] + strspn(statement->words[1], " \t");
    char *end, wanted[64];
    errno = 0;
    int64_t value = strtoll(given, &end, 10), read = value;
    bool fits =
        !errno && value >= rule->min && value <= rule->max && (*given != '-' || rule->min < 0);
    if (!fits && rule->clamped && end > given)
        value = value < rule->min ? rule->min : rule->max;
    else if (!fits || (*end && rule->strict)) {
        snprintf(wanted, sizeof(wanted), "a number from %" PRId64 " to %" PRId64, rule->min,
                 rule->max);
        return replace(import, statement, wanted);
    }
    if (!value && rule->at_least_one)
        value = 1;
    if (rule->wider && (read > rule->max || (*end == '.' && strtod(given, NULL) != (double)value)))
        import_left(import, statement->place,
                    "%s %s: Noria takes %" PRId64 " instead; your keepalived may obey the value",
                    statement->words[0], statement->words[1], value);
    else if (*end || value != read)
        import_same(import, statement->place, "%s %s: keepalived reads it as %" PRId64,
                    statement->words[0], statement->words[1], value);
    set_number(statement, value);
    return true;
}

/*
 * Parse seconds with up to six decimals. Return microseconds, or -1 if the text is not such a
 * number.
 */
static int64_t read_time(const char *text)
{
    size_t whole = strspn(text, "0123456789");
    const char *decimals = text[whole] == '.' ? text + whole + 1 : text + whole;
    size_t count = strspn(decimals, "0123456789");
    if (whole + count == 0 || whole > 10 || decimals[count])
        return -1;
    int64_t value = strtoll(text, NULL, 10) * SECOND, unit = SECOND / 10;
    for (size_t i = 0; i < count && unit; i++, unit /= 10)
        value += (decimals[i] - '0') * unit;
    return value;
}

static bool correct_time(struct import *import, struct statement *statement)
{
    const struct rule *rule = statement->rule;
    int64_t value = read_time(statement->words[1]);
    if (value < rule->min || (rule->max && value > rule->max)) {
        CLEANUP(text_free) struct text wanted = {0};
        text_add_string(&wanted, "a number of seconds");
        if (rule->min > 1)
            text_printf(&wanted, " from %g", (double)rule->min / SECOND);
        else if (rule->min)
            text_add_string(&wanted, " above 0");
        if (rule->max)
            text_printf(&wanted, " up to %.10g", (double)rule->max / SECOND);
        return replace(import, statement, wanted.data);
    }
    char text[32];
    int length =
        snprintf(text, sizeof(text), "%" PRId64 ".%06" PRId64, value / SECOND, value % SECOND);
    while (text[length - 1] == '0')
        text[--length] = '\0';
    if (text[length - 1] == '.')
        text[--length] = '\0';
    statement_set(statement, 1, text);
    return true;
}

/* Correcting words, switches and addresses. */

/*
 * Find a word in a space-separated list.
 * @return The word as the list spells it, which the caller frees, or NULL if it is not in the list.
 */
static char *find_word(const char *words, const char *word, bool any_case)
{
    size_t length = strlen(word);
    for (words += strspn(words, " "); *words; words += strspn(words, " ")) {
        size_t size = strcspn(words, " ");
        if (size == length &&
            !(any_case ? strncasecmp(words, word, size) : strncmp(words, word, size)))
            return xformat("%.*s", (int)size, words);
        words += size;
    }
    return NULL;
}

static bool correct_word(struct import *import, struct statement *statement)
{
    const struct rule *rule = statement->rule;
    AUTO_FREE char *word = find_word(rule->words, statement->words[1], rule->any_case);
    if (!word) {
        AUTO_FREE char *wanted = xformat("one of %s", rule->words);
        return replace(import, statement, strchr(rule->words, ' ') ? wanted : rule->words);
    }
    statement_set(statement, 1, word);
    return true;
}

static bool correct_switch(struct import *import, struct statement *statement)
{
    AUTO_FREE char *on = find_word("true on yes", statement->words[1], false);
    AUTO_FREE char *off = find_word("false off no", statement->words[1], false);
    return on || off || replace(import, statement, "true or false");
}

/* Correct a keyword that takes no value. For most of them, keepalived ignores even 'off'. */
static void correct_flag(struct import *import, struct statement *statement)
{
    AUTO_FREE char *off =
        statement->count > 1 ? find_word("false off no 0", statement->words[1], true) : NULL;
    if (off && statement->rule->wider)
        import_left(
            import, statement->place,
            "%s %s: keepalived 2.3 obeys the value, but 2.2.7 and the import turn the setting "
            "on; to keep it off, remove the line and import again",
            statement->words[0], statement->words[1]);
    else if (off)
        import_same(import, statement->place,
                    "%s %s: keepalived ignores the value, so the setting is on",
                    statement->words[0], statement->words[1]);
    statement_cut(statement, 1);
}

/*
 * Return whether the keyword needs a multicast address, but `address` is not a suitable multicast
 * address.
 */
static bool lacks_multicast(const char *keyword, const char *address)
{
    union socket_address group;
    const bool own = !strcmp(keyword, "mcast_dst_ip");
    if (!own && !strstr(keyword, "mcast_group"))
        return false;
    if (!socket_address_parse(address, 0, &group))
        return true;
    if (group.any.sa_family == AF_INET)
        return !IN_MULTICAST(ntohl(group.v4.sin_addr.s_addr));
    return own ? !IN6_IS_ADDR_MC_LINKLOCAL(&group.v6.sin6_addr)
               : !IN6_IS_ADDR_MULTICAST(&group.v6.sin6_addr);
}

/* Correct an IP address. Like keepalived, ignore a trailing "/mask" or "-end" of a range. */
static bool correct_address(struct import *import, struct statement *statement)
{
    AUTO_FREE char *address = xstrndup(statement->words[1], strcspn(statement->words[1], "-/"));
    if (ip_family(address) == AF_UNSPEC)
        return replace(import, statement, "an IP address");
    if (lacks_multicast(statement->words[0], address))
        return replace(import, statement, "a multicast group of the link");
    statement_set(statement, 1, address);
    return true;
}

/* Correcting script commands. */

/*
 * Correct the words after a command. A notify script may be followed by a user and a group;
 * 'script' and 'misc_path' take nothing more. Return whether keepalived runs the command.
 */
static bool correct_user(struct import *import, struct statement *statement)
{
    const char *keyword = statement->words[0];
    if (statement->count < 3)
        return true;
    if (!strcmp(keyword, "script") || !strcmp(keyword, "misc_path")) {
        import_same(import, statement->place,
                    "%s: keepalived runs %s without what follows it; put the program and its "
                    "arguments in quotes",
                    keyword, statement->words[1]);
        statement_cut(statement, 2);
        return true;
    }
    if (import->other_node || getpwnam(statement->words[2]))
        return true;
    import_same(
        import, statement->place,
        "%s: keepalived does not run it, since there is no user %s; if that is an argument, "
        "put the program and its arguments in quotes",
        keyword, statement->words[2]);
    return false;
}

static bool correct_quoted(struct import *import, struct statement *statement)
{
    struct words words = {0}, old = {statement->words, statement->count};
    if (!statement->line)
        return true;
    if (!words_quoted(statement->line, &words) || words.count < 2) {
        import_same(import, statement->place, "%s: %s; keepalived ignores it", statement->words[0],
                    words.count ? "it lacks its value" : "a quote is not closed");
        words_clear(&words);
        return false;
    }
    words_clear(&old);
    statement->words = words.list;
    statement->count = words.count;
    return true;
}

/* Correct a regular expression, and warn that keepalived drops a backslash that is not doubled. */
static bool correct_expression(struct import *import, struct statement *statement)
{
    const char *at = statement->line;
    if (!correct_quoted(import, statement))
        return false;
    while ((at = at ? strchr(at, '\\') : NULL) && strchr("\\\"'", at[1]) && at[1])
        at += 2;
    if (at)
        import_same(import, statement->place,
                    "%s: keepalived reads it as %s; write each backslash twice",
                    statement->words[0], statement->words[1]);
    return true;
}

/* Return whether a command is only an input redirection, such as "</dev/tcp/192.0.2.1/80". */
static bool is_redirection(const struct words *words)
{
    const char *first = words->count ? words->list[0] : "";
    return *first == '<' && first[1 + strspn(first + 1, " \t")] == '/';
}

/*
 * Wrap a redirection in "/bin/sh -c", with each further word in quotes. keepalived passes a
 * redirection to system(3) in the same way.
 */
static char *write_for_shell(const struct words *words)
{
    struct text command = {0};
    text_add_string(&command, "/bin/sh -c \"");
    for (size_t i = 0; i < words->count; i++) {
        text_add_string(&command, i ? " '" : "");
        for (const char *at = words->list[i]; *at; at++)
            text_printf(&command, "%s%c", strchr("\"\\", *at) ? "\\" : "", *at);
        text_add_string(&command, i ? "'" : "");
    }
    text_add_string(&command, "\"");
    return text_take(&command);
}

static bool is_bash(const char *path)
{
    AUTO_FREE char *real = realpath(path, NULL);
    return real && !strcmp(basename(real), "bash");
}

/*
 * Turn a redirection into a shell command.
 * @return Whether keepalived would run it. It does so only for 'script' and 'misc_path', whose exit
 *     status it uses.
 */
static bool complete_redirection(struct import *import, struct statement *statement,
                                 const struct words *words)
{
    const char *keyword = statement->words[0], *path = strchr(words->list[0], '/');
    if (strcmp(keyword, "script") != 0 && strcmp(keyword, "misc_path") != 0) {
        import_same(import, statement->place, "%s: it names no program; keepalived ignores it",
                    keyword);
        return false;
    }
    if ((strstr(path, "/dev/tcp/") == path || strstr(path, "/dev/udp/") == path) &&
        !is_bash("/bin/sh"))
        import_same(import, statement->place,
                    "%s: this node's /bin/sh cannot open %s, so it always fails, as with "
                    "keepalived; change /bin/sh to /bin/bash in the result",
                    keyword, path);
    AUTO_FREE char *command = write_for_shell(words);
    statement_set(statement, 1, command);
    return true;
}

/* Replace a command's program with its full path. Return whether the program was found. */
static bool complete_program(struct import *import, struct statement *statement)
{
    AUTO_FREE char *complete = program_complete(statement->words[1]);
    if (complete)
        statement_set(statement, 1, complete);
    else /* Another node may have the program. */
        (import->other_node ? import_left : import_same)(
            import, statement->place,
            "%s: there is no program %.*s in PATH, so keepalived runs nothing; write its whole "
            "path",
            statement->words[0], (int)strcspn(statement->words[1], " \t"), statement->words[1]);
    return complete != NULL;
}

/*
 * Make a script's command runnable: wrap a redirection in a shell, or give the program its full
 * path.
 * @return Whether keepalived would run the command.
 */
static bool complete_command(struct import *import, struct statement *statement)
{
    CLEANUP(words_clear) struct words words = {0};
    return words_quoted(statement->words[1], &words) && is_redirection(&words)
               ? complete_redirection(import, statement, &words)
               : complete_program(import, statement);
}

/*
 * Correct a command. If the command is invalid but the enclosing script or check requires one, keep
 * the statement without a value. This prevents a second report that the command is missing.
 */
static bool correct_command(struct import *import, struct statement *statement)
{
    bool taken = correct_quoted(import, statement) && correct_user(import, statement) &&
                 complete_command(import, statement);
    if (taken && statement->line && strchr(statement->line, '\\'))
        import_left(
            import, statement->place,
            "%s: keepalived resolves backslashes once since 2.3.2, but older versions and the "
            "import do so twice; check the command in the result",
            statement->words[0]);
    if (!taken && statement->rule->consequence)
        statement_cut(statement, 1);
    return taken || statement->rule->consequence;
}

/* Applying all corrections. */

/*
 * Correct one statement's value according to its grammar rule. Return whether keepalived acts on
 * the statement.
 */
static bool correct_value(struct import *import, struct statement *statement)
{
    enum rule_kind kind = statement->rule->kind;
    if (kind == RULE_FLAG)
        correct_flag(import, statement);
    if (kind == RULE_ANY || kind == RULE_FLAG || rule_opens(statement->rule) ||
        (statement->count < 2 && (statement->rule->bare || kind == RULE_SWITCH)))
        return true;
    if (statement->count < 2) {
        import_left(import, statement->place,
                    "%s: it lacks its value, without which keepalived does not start",
                    statement->words[0]);
        return false;
    }
    switch (kind) {
    case RULE_NUMBER:
        return correct_number(import, statement);
    case RULE_TIME:
        return correct_time(import, statement);
    case RULE_WORD:
        return correct_word(import, statement);
    case RULE_SWITCH:
        return correct_switch(import, statement);
    case RULE_ADDRESS:
        return correct_address(import, statement);
    case RULE_QUOTED:
        return correct_expression(import, statement);
    default:
        return correct_command(import, statement);
    }
}

/* Return whether a block lacks a name that keepalived requires. */
static bool is_nameless(const struct statement *statement)
{
    static const char *const named[] = {"vrrp_instance", "vrrp_sync_group", "track_group",
                                        "virtual_server", "virtual_server_group"};
    return statement->count < 2 && string_index(statement->words[0], named, COUNT(named)) >= 0;
}

/* Return whether an earlier statement in the list has the same keyword. */
static bool is_second(const struct statement *first, const struct statement *statement)
{
    while (first != statement && strcmp(first->words[0], statement->words[0]) != 0)
        first = first->next;
    return first != statement;
}

void correct_values(struct import *import, struct statement **first)
{
    for (struct statement **at = first; *at;) {
        struct statement *now = *at;
        bool second = now->rule && now->rule->first && is_second(*first, now);
        if (second)
            import_same(import, now->place, "%s: it is set already; keepalived keeps the first one",
                        now->words[0]);
        bool nameless = now->rule && is_nameless(now);
        if (nameless)
            import_same(import, now->place, "%s: it must have a name; keepalived ignores it",
                        now->words[0]);
        if (second || nameless || (now->rule && !correct_value(import, now))) {
            statement_drop(at);
            continue;
        }
        correct_values(import, &now->child);
        at = &now->next;
    }
}

/*
 * Merge all global_defs blocks into one, and move it to the front. Return it, or NULL if there is
 * none.
 */
static struct statement *merge_settings(struct statement **all)
{
    struct statement *settings = NULL, **end = NULL;
    for (struct statement **at = all; *at;) {
        struct statement *now = *at;
        if (strcmp(now->words[0], "global_defs") != 0) {
            at = &now->next;
            continue;
        }
        if (!settings) {
            *at = now->next;
            settings = now;
            end = &now->child;
        } else {
            *end = now->child;
            now->child = NULL;
            statement_drop(at);
        }
        while (*end)
            end = &(*end)->next;
    }
    if (!settings)
        return NULL;
    settings->next = *all;
    return *all = settings;
}

/*
 * The gratuitous ARP settings vrrp_garp_lower_prio_* default to the values of vrrp_garp_master_*.
 */
static void correct_settings(struct statement *settings)
{
    static const char *const announcements[][2] = {
        {"vrrp_garp_master_delay", "vrrp_garp_lower_prio_delay"},
        {"vrrp_garp_master_repeat", "vrrp_garp_lower_prio_repeat"}};
    for (size_t i = 0; settings && i < 2; i++) {
        const struct statement *set = statement_find(settings->child, announcements[i][0], NULL);
        if (set && !statement_find(settings->child, announcements[i][1], NULL))
            statement_add(&settings->child, set->place, announcements[i][1], set->words[1]);
    }
}

/* Return whether two keywords of global_defs name the same FIFO. */
static bool is_same_fifo(const struct statement *first, const char *one, const char *other)
{
    const char *a = statement_argument(statement_find(first, one, NULL));
    const char *b = statement_argument(statement_find(first, other, NULL));
    return a && b && !strcmp(a, b);
}

static void drop_setting(struct import *import, struct statement **first, const char *keyword,
                         const char *why)
{
    const struct statement *found = statement_find(*first, keyword, NULL);
    if (found)
        import_same(import, found->place, "%s: %s; keepalived ignores it", keyword, why);
    statement_drop_all(first, keyword);
}

/* Drop FIFOs and readers that keepalived ignores. */
static void correct_fifos(struct import *import, struct statement **first)
{
    static const char *const fifos[][2] = {{"notify_fifo", "notify_fifo_script"},
                                           {"vrrp_notify_fifo", "vrrp_notify_fifo_script"},
                                           {"lvs_notify_fifo", "lvs_notify_fifo_script"}};
    for (size_t i = 0; i < COUNT(fifos); i++) {
        if (i && is_same_fifo(*first, fifos[0][0], fifos[i][0]))
            drop_setting(import, first, fifos[i][0], "notify_fifo has the same path");
        if (!statement_find(*first, fifos[i][0], NULL))
            drop_setting(import, first, fifos[i][1], "it has no FIFO");
    }
    if (is_same_fifo(*first, fifos[1][0], fifos[2][0]) && statement_find(*first, fifos[1][1], NULL))
        drop_setting(import, first, fifos[2][1], "its FIFO has a reader already");
}

void keepalived_correct(struct import *import, struct statement **all)
{
    correct_values(import, all);
    statement_drop_repeated(import, all, "vrrp_instance");
    statement_drop_repeated(import, all, "vrrp_sync_group");
    struct statement *settings = merge_settings(all);
    correct_settings(settings);
    correct_for_node(import, all);
    if (settings)
        correct_fifos(import, &settings->child);
    correct_ssl(import, *all);
    correct_tracked(import, all);
    correct_servers(import, all);
    correct_placed(import, all);
    correct_instances(import, all);
    correct_owners(*all);
    correct_groups(import, all);
    while (*all)
        if ((*all)->left)
            statement_drop(all);
        else
            all = &(*all)->next;
}
