/*
 * Virtual servers, with the real servers that do not serve, and why.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"
#include "base/obstacle.h"

#define SERVER_LIST "/noria-virtual-server:virtual-servers/virtual-server"
#define STATUS "health/status/"
#define REASONS_MOST 4 /* real servers that are named for each */

/* The word for a finding that the virtual server's own state does not show; NULL: none. */
static const char *find_obstacle(const struct page_writer *page, const struct lyd_node *server)
{
    const struct shown path = show(SERVER_LIST "[name='%s']", leaf_value_or(server, "name", ""));
    CHILDREN(page->state->verdict, "reason", reason) {
        if (!leaf_is(reason, "resource", path.text) || !leaf_is(reason, "status", "critical"))
            continue;
        const char *word = obstacle_word(leaf_value_or(reason, "kind", ""));
        if (word)
            return word;
    }
    return NULL;
}

/* How a virtual server is; as "noria servers" has it. */
static enum condition judge(const struct page_writer *page, const struct lyd_node *server,
                            const char **word)
{
    const char *kernel = leaf_value_or(server, "oper-status", "");
    if (*kernel ? !strcmp(kernel, "disabled") : leaf_is(server, "enabled", "false"))
        return *word = "disabled", UNKNOWN;
    if ((*word = find_obstacle(page, server)))
        return BAD;
    if (leaf_is(server, STATUS "suspended", "true"))
        return *word = "suspended", UNKNOWN;
    if (leaf_is(server, STATUS "quorum-state", "lost"))
        return *word = "quorum lost", BAD;
    if (!strcmp(kernel, "no-real-server"))
        return *word = "no real server", BAD;
    if (*kernel && strcmp(kernel, "active") != 0)
        return *word = kernel, BAD;
    *word = "serves";
    return strtoul(leaf_value_or(server, STATUS "servers-down", ""), NULL, 10) ? WORSE : WELL;
}

/* What a real server suffers from; NULL: nothing. */
static const char *fault_of(const struct lyd_node *real, const char **reason)
{
    *reason = leaf_value_or(real, "order/reason", "");
    if (*leaf_value_or(real, "order/kind", ""))
        return leaf_value_or(real, "order/kind", "");
    if (!leaf_is(real, STATUS "state", "down"))
        return leaf_is(real, STATUS "flapping", "true") ? "flapping" : NULL;
    CHILDREN(child_node(child_node(real, "health"), "status"), "check", check)
        if (leaf_is(check, "state", "down"))
            *reason = leaf_value_or(check, "last-error", "");
    return "down";
}

/* @param count How many were put before this one. */
static void begin_fault(struct page_writer *page, size_t count)
{
    text_add_string(&page->body, count ? "<li>" : "<ul class=\"faults\"><li>");
}

static void put_faults(struct page_writer *page, const struct lyd_node *server)
{
    size_t count = 0, more = 0;
    CHILDREN(server, "real-server", real) {
        const char *reason, *fault = fault_of(real, &reason);
        const char *since = leaf_value_or(real, STATUS "since", "");
        if (!fault)
            continue;
        if (count == REASONS_MOST) {
            more++;
            continue;
        }
        begin_fault(page, count++);
        html_put(&page->body, "<b>%s</b> %s%s%s%s%s</li>", page_endpoint(real).text, fault,
                 *since ? " for " : "", show_age(since).text, *reason ? ": " : "", reason);
    }
    if (more)
        html_put(&page->body, "<li>and %s more</li>", show("%zu", more).text);
    CHILDREN(server, "sorry-server", sorry)
        if (leaf_is(sorry, "in-use", "true")) {
            begin_fault(page, count++);
            html_put(&page->body, "sorry server <b>%s</b> serves in their place</li>",
                     page_endpoint(sorry).text);
        }
    if (count)
        text_add_string(&page->body, "</ul>");
}

/* Where it is reached: "tcp 192.0.2.1:80", "mark 7", "3 addresses". */
static struct shown service_of(const struct lyd_node *server)
{
    const char *mark = leaf_value_or(server, "firewall-mark", ""),
               *kind = leaf_value_or(server, "protocol", "");
    size_t members = 0;
    CHILDREN(server, "member", member)
        members++;
    if (members)
        return show("%zu %s", members, members == 1 ? "address" : "addresses");
    return *mark ? show("mark %s", mark)
                 : show("%s %s", *kind ? kind : "tcp", page_endpoint(server).text);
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

static void put_server(struct page_writer *page, const struct lyd_node *server)
{
    const char *word, *name = leaf_value_or(server, "name", ""),
                      *about = leaf_value_or(server, "description", "");
    enum condition condition = judge(page, server, &word);
    const char *up = leaf_value_or(server, STATUS "servers-up", "");
    unsigned long all =
        strtoul(up, NULL, 10) + strtoul(leaf_value_or(server, STATUS "servers-down", ""), NULL, 10);
    page_judge(page, condition == UNKNOWN ? WELL : condition, name);
    html_put(&page->body,
             "<tr class=\"%s\"><th scope=\"row\"><bdi class=\"name\">%s</bdi>"
             "<span class=\"where\">%s</span>",
             page_class(condition), name, service_of(server).text);
    if (*about)
        html_put(&page->body, "<bdi class=\"about\">%s</bdi>", about);
    put_faults(page, server);
    text_add_string(&page->body, "</th><td class=\"status\">");
    const char *offer = leaf_value(child_node(server, "announce"), "oper-status");
    page_put_state(page, condition,
                   show("%s%s", word,
                        !offer                      ? ""
                        : !strcmp(offer, "offered") ? ", offered"
                                                    : ", not offered")
                       .text);
    html_put(&page->body, "</td><td class=\"number\" data-label=\"Up\">%s</td>",
             *up ? show("%s of %lu", up, all).text : "unchecked");
    put_rate(page, server, "statistics/connection-rate", "New/s", false);
    put_rate(page, server, "statistics/in-byte-rate", "In/s", true);
    put_rate(page, server, "statistics/out-byte-rate", "Out/s", true);
    if (page->graphs) {
        text_add_string(&page->body, "<td class=\"trend\">");
        page_put_graph(page, "virtual-server", name, "connections", "New connections a second");
        text_add_string(&page->body, "</td>");
    }
    text_add_string(&page->body, "</tr>");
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
    static const enum condition order[] = {BAD, WORSE, WELL, UNKNOWN};
    size_t count = 0;
    const char *word;
    if (!page->state->server_count)
        return;
    put_heading(page);
    for (size_t i = 0; i < sizeof(order) / sizeof(*order); i++) {
        const struct lyd_node *server;
        for (size_t place = 0; (server = page_state_next(page->state, SERVER_LIST, &place));) {
            if (judge(page, server, &word) != order[i])
                continue;
            put_server(page, server);
            count++;
        }
    }
    text_add_string(&page->body, "</tbody></table>");
    if (count < page->state->server_count)
        html_put(&page->body,
                 "<p class=\"more\">%s more have no alarm: <code>noria servers</code></p>",
                 show("%zu", page->state->server_count - count).text);
    text_add_string(&page->body, "</section>");
}
