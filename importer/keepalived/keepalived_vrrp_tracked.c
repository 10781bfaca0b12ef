/*
 * keepalived's VRRP: what can be tracked and who tracks it, and what that shares with instances and
 * groups.
 */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "importer/keepalived/keepalived_vrrp.h"
#include "importer/service.h"

struct lyd_node *keepalived_vrrp_entry(struct import *import, const struct statement *statement,
                                       struct lyd_node *vrrp, const char *list)
{
    const char *given = statement_argument(statement);
    AUTO_FREE char *name = import_name(given ? given : "");
    struct lyd_node *node = import_entry(import, statement->place, vrrp, list, name, NULL);
    const bool notifies = !strcmp(list, "instance") || !strcmp(list, "sync-group");
    if (node && given && notifies && strcmp(given, name) != 0)
        import_left(import, statement->place,
                    "%s %s: Noria calls it %s, and notify scripts get that name",
                    statement->words[0], given, name);
    return node;
}

/* Turn '/a/b c' into /a/'b c', because a command begins with its path. */
static void move_quote(char *command)
{
    const char quote = *command;
    if (quote != '"' && quote != '\'')
        return;
    const char *slash = memrchr(command + 1, '/', strcspn(command + 1, " \t\"'\\"));
    const size_t length = slash ? (size_t)(slash - command) : 0;
    memmove(command, command + 1, length);
    command[length] = quote;
}

/* A command of VRRP is in printable ASCII. keepalived takes octal numbers for other octets. */
static void set_command(const struct reading *reading, const struct statement *statement,
                        const char *leaf, const char *command)
{
    char *text = xcalloc(4 * strlen(command) + 1, 1), *to = text, quote = '\0';
    for (const char *at = command; *at; at++) {
        const bool escaped = *at == '\\' && at[1];
        at += escaped;
        if (!escaped && (quote ? *at == quote : *at == '"' || *at == '\''))
            quote = quote ? '\0' : *at;
        if (!escaped && !quote && strchr("\t\n\v\f\r", *at))
            *to++ = ' ';
        else if (*at < ' ' || *at > '~')
            to += snprintf(to, sizeof("\\377"), "\\%03o", (unsigned char)*at);
        else
            to += snprintf(to, sizeof("\\x"), "%s%c", escaped ? "\\" : "", *at);
    }
    move_quote(text);
    if (*text == '/')
        import_leaf(reading->import, statement->place, reading->node, leaf, text);
    else
        import_left(reading->import, statement->place,
                    "%s %s: Noria runs a program only by its whole path, so it is left out",
                    statement->words[0], text);
    free(text);
}

struct account keepalived_vrrp_runner(const struct lyd_node *node)
{
    while (lyd_parent(node))
        node = lyd_parent(node);
    return account_of_node(node, "script-user", "script-group");
}

void keepalived_vrrp_command(const struct reading *reading, const struct statement *statement,
                             const char *leaf)
{
    if (!statement_argument(statement))
        return;
    AUTO_FREE char *command = account_command(reading->import, reading->all, statement,
                                              keepalived_vrrp_runner(reading->node));
    set_command(reading, statement, leaf, command);
}

void keepalived_vrrp_scaled(const struct reading *reading, const struct statement *statement,
                            const char *leaf, double scale)
{
    const char *value = statement_argument(statement);
    char *end = NULL;
    double number = value ? strtod(value, &end) : 0;
    if (!value || *end || !(number >= 0 && number < 1e9)) {
        import_left(reading->import, statement->place, "%s %s: not a number that %s can have",
                    statement->words[0], value ? value : "", leaf);
        return;
    }
    const long whole = lround(ceil(number * scale - 1e-6));
    if (fabs(number * scale - (double)whole) > 1e-6)
        import_left(reading->import, statement->place, "%s %s: %s is a whole number; %ld is taken",
                    statement->words[0], value, leaf, whole);
    import_number(reading->import, statement->place, reading->node, leaf, whole);
}

void keepalived_vrrp_whole(const struct reading *reading, const struct statement *statement)
{
    static const char *const leaves[][2] = {{"interval", "interval"},
                                            {"timeout", "timeout"},
                                            {"min_rx", "min-receive"},
                                            {"min_tx", "min-transmit"},
                                            {"idle_tx", "idle-transmit"}};
    for (size_t i = 0; i < COUNT(leaves); i++)
        if (!strcmp(statement->words[0], leaves[i][0]))
            keepalived_vrrp_scaled(reading, statement, leaves[i][1], 1);
}

