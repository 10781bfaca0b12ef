/*
 * The status page /, which shows the node's state to people. It is rendered separately for each
 * user, and is reused for that user's requests within one second.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/metrics/history_graphs.h"
#include "agent/metrics/pages.h"
#include "agent/page/page.h"
#include "base/log.h"
#include "base/string_match.h"

#define SHARED_NS UINT64_C(1000000000)

/* The page that was rendered last. Only the thread for slow pages uses it. */
struct made {
    /*
     * The user for whom the page was rendered, or NULL for a client with the bearer token. Owned.
     */
    char *user;
    uint64_t since;
    struct text html;
};

static bool is_for(const struct made *made, const char *user)
{
    return made->html.length && uv_hrtime() - made->since < SHARED_NS &&
           same_string(made->user, user);
}

static enum outcome make(struct made *made, struct agent *agent, const char *user,
                         struct error *err)
{
    text_free(&made->html);
    free(made->user);
    made->user = xstrdup(user);
    made->html.may_fail = true;
    CLEANUP(access_end) struct access access = {0};
    struct history_graphs graphs;
    enum outcome outcome = access_begin(agent, user ? user : "", !user, &access, err);
    if (outcome != DONE)
        return outcome;
    const bool kept = history_graphs_begin(agent, &access, &graphs);
    outcome = page_write(agent, &access, kept ? &graphs.graphs : NULL, &made->html, err);
    history_graphs_end(&graphs);
    made->since = uv_hrtime();
    if (outcome != DONE)
        text_free(&made->html);
    return outcome;
}

static bool answer(const struct page_request *request, struct page_answer *answer)
{
    struct made *made = request->data;
    CLEANUP(error_clear) struct error err = {0};
    const char *user = request->open ? NULL : request->user;
    if (!is_for(made, user) && make(made, request->agent, user, &err) != DONE) {
        log_warning(AREA_AGENT, "the status page cannot be made: %s", error_message(&err));
        page_note(answer, 500, "The state cannot be read; the agent's log says why.\n");
        return true;
    }
    struct text copy = {.may_fail = true};
    text_add(&copy, made->html.data, made->html.length);
    page_header(answer, "Cache-Control", "no-store");
    page_header(answer, "Referrer-Policy", "no-referrer");
    page_header(answer, "Content-Security-Policy", page_policy());
    return page_text(request, "text/html; charset=utf-8", &copy, answer);
}

static void end(void *data)
{
    struct made *made = data;
    text_free(&made->html);
    free(made->user);
}

const struct page status_page = {
    .path = "/",
    .reader = PAGE_FOR_USERS,
    .slow = true,
    .answer = answer,
    .data_size = sizeof(struct made),
    .end = end,
};
