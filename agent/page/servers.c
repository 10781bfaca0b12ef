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

/* How the real servers of the page are listed. */
struct listing {
    size_t most; /* the most rows per virtual server */
    bool unfolded;
};

/* Open an item in the list of faults. `count` is the number of earlier items. */
static void begin_fault(struct page_writer *page, size_t count, const char *class)
{
    html_put(&page->body, count ? "<li class=\"%s\">" : "<ul class=\"faults\"><li class=\"%s\">",
             class);
}

/* Return whether a sorry server belongs in the list of faults. */
static bool is_notable(const struct lyd_node *sorry)
{
    return data_is(sorry, "in-use", "true") || data_find(sorry, "order") ||
           data_is(sorry, "health/status/state", "down");
}

/* Write a sorry server's state, and close its list item. */
static void put_sorry(struct page_writer *page, const struct lyd_node *sorry)
{
    AUTO_FREE char *state = view_describe_sorry(sorry);
    html_put(&page->body, "sorry server <b>%s</b>%s</li>", format_endpoint(sorry).text, state);
}

/*
 * List the real servers that have a problem of their own or an operator's override (such as a
 * drain), and the sorry servers that are in use, down or drained.
 */
static void put_faults(struct page_writer *page, const struct view_row *server,
                       const struct view_rows *reals)
{
    size_t count = 0;
    for (size_t i = 0; i < reals->count; i++) {
        const struct view_row *real = &reals->list[i];
        const bool own = real->standing.own && real->standing.own != server->standing.own &&
                         !data_is(real->object, "enabled", "false");
        if ((!own && !data_find(real->object, "order/kind")) || count++ >= REASONS_MOST)
            continue;
        begin_fault(page, count - 1, "real");
        page_put_text(page, "<b>%s</b>", real, "{:endpoint}");
        page_put_text(page, "%s", real, " {*}[ for {#SINCE}][: {#WHY}]");
        text_add_string(&page->body, "</li>");
    }
    if (count > REASONS_MOST)
        html_put(&page->body, "<li class=\"real\">and %s more</li>",
                 show("%zu", count - REASONS_MOST).text);
    DATA_FOR(server->object, "sorry-server", sorry)
        if (is_notable(sorry)) {
            begin_fault(page, count++, "sorry");
            put_sorry(page, sorry);
        }
    if (count)
        text_add_string(&page->body, "</ul>");
}

static void put_real(struct page_writer *page, const struct view_row *real)
{
    static const char *const figures[] = {"for {#SINCE}|",
                                          "weight {#WEIGHT}",
                                          "{#OPEN} open|",
                                          "{#NEW/S} new/s|",
                                          "{#IN/S}/s in|",
                                          "{#OUT/S}/s out|",
                                          "checked {health/status/check/last-run:age} ago|"};
    page_put_text(page, "<li><span>%s</span> ", real, "{:endpoint}");
    page_put_state(page, real, "{*}");
    for (size_t i = 0; i < COUNT(figures); i++) {
        text_add_string(&page->body, " <span class=\"about\">");
        page_put_text(page, "%s", real, figures[i]);
        text_add_string(&page->body, "</span>");
    }
    page_put_text(page, " <bdi class=\"why\">%s</bdi>", real, "{#WHY}");
    text_add_string(&page->body, "</li>");
}

/*
 * Write a virtual server's real servers as a collapsible list. Its id lets the page's script
 * remember whether the reader has expanded it.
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
        if (data_is(sorry, "health/status/state", "up") && !is_notable(sorry)) {
            text_add_string(&page->body, "<li>");
            put_sorry(page, sorry);
        }
    text_add_string(&page->body, "</ul>");
    if (count < reals->count)
        html_put(&page->body, "<p class=\"more\">and %s more: <code>noria servers %s</code></p>",
                 show("%zu", reals->count - count).text, name);
    text_add_string(&page->body, "</details>");
}

static struct listing plan_listing(const struct view_rows *servers)
{
    size_t reals = 0;
    for (size_t i = 0; i < servers->count; i++)
        reals += data_count(servers->list[i].object, "real-server");
    const size_t share = reals > ROWS_MOST ? ROWS_MOST / servers->count : REALS_MOST;
    return (struct listing){share < REALS_MOST ? share : REALS_MOST, reals <= UNFOLDED_MOST};
}

static void put_rate(struct page_writer *page, const struct lyd_node *server, const char *leaf,
                     const char *label, bool octets)
{
    const char *value = leaf_value_or(server, leaf, "");
    double number = strtod(value, NULL);
    html_put(&page->body, "<td class=\"number\" data-label=\"%s\">%s</td>", label,
             !*value  ? "\342\200\223"
             : octets ? show_octets(number).text
                      : show_amount(number).text);
}

static void put_server(struct page_writer *page, const struct view_row *row, struct listing listing)
{
    struct view_rows reals = {0};
    const struct lyd_node *server = row->object;
    const char *name = data_text(server, "name");
    html_put(&page->body, "<tr class=\"%s\"><th scope=\"row\"><bdi class=\"name\">%s</bdi>",
             page_class(row->standing.tone), name);
    page_put_text(page, "<span class=\"where\">%s</span>", row, "{#ADDRESS}");
    page_put_text(page, "<bdi class=\"about\">%s</bdi>", row, "{#DESCRIPTION}");
    view_rows_add(&reals, &view_real_servers, lyd_parent(server), &page->state->node_status);
    view_rows_sort(&reals);
    text_add_string(&page->body, "</th><td class=\"status\">");
    page_put_state(page, row, "{#STATE}");
    page_put_text(page, "</td><td class=\"number\" data-label=\"Up\">%s</td>", row,
                  "{#UP}|unchecked");
    put_rate(page, server, "statistics/connection-rate", "New/s", false);
    put_rate(page, server, "statistics/in-byte-rate", "In/s", true);
    put_rate(page, server, "statistics/out-byte-rate", "Out/s", true);
    if (page->graphs) {
        text_add_string(&page->body, "<td class=\"trend\">");
        page_put_graph(page, "virtual-server", name, "connections", "New connections a second");
        text_add_string(&page->body, "</td>");
    }
    html_put(&page->body, "</tr><tr class=\"reals %s\"><td colspan=\"%s\">",
             page_class(row->standing.tone), page->graphs ? "7" : "6");
    put_faults(page, row, &reals);
    put_reals(page, server, &reals, listing);
    text_add_string(&page->body, "</td></tr>");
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
        html_put(&page->body, "<th scope=\"col\" class=\"trend\">New/s, %s</th>",
                 page->graphs->period);
    text_add_string(&page->body, "</tr></thead><tbody>");
}

void page_put_servers(struct page_writer *page)
{
    struct view_rows rows = {0};
    if (!page->state->server_count)
        return;
    page_state_rows(page->state, view_servers.tables, &rows);
    view_rows_sort(&rows);
    put_heading(page);
    const struct listing listing = plan_listing(&rows);
    for (size_t i = 0; i < rows.count; i++)
        put_server(page, &rows.list[i], listing);
    free(rows.list);
    text_add_string(&page->body, "</tbody></table>");
    if (rows.count < page->state->server_count)
        html_put(&page->body, "<p class=\"more\">and %s more: <code>noria servers</code></p>",
                 show("%zu", page->state->server_count - rows.count).text);
    text_add_string(&page->body, "</section>");
}
