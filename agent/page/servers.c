/*
 * The status page's section on virtual servers. Each virtual server first lists the real servers
 * that do not serve, with the reason, and then all its real servers.
 */
#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"
#include "view/data.h"
#include "view/format.h"

#define REASONS_MOST 4 /* the most faulty real servers named per virtual server */
#define REALS_MOST 50  /* the most rows of real servers per virtual server */
/* With at most this many real servers on the page, their lists start out expanded. */
#define UNFOLDED_MOST 24
#define ROWS_MOST 1000 /* the most rows of real servers on the whole page */

#define CELL(LABEL) "<td class=\"number\" data-label=\"" LABEL "\">%s</td>"
#define DASH "\u2013"

/* How the real servers of the page are listed. */
struct listing {
    size_t most; /* the most rows per virtual server */
    bool unfolded;
};

/* Return whether a sorry server belongs in the list of faults. */
static bool is_notable(const struct lyd_node *sorry)
{
    return data_is(sorry, "in-use", "true") || data_find(sorry, "order") ||
           data_is(sorry, "health/status/state", "down");
}

static void put_sorry(struct page_writer *page, const struct lyd_node *sorry)
{
    AUTO_FREE char *state = view_describe_sorry(sorry);
    html_put(&page->body, "<li>sorry server <b>%s</b>%s</li>", format_endpoint(sorry).text, state);
}

/* Return whether a real server has a fault, is off, or has an order. */
static bool stands_out(const struct view_row *real, const struct view_row *server)
{
    return (real->standing.own && real->standing.own != server->standing.own) ||
           data_is(real->object, "health/status/state", "down") ||
           data_is(real->object, "enabled", "false") || data_find(real->object, "order/kind");
}

/* List the real and sorry servers that stand out, so that a folded list hides none of them. */
static void put_faults(struct page_writer *page, const struct view_row *server,
                       const struct view_rows *reals)
{
    struct view_rows faults = {0};
    for (size_t i = 0; i < reals->count; i++)
        if (stands_out(&reals->list[i], server))
            ARRAY_APPEND(faults.list, faults.count, faults.room, reals->list[i]);
    text_add_string(&page->body, "<ul class=\"faults folded\">");
    for (size_t i = 0; i < faults.count && i < REASONS_MOST; i++) {
        const struct view_row *real = &faults.list[i];
        html_put(&page->body, "<li class=\"%s\">", page_class(view_row_tone(real)));
        page_put_text(page, "<b>%s</b>", real, "{:endpoint}");
        page_put_text(page, "%s</li>", real, " {#STATE}[ for {#SINCE}][: {#WHY}][; {#ORDER}]");
    }
    page_put_more_rows(page, &faults, REASONS_MOST, "", NULL);
    free(faults.list);
    text_add_string(&page->body, "</ul><ul class=\"faults\">");
    DATA_FOR(server->object, "sorry-server", sorry)
        if (is_notable(sorry))
            put_sorry(page, sorry);
    text_add_string(&page->body, "</ul>");
}

static void put_real(struct page_writer *page, const struct view_row *real)
{
    static const char *const figures[] = {
        "for {#SINCE}",   "weight {#WEIGHT}",
        "tags {#TAGS}",   "{#OPEN} open",
        "{#NEW/S} new/s", "{#IN/S}/s in",
        "{#OUT/S}/s out", "checked {health/status/check/last-run:age} ago"};
    page_put_text(page, "<li class=\"real\"><span>%s</span> ", real, "{:endpoint}");
    page_put_state(page, real, "{#STATE}");
    for (size_t i = 0; i < COUNT(figures); i++)
        page_put_text(page, " <span class=\"about\">%s</span>", real, figures[i]);
    page_put_text(page, " <bdi class=\"why\">%s</bdi>", real, "{#WHY}");
    page_put_text(page, " <bdi class=\"why order\">%s</bdi>", real, "{#ORDER}");
    text_add_string(&page->body, "</li>");
}

/*
 * Write a virtual server's real servers as a collapsible list. Its id lets the page's script
 * keep whether the reader has expanded it.
 */
