#include "agent/page/page.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "base/string_match.h"
#include "view/format.h"

static const char page_file[] = {
#embed "status.html" suffix(, 0)
};

#define DIGEST 32 /* the size of a SHA-256 hash in bytes */

const char *page_class(enum tone tone)
{
    static const char *const classes[] = {[TONE_NONE] = "unknown",
                                          [TONE_WELL] = "well",
                                          [TONE_NOTED] = "unknown",
                                          [TONE_WARNING] = "worse",
                                          [TONE_CRITICAL] = "bad"};
    return classes[tone];
}

void page_put_graph(struct page_writer *page, const char *kind, const char *resource,
                    const char *metric, struct page_unit unit)
{
    struct page_graph graph;
    if (page->graphs && page->graphs->find(page->graphs->arg, kind, resource, metric, &graph))
        page_graph_draw(&page->body, &graph.chart, unit);
}

void page_begin_section(struct page_writer *page, const char *id, const char *title,
                        const char *count)
{
    html_put(&page->links, "<li id=\"to-%s\"><a href=\"#%s\">%s</a></li>", id, id, title);
    /* With a tabindex, a link moves the focus to its section. */
    html_put(&page->body,
             "<section class=\"%s\" id=\"%s\" aria-labelledby=\"%s-title\" tabindex=\"-1\">", id,
             id, id);
    html_put(&page->body, "<h2 id=\"%s-title\">%s", id, title);
    if (count)
        html_put(&page->body, " <span class=\"count\">%s</span>", count);
    text_add_string(&page->body, "</h2>");
}

/* The page's header. */

/*
 * Return the page's heading, which is the part of `headline` before the first colon or semicolon.
 * For an outage, the heading names the service: "web and 2 more do not serve".
 */
static struct shown title_of(const char *headline)
{
    const char *name = after_prefix(headline, "Something does not serve: ");
    const char *kind = strrchr(headline, '(');
    if (!name || !kind)
        return show("%.*s", (int)strcspn(headline, ":;"), headline);
    const char *more = kind + strcspn(kind, ")");
    more += *more == ')';
    return kind - name > 100 ? show("Something does not serve")
                             : show("%.*s%s %s not serve", (int)(kind - name) - 1, name, more,
                                    *more ? "do" : "does");
}

static void put_head(const struct page_writer *page, const char *host, enum tone tone,
                     struct text *html)
{
    const struct page_state *state = page->state;
    const char *headline = view_headline(&state->node_status, tone);
    const char *separator = "";
    const char *rest = tone == TONE_NONE
                           ? "The access rules hide the status or the alarms from this login."
                           : headline + strcspn(headline, ":;");
    html_put(html,
             "<header class=\"%s\" id=\"summary\"><div><p class=\"host\">%s</p><h1>%s</h1>"
             "<p class=\"summary\">",
             page_class(tone), host, title_of(headline).text);
    if (*rest) {
        html_put(html, "<bdi>%s</bdi>", rest + strspn(rest, ":; "));
        separator = " \302\267 ";
    }
    if (page->alarms) {
        html_put(html, "%s%s", separator,
                 show("%zu %s", page->alarms, page->alarms == 1 ? "alarm" : "alarms").text);
        separator = " \302\267 ";
    }
    if (state->server_count)
        html_put(html, "%s%s", separator,
                 show("%zu virtual %s", state->server_count,
                      state->server_count == 1 ? "server" : "servers")
                     .text);
    text_add_string(html, "</p></div><nav aria-label=\"Sections\"><ul>");
    text_add(html, page->links.data, page->links.length);
    text_add_string(html, "</ul></nav></header>");
}

static void put_foot(const struct page_writer *page, struct text *html)
{
    const struct lyd_node *agent = page->state->agent;
    const char *commit = leaf_value_or(agent, "last-commit-time", "");
    char now[32];
    struct tm tm;
    time_t seconds = time(NULL);
    strftime(now, sizeof(now), "%F %T", localtime_r(&seconds, &tm));
    text_add_string(html, "<footer><p>");
    if (agent)
        html_put(html, "noriad %s, running for %s \302\267 revision %s%s%s%s",
                 leaf_value_or(agent, "version", ""),
                 format_age(leaf_value_or(agent, "start-time", "")).text,
                 leaf_value_or(agent, "revision", ""), *commit ? ", committed " : "",
                 format_age(commit).text, *commit ? " ago" : "");
    html_put(html, "</p><p>As of <time>%s</time></p></footer>", now);
}

/* The whole page. */

static void put_sections(struct page_writer *page)
{
    text_add_string(&page->body, "<div class=\"sections\"><div class=\"first\">");
    page_put_alarms(page);
    page_put_conditions(page, false);
    page_put_servers(page);
    page_put_conditions(page, true);
    text_add_string(&page->body, "</div><div class=\"second\">");
    page_put_section(page, &view_group);
    for (const struct view_section *const *section = view_registry; *section; section++)
        page_put_section(page, *section);
    text_add_string(&page->body, "</div>");
    page_put_node(page);
    text_add_string(&page->body, "</div>");
}

/* Copy the template file up to a marker, and return the position after the marker. */
static const char *copy_until(struct text *html, const char *file, const char *mark)
{
    const char *at = strstr(file, mark);
    text_add(html, file, (size_t)(at - file));
    return at + strlen(mark);
}

enum outcome page_write(struct agent *agent, struct access *access,
                        const struct page_graphs *graphs, struct text *html, struct error *err)
{
    struct page_state state;
    struct page_writer page = {.state = &state, .graphs = graphs, .body.may_fail = true};
    char host[256] = "";
    gethostname(host, sizeof(host) - 1);
    enum outcome outcome = page_state_read(agent, access, &state, err);
    if (outcome == DONE) {
        put_sections(&page);
        const enum tone tone = view_node_tone(&state.node_status, state.alarms);
        const char *file = copy_until(html, page_file, "<!-- title -->");
        html_put(html, "%s: %s", host, view_headline(&state.node_status, tone));
        file = copy_until(html, file, "<!-- state -->");
        put_head(&page, host, tone, html);
        text_add(html, page.body.data, page.body.length);
        put_foot(&page, html);
        text_add_string(html, file);
        if (page.body.failed || html->failed)
            outcome = fail_memory(err);
    }
    text_free(&page.links);
    text_free(&page.body);
    page_state_free(&state);
    return outcome;
}

/*
 * Write the SHA-256 hash of the text between the tags `begin` and `end` in status.html, in the
 * syntax of a Content-Security-Policy.
 */
static void add_digest(char *to, size_t size, const char *begin, const char *end)
{
    unsigned char digest[DIGEST], base64[DIGEST * 2];
    const char *from = strstr(page_file, begin);
    const char *until = from ? strstr(from, end) : NULL;
    if (!until || !EVP_Digest(from + strlen(begin), (size_t)(until - from) - strlen(begin), digest,
                              NULL, EVP_sha256(), NULL))
        return;
    EVP_EncodeBlock(base64, digest, DIGEST);
    snprintf(to, size, "'sha256-%s'", base64);
}

const char *page_policy(void)
{
    static thread_local char policy[512];
    char script[80] = "'none'", style[80] = "'none'";
    add_digest(script, sizeof(script), "<script>", "</script>");
    add_digest(style, sizeof(style), "<style>", "</style>");
    snprintf(policy, sizeof(policy),
             "default-src 'none'; script-src %s; style-src %s; connect-src 'self'; img-src data:; "
             "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
             script, style);
    return policy;
}
