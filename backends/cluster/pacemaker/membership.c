/*
 * The thread that watches corosync.
 */
#include "backends/cluster/pacemaker/membership.h"

#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "backends/cluster/pacemaker/corosync.h"
#include "base/alloc.h"
#include "base/clock.h"
#include "base/timer.h"

/*
 * Polling intervals. ABSENT_MS: retry connecting while corosync is not running, or not installed.
 * PING_MS: check that corosync still replies.
 */
#define ABSENT_MS 2000
#define PING_MS 10000

/*
 * Events that are less than GATHER_MS apart are covered by one reading of the state. That reading
 * is delayed by at most GATHER_MAX_NS.
 */
#define GATHER_MS 100
#define GATHER_MAX_NS UINT64_C(1000000000)

/* A call into corosync that takes longer than this counts as hanging. */
#define HANG_MS 5000

/*
 * The thread needs a large stack, because corosync's libraries receive events into a 1 MB buffer on
 * the stack.
 */
#define STACK_SIZE ((size_t)4 << 20)

/* The state that the watching thread and the event loop share. Whichever finishes last frees it. */
struct membership {
    atomic_uint refs;
    atomic_bool ending;
    /**
     * When the thread began its current calls into corosync, from uv_hrtime(). 0 while it is idle.
     */
    _Atomic uint64_t busy;
    int wake;        /**< An eventfd that wakes the thread. */
    uv_mutex_t lock; /**< Guards 'latest' and 'gone'. */
    struct cluster_state *latest;
    bool gone; /**< The libuv handles are closed, so the thread must not signal the loop. */

    /* Only the event loop uses the following fields. */
    uv_async_t news;
    uv_timer_t *watchdog;
    bool hangs;
    void (*changed)(void *arg);
    void (*closed)(void *arg);
    void *arg;
};

static void unref(struct membership *membership)
{
    if (atomic_fetch_sub(&membership->refs, 1) > 1)
        return;
    cluster_state_unref(membership->latest);
    uv_mutex_destroy(&membership->lock);
    close(membership->wake);
    free(membership);
}

/*
 * Make a state the latest, and signal the event loop. This takes over the reference. If state is
 * NULL, nothing happens.
 */
static void publish(struct membership *membership, struct cluster_state *state)
{
    if (!state)
        return;
    state->last_change = clock_now();
    uv_mutex_lock(&membership->lock);
    cluster_state_unref(membership->latest);
    membership->latest = state;
    if (!membership->gone)
        uv_async_send(&membership->news);
    uv_mutex_unlock(&membership->lock);
}

static void publish_stopped(struct membership *membership)
{
    struct cluster_state *state = cluster_state_new();
    state->membership = CLUSTER_SERVICE_STOPPED;
    publish(membership, state);
}

/*
 * Wait up to 'limit' milliseconds for corosync's events, and handle them. Set *news if there were
 * any.
 * @return Whether the connection is still up.
 */
static bool wait_for_events(struct membership *membership, struct corosync *corosync, int limit,
                            bool *news)
{
    struct pollfd fds[COROSYNC_DESCRIPTORS + 1];
    corosync_descriptors(corosync, fds);
    fds[COROSYNC_DESCRIPTORS] = (struct pollfd){.fd = membership->wake, .events = POLLIN};
    atomic_store(&membership->busy, 0);
    int count = poll(fds, COROSYNC_DESCRIPTORS + 1, limit);
    atomic_store(&membership->busy, uv_hrtime());
    *news = count > 0;
    if (!corosync->connected || atomic_load(&membership->ending))
        return corosync->connected;
    return count > 0 ? corosync_dispatch(corosync, fds) : corosync_ping(corosync, news);
}

/*
 * Called before each query to corosync. The query may take long, so first publish any membership
 * change that has arrived since the previous query.
 */
static void on_question(struct corosync *corosync, void *arg)
{
    struct membership *membership = arg;
    atomic_store(&membership->busy, uv_hrtime());
    publish(membership, corosync_take_reported(corosync, membership->latest));
}