void keepalived_vrrp_delay(const struct reading *reading, const struct statement *statement)
{
    const char *leaf =
        strcmp(statement->words[0], "preempt_delay") ? "startup-delay" : "preempt/hold-time";
    const char *point = strchr(statement->words[1], '.');
    AUTO_FREE char *name = xformat("%s-fraction", leaf),
                   *fraction = xformat("0%s", point ? point : "");
    if (import_number(reading->import, statement->place, reading->node, leaf,
                      strtol(statement->words[1], NULL, 10)) &&
        (point || !lyd_find_path(reading->node, name, 0, NULL)))
        import_leaf(reading->import, statement->place, reading->node, name, fraction);
}

/* Scripts, files, processes, sessions. */

/* The hooks may have needed another script-user than the file's. */
static void take_script(const struct reading *reading, const struct statement *statement)
{
    const struct account account = account_default(reading->all);
    if (statement_argument(statement))
        set_command(reading, statement, "command", statement_argument(statement));
    if (statement_find(reading->block, "user", NULL) ||
        account_same(account, keepalived_vrrp_runner(reading->node)))
        return;
    import_leaf(reading->import, statement->place, reading->node, "user", account.user);
    import_leaf(reading->import, statement->place, reading->node, "group", account.group);
}

/* A word with a blank or another special character gets quotes. */
static void take_process(const struct reading *reading, const struct statement *statement)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                "0123456789_./@%+=:,-";
    CLEANUP(text_free) struct text command = {0};
    for (size_t i = 1; i < statement->count; i++) {
        const char *word = statement->words[i];
        const char *quote = !*word || word[strspn(word, plain)] ? "\"" : "";
        text_printf(&command, "%s%s%s%s", i > 1 ? " " : "", quote, word, quote);
    }
    import_leaf(reading->import, statement->place, reading->node, "command", text_string(&command));
}

/* 'param_match' alone means exact, which Noria applies only to a command with arguments. */
static void take_match(const struct reading *reading, const struct statement *statement)
{
    const struct statement *process = statement_find(reading->block, "process", NULL);
    const char *how = statement_argument(statement);
    import_leaf(reading->import, statement->place, reading->node, "match", how ? how : "exact");
    if (how || !process || process->count > 2)
        return;
    import_leaf(reading->import, statement->place, reading->node, "whole-command", "true");
    import_left(reading->import, statement->place,
                "param_match: keepalived counts only processes without arguments; Noria counts "
                "those with arguments, too");
}

/* Both delays at once. */
static void take_delay(const struct reading *reading, const struct statement *statement)
{
    const char *value = statement_argument(statement);
    import_leaf(reading->import, statement->place, reading->node, "start-delay",
                value ? value : "");
    import_leaf(reading->import, statement->place, reading->node, "end-delay", value ? value : "");
}

/* 'user NAME [GROUP]' */
static void take_user(const struct reading *reading, const struct statement *statement)
{
    const char *user = statement_argument(statement);
    import_leaf(reading->import, statement->place, reading->node, "user", user ? user : "");
    if (statement->count > 2)
        import_leaf(reading->import, statement->place, reading->node, "group", statement->words[2]);
}

/* 'init_file [VALUE] [overwrite]' */
static void take_initial(const struct reading *reading, const struct statement *statement)
{
    for (size_t i = 1; i < statement->count; i++) {
        bool overwrite = !strcmp(statement->words[i], "overwrite");
        import_leaf(reading->import, statement->place, reading->node,
                    overwrite ? "overwrite" : "initial", overwrite ? "true" : statement->words[i]);
    }
}

static const struct keyword script_keywords[] = {
    {"script", .take = take_script},
    {"interval", .take = keepalived_vrrp_whole},
    {"timeout", .take = keepalived_vrrp_whole},
    {"rise", "rise"},
    {"fall", "fall"},
    {"init_fail", "initially-failed", "true"},
    {"weight", .why = ""},
    {"user", .take = take_user},
    {NULL},
};

static const struct keyword file_keywords[] = {
    {"file", "file"},
    {"weight", .why = ""},
    {"init_file", .take = take_initial},
    {NULL},
};

static const struct keyword process_keywords[] = {
    {"process", .take = take_process},
    {"quorum", "quorum"},
    {"quorum_max", "maximum"},
    {"delay", .take = take_delay},
    {"fork_delay", "start-delay"},
    {"terminate_delay", "end-delay"},
    {"param_match", .take = take_match},
    {"weight", .why = ""},
    {"full_command", "whole-command", "true"},
    {NULL},
};