static void put_reals(struct page_writer *page, const struct lyd_node *server,
                      const struct view_rows *reals, struct listing listing)
{
    const char *name = data_text(server, "name");
    const size_t count = reals->count < listing.most ? reals->count : listing.most;
    if (!count)
        return;
    html_put(&page->body, "<details id=\"reals-%s\"%s><summary>%s real server%s</summary><ul>",
             name, listing.unfolded ? " open" : "", show("%zu", reals->count).text,
             reals->count == 1 ? "" : "s");
    for (size_t i = 0; i < count; i++)
        put_real(page, &reals->list[i]);
    DATA_FOR(server, "sorry-server", sorry)
        if (!is_notable(sorry))
            put_sorry(page, sorry);
    AUTO_FREE char *command = xformat("servers %s", name);
    page_put_more_rows(page, reals, count, "", command);
    text_add_string(&page->body, "</ul></details>");
}

static struct listing plan_listing(const struct view_rows *servers)
{
    size_t reals = 0;
    for (size_t i = 0; i < servers->count; i++)
        reals += data_count(servers->list[i].object, "real-server");
    const size_t share = reals > ROWS_MOST ? ROWS_MOST / servers->count : REALS_MOST;
    return (struct listing){share < REALS_MOST ? share : REALS_MOST, reals <= UNFOLDED_MOST};
}

static void put_server(struct page_writer *page, const struct view_row *row, struct listing listing)
{
    struct view_rows reals = {0};
    const struct lyd_node *server = row->object;
    const char *name = data_text(server, "name");
    html_put(&page->body,
             "<tbody id=\"server-%s\"><tr><th scope=\"row\"><bdi class=\"name\">%s</bdi>", name,
             name);
    page_put_text(page, "<span class=\"where\">%s</span>", row, "{#ADDRESS}");
    page_put_text(page, "<bdi class=\"about\">%s</bdi>", row, "{#DESCRIPTION}");
    view_rows_add(&reals, &view_real_servers, lyd_parent(server), &page->state->node_status);
    view_rows_sort(&reals);
    text_add_string(&page->body, "</th><td class=\"status\">");
    page_put_state(page, row, "{#STATE}");
    page_put_text(page, "</td>" CELL("Up"), row, "{#UP}|unchecked");
    page_put_text(page, CELL("New/s"), row, "{#NEW/S}|" DASH);
    page_put_text(page, CELL("In/s"), row, "{#IN/S}|" DASH);
    page_put_text(page, CELL("Out/s"), row, "{#OUT/S}|" DASH);
    if (page->graphs) {
        text_add_string(&page->body, "<td class=\"trend\">");
        page_put_graph(page, "virtual-server", name, "connections",
                       (struct page_unit){false, "/s"});
        text_add_string(&page->body, "</td>");
    }
    html_put(&page->body, "</tr><tr class=\"reals\"><td colspan=\"%s\">", page->graphs ? "7" : "6");
    put_faults(page, row, &reals);
    put_reals(page, server, &reals, listing);
    text_add_string(&page->body, "</td></tr></tbody>");
    free(reals.list);
}

static void put_heading(struct page_writer *page)
{
    page_begin_section(page, "servers", "Virtual servers",
                       show("%zu", page->state->server_count).text);
    text_add_string(&page->body,
                    "<table><thead><tr><th scope=\"col\">Name</th><th scope=\"col\">State</th>"
                    "<th scope=\"col\" class=\"number\">Up</th>"
                    "<th scope=\"col\" class=\"number\">New/s</th>"
                    "<th scope=\"col\" class=\"number\">In/s</th>"
                    "<th scope=\"col\" class=\"number\">Out/s</th>");
    if (page->graphs)
        text_add_string(&page->body, "<th scope=\"col\" class=\"trend\">New connections</th>");
    text_add_string(&page->body, "</tr></thead>");
}

void page_put_servers(struct page_writer *page)
{
    const struct page_state *state = page->state;
    struct view_rows rows = {0};
    if (!state->server_count)
        return;
    page_state_rows(state, view_servers.tables, &rows);
    view_rows_sort(&rows);
    put_heading(page);
    const struct listing listing = plan_listing(&rows);
    for (size_t i = 0; i < rows.count; i++)
        put_server(page, &rows.list[i], listing);
    free(rows.list);
    text_add_string(&page->body, "</table><ul>");
    page_put_more(page, state->server_count - rows.count,
                  state->node_status.whole ? state->unread_faulty : PAGE_UNKNOWN, "", "servers");
    text_add_string(&page->body, "</ul></section>");
}
