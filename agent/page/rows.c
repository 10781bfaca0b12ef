/*
 * Sections that are a list of rows, as the engines have them.
 */
#include "agent/page/page.h"

void page_begin_rows(struct page_writer *page, const char *id, const char *title)
{
    page_begin_section(page, id, title, NULL);
    text_add_string(&page->body, "<ul>");
}

void page_end_rows(struct page_writer *page)
{
    text_add_string(&page->body, "</ul></section>");
}

void page_put_row(struct page_writer *page, enum condition condition, const char *name,
                  const char *about, const char *state, const char *why)
{
    html_put(&page->body, "<li class=\"row %s\"><div><bdi class=\"name\">%s</bdi>",
             page_class(condition), name);
    if (*about)
        html_put(&page->body, "<span class=\"where\">%s</span>", about);
    if (*why)
        html_put(&page->body, "<span class=\"reason\">%s</span>", why);
    text_add_string(&page->body, "</div>");
    page_put_state(page, condition, state);
    text_add_string(&page->body, "</li>");
    page_judge(page, condition == UNKNOWN ? WELL : condition, name);
}