static const struct keyword bfd_keywords[] = {
    {"neighbor_ip", "neighbor"},
    {"neighbour_ip", "neighbor"},
    {"source_ip", "source"},
    {"min_rx", .take = keepalived_vrrp_whole},
    {"min_tx", .take = keepalived_vrrp_whole},
    {"idle_tx", .take = keepalived_vrrp_whole},
    {"multiplier", "multiplier"},
    {"passive", "passive", "true"},
    {"ttl", "hop-limit"},
    {"hoplimit", "hop-limit"},
    {"max_hops", "max-hops"},
    {"weight", .why = ""},
    {"vrrp", .why = ""},
    {"checker", .why = ""},
    {NULL},
};

/* A list of 'track_...' in an instance or a group. */
struct tracked {
    const char *keyword, *list;
};

static const struct tracked tracked[] = {
    {"track_interface", "track-interface"},
    {"track_script", "track-script"},
    {"track_file", "track-file"},
    {"track_process", "track-process"},
    {"track_bfd", "track-bfd"},
};

/* 'NAME [weight NUMBER [reverse]]'; the weight of a definition is there already. */
static void take_tracked(const struct reading *reading, const struct tracked *kind,
                         const struct statement *statement)
{
    struct import *import = reading->import;
    bool interface = !strcmp(kind->keyword, "track_interface");
    AUTO_FREE char *name =
        interface ? xstrdup(statement->words[0]) : import_name(statement->words[0]);
    struct lyd_node *node =
        import_entry(import, statement->place, reading->node, kind->list, name, NULL);
    if (!node || statement->count < 3)
        return;
    const char *weight = statement->words[2];
    import_leaf(import, statement->place, node, "weight", weight + (weight[0] == '+'));
    if (statement->count > 3 && !strcmp(statement->words[3], "reverse"))
        import_leaf(import, statement->place, node, "reverse", "true");
}

void keepalived_vrrp_track(const struct reading *reading, const struct statement *statement)
{
    for (size_t i = 0; i < COUNT(tracked); i++)
        if (!strcmp(statement->words[0], tracked[i].keyword))
            for (const struct statement *one = statement->child; one; one = one->next)
                take_tracked(reading, &tracked[i], one);
}

/* Return whether a block with this keyword, at any depth, has the line 'NAME' or 'name NAME'. */
static bool names(const struct statement *first, const char *block, const char *name)
{
    for (const struct statement *one = first; one; one = one->next) {
        const bool own = !strcmp(one->words[0], block);
        for (const struct statement *line = one->child; own && line; line = line->next)
            if (!strcmp(line->words[line->rule && line->count > 1], name))
                return true;
        if (!own && names(one->child, block, name))
            return true;
    }
    return false;
}

/* Return whether only checks use a BFD session. keepalived would take BFD's port from them. */
static bool is_of_checks(struct import *import, const struct statement *all,
                         const struct statement *session)
{
    if (!names(all, "BFD_CHECK", session->words[1]))
        return false;
    if (!names(all, "track_bfd", session->words[1]))
        return true;
    import_left(import, session->place,
                "bfd_instance %s: VRRP and the checks cannot both speak BFD on one node; let the "
                "instance track the virtual server, and delete the bfd-session",
                session->words[1]);
    return false;
}

void keepalived_vrrp_tracked(struct import *import, const struct statement *all,
                             const struct statement *statement, struct lyd_node *vrrp)
{
    static const struct {
        const char *keyword, *list;
        const struct keyword *keywords;
    } kinds[] = {
        {"vrrp_script", "script", script_keywords},
        {"track_file", "file", file_keywords},
        {"vrrp_track_file", "file", file_keywords},
        {"vrrp_track_process", "process", process_keywords},
        {"track_process", "process", process_keywords},
        {"bfd_instance", "bfd-session", bfd_keywords},
    };
    if (!strcmp(statement->words[0], "bfd_instance") && is_of_checks(import, all, statement))
        return;
    for (size_t i = 0; i < COUNT(kinds); i++) {
        if (strcmp(statement->words[0], kinds[i].keyword))
            continue;
        struct reading reading = {.import = import,
                                  .all = all,
                                  .node =
                                      keepalived_vrrp_entry(import, statement, vrrp, kinds[i].list),
                                  .block = statement->child};
        if (reading.node)
            keywords_take(&reading, kinds[i].keywords);
    }
}
