/*
 * Print the tables of view/table.h on the terminal, and provide the commands that each show one
 * engine's tables.
 */
#include <stdlib.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/grammar/endpoint.h"
#include "cli/look/display.h"
#include "view/data.h"

#define COLUMNS_MOST 16
#define COMMANDS_MOST 16

static void add_cell(struct table *table, const struct view_row *row,
                     const struct view_column *column)
{
    AUTO_FREE char *text = view_cell(row, column);
    table_cell(table,
               column->ink == INK_NAME     ? STRONG
               : column->ink == INK_STATE  ? look_colour_of(view_row_tone(row))
               : column->ink == INK_STATUS ? look_colour_of(view_tone(text))
                                           : PLAIN,
               "%s", text);
}

void show_rows(const struct view_column *columns, const struct view_row *rows, size_t count)
{
    struct column heads[COLUMNS_MOST + 1] = {0};
    size_t width = 0;
    for (; width < COLUMNS_MOST && columns[width].heading; width++)
        heads[width] =
            (struct column){columns[width].heading, columns[width].right, columns[width].shrinks};
    struct table *table = table_new(heads);
    for (size_t i = 0; i < count && !terminal.mute; i++)
        for (size_t k = 0; k < width; k++)
            add_cell(table, &rows[i], &columns[k]);
    table_show(table, 0);
}

static void show_table(const struct view_section *section, const struct view_table *table,
                       struct view_rows *rows, bool brief)
{
    const size_t count =
        brief && table->more && rows->count > LINES_MOST ? LINES_MOST : rows->count;
    if (brief && table->more)
        view_rows_sort(rows);
    if (table->columns)
        show_rows(table->columns, rows->list, count);
    for (size_t i = 0; table->line && i < count; i++) {
        AUTO_FREE char *line = view_text(&rows->list[i], table->line);
        terminal_print(look_colour_of(rows->list[i].standing.tone), "%s\n", line);
    }
    if (count < rows->count)
        terminal_print(FAINT, "and %zu more%s%s%s\n", rows->count - count, table->more,
                       section->command ? ": noria " : "",
                       section->command ? section->command : "");
}

bool show_section(const struct view_section *section, const struct lyd_node *data,
                  const struct view_status *node_status, bool brief)
{
    const struct lyd_node *top = data_sibling(data, strchr(section->container, ':') + 1);
    bool any = false, gap = brief;
    for (const struct view_table *table = section->tables; table->objects; table++) {
        struct view_rows rows = {0};
        if (!brief || !table->detail)
            view_rows_add(&rows, table, top, node_status);
        if (rows.count) {
            terminal_print(PLAIN, "%s", gap ? "\n" : "");
            show_table(section, table, &rows, brief);
            any = true;
            gap = table->columns;
        }
        free(rows.list);
    }
    return any;
}

static enum tone tone_of_areas(const struct view_section *section,
                               const struct view_status *node_status)
{
    const enum tone first = view_area_tone(node_status, section->areas[0]);
    const enum tone second =
        section->areas[1] ? view_area_tone(node_status, section->areas[1]) : first;
    return first > second ? first : second;
}

/* The argument of show_asked(): the section to print, and the node's status for it. */
struct asked {
    const struct view_section *section;
    struct look_node_status node_status;
};

static enum status show_asked(const struct lyd_node *data, void *arg)
{
    const struct asked *asked = arg;
    const struct view_status *node_status = &asked->node_status.view;
    const enum tone tone = tone_of_areas(asked->section, node_status);
    const char *witness = asked->section->witness;
    if (!show_section(asked->section, data, node_status, false))
        terminal_print(PLAIN, "%s\n",
                       !witness || data_find(data, witness)
                           ? asked->section->nothing
                           : "This is hidden from you, or the agent does not watch it.");
    show_conditions(node_status, &(struct look_choice){.section = asked->section});
    show_missing_reasons(node_status, tone);
    return look_status_of(tone);
}

enum status look_section(struct session *session, const struct view_section *section)
{
    struct asked asked = {.section = section};
    if (!look_node_status_read(session, section, &asked.node_status))
        return STATUS_UNKNOWN;
    const enum status status = look_at(session, section->filter, show_asked, &asked);
    look_node_status_free(&asked.node_status);
    return status;
}

