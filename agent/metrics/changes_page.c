/*
 * The page /changes has a number that rises with each event, and when a condition begins or ends.
 * The status page asks for it each second, which is far cheaper than the state, and is drawn again
 * when the number has changed.
 */
#include <inttypes.h>

#include "agent/event/conditions.h"
#include "agent/event/event.h"
#include "agent/metrics/pages.h"

static bool answer(const struct page_request *request, struct page_answer *answer)
{
    struct text number = {0};
    text_printf(&number, "%" PRIu64 "\n",
                events_last_number(request->agent) + conditions_count_changes(request->agent));
    page_header(answer, "Cache-Control", "no-store");
    return page_text(request, "text/plain", &number, answer);
}

const struct page changes_page = {
    .path = "/changes",
    .reader = PAGE_FOR_SCRIPTS,
    .answer = answer,
};