/*
 * Handle the events of one connection to corosync until it closes. Membership changes are published
 * at once. Reading the rest of the state takes many queries, so it is put off until the events
 * pause for a moment.
 */
static void follow(struct membership *membership, struct corosync *corosync)
{
    bool news = true, stands = true, stale = true;
    uint64_t since = 0; /* 0 makes the loop read the state at once. */
    while (stands && !atomic_load(&membership->ending)) {
        if (stale && (!news || uv_hrtime() - since > GATHER_MAX_NS)) {
            publish(membership, corosync_read(corosync));
            stale = corosync->outdated;
            since = uv_hrtime();
        }
        stands = wait_for_events(membership, corosync, stale ? GATHER_MS : PING_MS, &news);
        if (stands && news) {
            publish(membership, corosync_take_reported(corosync, membership->latest));
            since = stale ? since : uv_hrtime();
            stale = true;
        }
    }
    corosync_disconnect(corosync);
    if (!stands)
        publish_stopped(membership);
}

static void run(void *arg)
{
    struct membership *membership = arg;
    struct corosync corosync = {.between = on_question, .arg = membership};
    bool news, told = false;
    while (!atomic_load(&membership->ending)) {
        corosync.library = corosync_library();
        if (corosync.library && corosync_connect(&corosync)) {
            follow(membership, &corosync);
        } else {
            if (!told)
                publish_stopped(membership);
            wait_for_events(membership, &corosync, ABSENT_MS, &news);
        }
        told = true;
    }
    unref(membership);
}

/* The functions below run on the event loop's thread. */

static void on_news(uv_async_t *handle)
{
    struct membership *membership = handle->data;
    membership->changed(membership->arg);
}

static void on_watchdog(uv_timer_t *timer)
{
    struct membership *membership = timer->data;
    uint64_t busy = atomic_load(&membership->busy);
    bool hangs = busy && uv_hrtime() - busy > (uint64_t)HANG_MS * 1000000;
    if (hangs == membership->hangs)
        return;
    membership->hangs = hangs;
    membership->changed(membership->arg);
}

struct membership *membership_open(uv_loop_t *loop, void (*changed)(void *arg), void *arg)
{
    struct membership *membership = xcalloc(1, sizeof(*membership));
    uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE, .stack_size = STACK_SIZE};
    uv_thread_t thread;
    membership->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (membership->wake < 0) {
        free(membership);
        return NULL;
    }
    atomic_init(&membership->refs, 1);
    membership->changed = changed;
    membership->arg = arg;
    uv_mutex_init(&membership->lock);
    uv_async_init(loop, &membership->news, on_news);
    membership->news.data = membership;
    membership->watchdog = timer_new(loop, membership);
    uv_timer_start(membership->watchdog, on_watchdog, HANG_MS, HANG_MS);
    atomic_fetch_add(&membership->refs, 1); /* The thread's reference. */
    if (uv_thread_create_ex(&thread, &options, run, membership))
        atomic_fetch_sub(&membership->refs, 1); /* Without the thread, no state is ever reported. */
    else
        pthread_detach(thread);
    return membership;
}

struct cluster_state *membership_take(struct membership *membership)
{
    struct cluster_state *state = NULL;
    if (membership->hangs) {
        state = cluster_state_new();
        state->reason = cluster_text(state, "corosync does not answer.");
        return state;
    }
    uv_mutex_lock(&membership->lock);
    if (membership->latest)
        state = cluster_state_ref(membership->latest);
    uv_mutex_unlock(&membership->lock);
    return state;
}

static void on_closed(uv_handle_t *handle)
{
    struct membership *membership = handle->data;
    membership->closed(membership->arg);
    unref(membership);
}

void membership_close(struct membership *membership, void (*closed)(void *arg), void *arg)
{
    membership->closed = closed;
    membership->arg = arg;
    uv_mutex_lock(&membership->lock);
    membership->gone = true;
    uv_mutex_unlock(&membership->lock);
    atomic_store(&membership->ending, true);
    eventfd_write(membership->wake, 1);
    uv_close((uv_handle_t *)&membership->news, on_closed);
    timer_free(membership->watchdog);
}