/* Showing a single object of a section. */

/*
 * Return whether a word is the name, address, device, disk or mount point of a node or of one of
 * its descendants.
 */
static bool is_named(const struct lyd_node *node, const char *word)
{
    static const char *const leaves[] = {"name", "address", "device", "disk", "mount-point"};
    for (size_t i = 0; i < COUNT(leaves); i++)
        if (data_is(node, leaves[i], word))
            return true;
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (lyd_child(child) && is_named(child, word))
            return true;
    return false;
}

/*
 * Remove from the data all objects of a table that the word does not name.
 * @param[in,out] tone Raised to the worst severity among the remaining objects.
 * @return The number of remaining objects.
 */
static size_t keep_named(const struct view_table *table, const struct lyd_node *top,
                         const char *word, const struct view_status *node_status, enum tone *tone)
{
    struct view_rows rows = {0};
    size_t kept = 0;
    if (strchr(table->objects, '[') && strchr(table->objects, '[') == strrchr(table->objects, '['))
        /*
         * Only tables of a top-level list are filtered. Objects of nested lists are kept or removed
         * together with their parents.
         */
        view_rows_add(&rows, table, top, node_status);
    for (size_t i = 0; i < rows.count; i++) {
        const struct view_row *row = &rows.list[i];
        if (i + 1 < rows.count && row[1].object == row->object)
            continue;
        if (!is_named(row->object, word)) {
            lyd_free_tree((struct lyd_node *)row->object);
            continue;
        }
        kept++;
        *tone = row->standing.tone > *tone ? row->standing.tone : *tone;
    }
    free(rows.list);
    return kept;
}

static enum status show_named(const struct asked *asked, const struct lyd_node *data,
                              const char *word)
{
    const struct view_section *section = asked->section;
    const struct view_status *node_status = &asked->node_status.view;
    const struct lyd_node *top = data_sibling(data, strchr(section->container, ':') + 1);
    struct endpoint_address address;
    const char *name = endpoint_read_address(word, &address) ? address.address : word;
    enum tone tone = TONE_NONE;
    size_t count = 0;
    for (const struct view_table *table = section->tables; table->objects; table++)
        count += keep_named(table, top, name, node_status, &tone);
    if (!count || !*word) {
        terminal_error("there is no '%s' among what 'noria %s' lists", word, section->command);
        return STATUS_UNKNOWN;
    }
    if (!look_json(data)) {
        show_section(section, data, node_status, false);
        show_conditions(node_status, &(struct look_choice){.section = section, .among = top});
        show_missing_reasons(node_status, tone);
    }
    return look_status_of(tone != TONE_NONE ? tone : tone_of_areas(section, node_status));
}

static bool means_all(const char *word)
{
    return !word || !strcmp(word, "status") || !strcmp(word, "list") || !strcmp(word, "show");
}

static enum status look_engine(struct session *session, int argc, char **argv)
{
    const struct view_section *const *section = view_registry;
    while (!(*section)->command || strcmp((*section)->command, argv[0]) != 0)
        section++;
    if (means_all(argv[1]))
        return look_section(session, *section);
    struct asked asked = {.section = *section};
    AUTO_TREE struct lyd_node *data = NULL;
    if (!look_node_status_read(session, *section, &asked.node_status))
        return STATUS_UNKNOWN;
    const enum status status = look_read(session, (*section)->filter, &data)
                                   ? show_named(&asked, data, argv[1])
                                   : STATUS_UNKNOWN;
    look_node_status_free(&asked.node_status);
    return status;
}

const struct command *look_engine_command(size_t number)
{
    static struct command commands[COMMANDS_MOST];
    size_t count = 0;
    for (const struct view_section *const *section = view_registry;
         *section && count < COMMANDS_MOST; section++)
        if ((*section)->command)
            commands[count++] = (struct command){.name = (*section)->command,
                                                 .usage = "[NAME]",
                                                 .most = 1,
                                                 .summary = (*section)->summary,
                                                 .run = look_engine};
    return number < count ? &commands[number] : NULL;
}
