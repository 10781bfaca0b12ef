/*
 * The compute pool in 'noria status': its partitions, and the nodes that take no jobs.
 */
#include <stdio.h>

#include "cli/look/look.h"
#include "view/data.h"

/* Of the nodes only those that take no jobs: others may be very many. */
static const char filter_pool[] =
    "<compute-pool xmlns=\"urn:noria:yang:noria-compute\"><cluster-name/><status><known/><reason/>"
    "<partition/><node><serves>false</serves><name/><state/><flag/><reason/></node></status>"
    "</compute-pool>";

static void show_partitions(const struct lyd_node *state)
{
    static const struct column columns[] = {
        {"PARTITION", false, SHRINK_CUT}, {"STATE", false, SHRINK_NOT},
        {"NODES", true, SHRINK_NOT},      {"CPUS", true, SHRINK_NOT},
        {"WITH JOBS", true, SHRINK_NOT},  {"IDLE", true, SHRINK_NOT},
        {"OTHER", true, SHRINK_NOT},      {NULL, false, SHRINK_NOT}};
    static const char *const figures[] = {"total-nodes", "cpus", "cpus-allocated", "cpus-idle",
                                          "cpus-other"};
    struct table *table = table_new(columns);
    DATA_FOR(state, "partition", partition) {
        table_cell(table, STRONG, "%s", data_text(partition, "name"));
        table_cell(table, data_is(partition, "state", "up") ? GOOD : WARNING, "%s",
                   data_text(partition, "state"));
        for (size_t i = 0; i < sizeof(figures) / sizeof(*figures); i++)
            table_cell(table, PLAIN, "%s", data_text(partition, figures[i]));
    }
    table_show(table, 0);
}

/* "drain, not-responding" */
static void add_flags(struct table *table, const struct lyd_node *node)
{
    char text[200] = "";
    size_t length = 0;
    DATA_FOR(node, "flag", flag) {
        if (length < sizeof(text))
            length += (size_t)snprintf(text + length, sizeof(text) - length, "%s%s",
                                       length ? ", " : "", data_text(flag, ""));
    }
    table_cell(table, WARNING, "%s", text);
}

static void show_nodes(const struct lyd_node *state)
{
    static const struct column columns[] = {{"NODE", false, SHRINK_CUT},
                                            {"STATE", false, SHRINK_NOT},
                                            {"FLAG", false, SHRINK_CUT},
                                            {"REASON", false, SHRINK_CUT},
                                            {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    size_t count = data_count(state, "node"), shown = 0;
    DATA_FOR(state, "node", node) {
        if (shown++ >= LINES_MOST)
            break;
        table_cell(table, STRONG, "%s", data_text(node, "name"));
        table_cell(table, data_is(node, "state", "down") ? BAD : PLAIN, "%s",
                   data_text(node, "state"));
        add_flags(table, node);
        table_cell(table, PLAIN, "%s", data_text(node, "reason"));
    }
    table_show(table, 0);
    if (count > LINES_MOST)
        terminal_print(FAINT, "and %zu more that take no jobs\n", count - LINES_MOST);
}

static enum status show_pool(const struct lyd_node *pool)
{
    const struct lyd_node *state = data_find(pool, "status");
    if (!data_is(state, "known", "true")) {
        terminal_print(BAD, "The state of the pool %s is unknown%s%s\n",
                       data_text(pool, "cluster-name"), *data_text(state, "reason") ? ": " : "",
                       data_text(state, "reason"));
        return STATUS_WARNING;
    }
    show_partitions(state);
    if (data_find(state, "node")) {
        terminal_print(PLAIN, "\n");
        show_nodes(state);
    }
    return STATUS_WELL;
}

static bool has_content(const struct lyd_node *container)
{
    return data_find(container, "cluster-name");
}

static const struct event_sentence sentences[] = {
    {"compute-node-change", NULL, NULL,
     "Compute node {node} is {state}[ (was {former-state})][: {reason}]"},
    {0},
};

const struct look_section compute_look_section = {
    .container = "compute-pool",
    .filter = filter_pool,
    .has_content = has_content,
    .show = show_pool,
    .sentences = sentences,
};
