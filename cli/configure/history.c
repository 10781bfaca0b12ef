/*
 * The commands history and rollback, and the comparison with an old revision.
 */
#include <stdio.h>
#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"
#include "cli/configure/configure.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

#define HISTORY "urn:noria:yang:noria-history"

enum status configure_history(struct session *session, int argc, char **argv)
{
    static const struct column columns[] = {{.heading = "REVISION", .right = true},
                                            {.heading = "COMMITTED"},
                                            {.heading = "USER"},
                                            {.heading = "FROM"},
                                            {.heading = "COMMENT", .shrinks = SHRINK_CUT},
                                            {.heading = NULL}};
    struct error err = {0};
    struct lyd_node *data = NULL;
    if ((terminal.json && !session_schema(session, &err)) ||
        session_get(session, "<history xmlns=\"" HISTORY "\"/>", &data, &err) != DONE)
        return command_failed(&err);
    if (terminal.json) {
        lyd_print_file(stdout, data, LYD_JSON, LYD_PRINT_WITHSIBLINGS);
        lyd_free_siblings(data);
        return STATUS_WELL;
    }
    struct table *table = table_new(columns);
    DATA_FOR(data, "revision", revision) {
        const char *host = data_text(revision, "host");
        table_cell(table, STRONG, "%s", data_text(revision, "number"));
        table_cell(table, PLAIN, "%s", format_moment(data_text(revision, "committed")).text);
        table_cell(table, PLAIN, "%s", data_text(revision, "user"));
        table_cell(table, PLAIN, "%s", *host ? host : data_text(revision, "protocol"));
        table_cell(table, PLAIN, "%s", data_text(revision, "comment"));
    }
    table_show(table, 0);
    lyd_free_siblings(data);
    return STATUS_WELL;
}

/* Whether a word is the number of a revision. */
static bool is_number(const char *word)
{
    return *word && strlen(word) < 20 && word[strspn(word, "0123456789")] == '\0';
}

/* Detach and return the tree in the anydata node `name` of a reply. */
static struct lyd_node *take_tree(struct lyd_node *reply, const char *name)
{
    return libyang_any_take(data_find(reply, name));
}

enum status configure_compare_revision(struct session *session, const char *number)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *reply = NULL;
    char xml[160];
    if (!is_number(number))
        return command_usage("compare", "'%s' is not the number of a revision; see 'noria history'",
                             number);
    snprintf(xml, sizeof(xml),
             "<compare-revision xmlns=\"" HISTORY "\"><number>%s</number></compare-revision>",
             number);
    if (session_call(session, xml, &reply, &err) != DONE)
        return command_failed(&err);
    struct lyd_node *old = take_tree(reply, "revision"), *now = take_tree(reply, "running");
    if (!configure_print_difference(old, now))
        terminal_error("revision %s is equal to the running configuration", number);
    lyd_free_siblings(old);
    lyd_free_siblings(now);
    return STATUS_WELL;
}

enum status configure_rollback(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    struct company company = {0};
    char xml[128];
    if (!is_number(argv[1]))
        return command_usage(argv[0], "'%s' is not the number of a revision; see 'noria history'",
                             argv[1]);
    snprintf(xml, sizeof(xml), "<rollback xmlns=\"" HISTORY "\"><number>%s</number></rollback>",
             argv[1]);
    company_read(session, &company);
    const enum outcome outcome = session_call(session, xml, NULL, &err);
    if (outcome == DONE)
        company_warn_discarded(&company);
    company_clear(&company);
    if (outcome != DONE) {
        company_explain(session, &err);
        return command_failed(&err);
    }
    terminal_print(PLAIN,
                   "The candidate is as revision %s was. 'noria compare' shows what 'noria commit' "
                   "would change.\n",
                   argv[1]);
    return STATUS_WELL;
}
