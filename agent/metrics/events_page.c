/*
 * The page /events is a stream of server-sent events that tells browsers when to reload the status
 * page. It says only that the state has changed, so it is the same for all users. Whenever the
 * agent reports a change, noria-http sends it to all connected browsers.
 */
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "agent/event/event.h"
#include "agent/metrics/exchange.h"
#include "agent/metrics/http_messages.h"
#include "agent/metrics/pages.h"

#define QUIET_MS 15000 /* notify at least this often, because rates and ages also change */
#define REST_MS 1000   /* the minimum time between two messages */

struct follower {
    struct exchanges *exchanges;
    uv_thread_t thread;
    int wake; /* An eventfd, signalled for new events and for shutdown. */
    struct event_subscriber *subscriber;
    uv_mutex_t lock; /* Protects 'ending'. */
    uv_cond_t stop;  /* Interrupts the pause between two messages. */
    bool ending;
};

static void take_events(struct follower *follower)
{
    struct event *event;
    uint64_t lost, count;
    if (read(follower->wake, &count, sizeof(count)) < 0)
        return;
    while (event_take(follower->subscriber, &event, &lost))
        event_unref(event);
}

/*
 * A change is announced twice, because the first reload may get a page that status_page.c has
 * rendered just before the change.
 */
static void follow(void *arg)
{
    struct follower *follower = arg;
    struct pollfd waits = {.fd = follower->wake, .events = POLLIN};
    int64_t number = 0;
    bool changed = false;
    uv_mutex_lock(&follower->lock);
    while (!follower->ending) {
        uv_mutex_unlock(&follower->lock);
        changed = poll(&waits, 1, changed ? REST_MS : QUIET_MS) > 0;
        if (changed)
            take_events(follower);
        exchanges_notify_change(follower->exchanges, ++number);
        uv_mutex_lock(&follower->lock);
        if (!follower->ending)
            uv_cond_timedwait(&follower->stop, &follower->lock, REST_MS * UINT64_C(1000000));
    }
    uv_mutex_unlock(&follower->lock);
}

static bool answer(const struct page_request *request, struct page_answer *answer)
{
    answer->text = HTTP_STREAM;
    page_header(answer, "Content-Type", "text/event-stream");
    page_header(answer, "Cache-Control", "no-store");
    return true;
}

/* Start and stop. */

static void follower_free(struct follower *follower)
{
    event_unsubscribe(follower->subscriber);
    if (follower->wake >= 0)
        close(follower->wake);
    uv_cond_destroy(&follower->stop);
    uv_mutex_destroy(&follower->lock);
    free(follower);
}

static void *begin(struct agent *agent, struct exchanges *exchanges)
{
    struct follower *follower = xcalloc(1, sizeof(*follower));
    follower->exchanges = exchanges;
    uv_mutex_init(&follower->lock);
    uv_cond_init(&follower->stop);
    follower->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (follower->wake >= 0)
        follower->subscriber = event_subscribe(agent, "status page", follower->wake);
    if (follower->subscriber && !uv_thread_create(&follower->thread, follow, follower))
        return follower;
    follower_free(follower);
    return NULL;
}

static void end(void *data)
{
    struct follower *follower = data;
    uint64_t one = 1;
    uv_mutex_lock(&follower->lock);
    follower->ending = true;
    uv_cond_signal(&follower->stop);
    uv_mutex_unlock(&follower->lock);
    if (write(follower->wake, &one, sizeof(one)) < 0) {
        /* The thread has already been woken. */
    }
    uv_thread_join(&follower->thread);
    follower_free(follower);
}

const struct page events_page = {
    .path = "/events",
    .reader = PAGE_FOR_USERS,
    .answer = answer,
    .begin = begin,
    .end = end,
};
