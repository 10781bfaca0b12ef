/*
 * Writes the tables of view/table.h on the status page. Each section becomes one list of rows.
 */
#include <stdlib.h>

#include "agent/page/page.h"

#define ROWS_MOST 12 /* the most rows shown of a long table */

void page_put_text(struct page_writer *page, const char *html, const struct view_row *row,
                   const char *template)
{
    AUTO_FREE char *text = view_text(row, template);
    if (*text)
        html_put(&page->body, html, text);
}

void page_put_state(struct page_writer *page, const struct view_row *row, const char *template)
{
    html_put(&page->body, "<span class=\"state %s\">", page_class(view_row_tone(row)));
    page_put_text(page, "%s", row, template);
    text_add_string(&page->body, "</span>");
}

void page_put_more(struct page_writer *page, size_t count, size_t faulty, const char *noun,
                   const char *command)
{
    if (!count)
        return;
    html_put(&page->body, "<li class=\"more\">and %s more%s, %s", show("%zu", count).text, noun,
             faulty == PAGE_UNKNOWN ? "whose faults are not known"
             : faulty               ? show("%zu of them faulty", faulty).text
                                    : "none of them faulty");
    html_put(&page->body, command ? ": <code>noria %s</code></li>" : "</li>", command);
}

void page_put_more_rows(struct page_writer *page, const struct view_rows *rows, size_t shown,
                        const char *noun, const char *command)
{
    size_t count = 0, faulty = 0;
    for (size_t i = shown; i < rows->count; i++) {
        count += !rows->list[i].further;
        faulty += !rows->list[i].further && view_row_tone(&rows->list[i]) >= TONE_WARNING;
    }
    page_put_more(page, count, faulty || page->state->node_status.whole ? faulty : PAGE_UNKNOWN,
                  noun, command);
}

/*
 * If the row shows another node's status, return the tone (severity) of that status, otherwise
 * TONE_NONE.
 */
static enum tone foreign_tone(const struct view_row *row)
{
    const struct view_column *column = row->table->columns;
    while (column && column->heading && column->ink != INK_STATUS)
        column++;
    AUTO_FREE char *text = column && column->heading ? view_cell(row, column) : NULL;
    return text ? view_tone(text) : TONE_NONE;
}

static void put_row(struct page_writer *page, const struct view_row *given)
{
    struct view_row coloured = *given;
    const struct view_row *row = &coloured;
    const enum tone foreign = foreign_tone(row);
    const bool is_worse = foreign >= TONE_WARNING && foreign > row->standing.tone;
    if (is_worse)
        coloured.standing.tone = foreign;
    html_put(&page->body, "<li class=\"row %s\"><div>", page_class(row->standing.tone));
    page_put_text(page, "<bdi class=\"name\">%s</bdi>", row, row->table->name);
    page_put_text(page, "<span class=\"where\">%s</span>", row, row->table->about);
    page_put_text(page, "<span class=\"reason\">%s</span>", row, row->table->why);
    text_add_string(&page->body, "</div>");
    page_put_state(page, row, is_worse ? "{*}, {#STATUS}" : "{*}");
    text_add_string(&page->body, "</li>");
}

static void put_table(struct page_writer *page, const struct view_section *section,
                      const struct view_table *table, struct view_rows *rows)
{
    const size_t count = table->more && rows->count > ROWS_MOST ? ROWS_MOST : rows->count;
    if (table->more)
        view_rows_sort(rows);
    for (size_t i = 0; i < count; i++)
        if (!rows->list[i].further)
            put_row(page, &rows->list[i]);
    page_put_more_rows(page, rows, count, table->more, section->command);
}

void page_put_section(struct page_writer *page, const struct view_section *section)
{
    bool any = false;
    for (const struct view_table *table = section->tables; table->objects; table++) {
        struct view_rows rows = {0};
        if (table->name)
            page_state_rows(page->state, table, &rows);
        if (rows.count && !any) {
            page_begin_section(page, section->id, section->title, NULL);
            text_add_string(&page->body, "<ul>");
            any = true;
        }
        put_table(page, section, table, &rows);
        free(rows.list);
    }
    if (any)
        text_add_string(&page->body, "</ul></section>");
}
