/*
 * The thread that watches corosync.
 */
#include "backends/cluster/pacemaker/membership.h"

#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "backends/cluster/pacemaker/corosync.h"
#include "base/clock.h"

/* How often corosync is looked for where it does not run, and asked whether it answers. */
#define ABSENT_MS 2000
#define MISSING_MS 60000
#define PING_MS 10000

/* Events that come so soon after each other are read together, but not for longer than that. */
#define GATHER_MS 100
#define GATHER_MAX_NS UINT64_C(1000000000)

/* A call that takes longer hangs. */
#define HANG_MS 5000

/* The libraries of corosync take events into a megabyte on the stack. */
#define STACK_SIZE ((size_t)4 << 20)

/* Shared by the thread and the loop: the last of the two that ends frees it. */
struct membership {
    atomic_uint refs;
    atomic_bool ending;
    _Atomic uint64_t busy; /**< When the thread began its calls, by uv_hrtime(); 0: it waits. */
    int wake;              /**< An eventfd that ends the thread's waiting. */
    uv_mutex_t lock;       /**< Guards what follows. */
    struct cluster_state *latest;
    bool gone; /**< The handles are closed: nobody is to be told. */

    /* The loop's alone: */
    uv_async_t news;
    uv_timer_t watchdog;
    bool hangs;
    unsigned handles;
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

/* Takes state; NULL is legal. */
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
    if (state)
        state->membership = CLUSTER_SERVICE_STOPPED;
    publish(membership, state);
}

/*
 * Wait for events.
 * @return Whether the connection stands. *news: there were some.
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

/* A node that joined or left meanwhile is told before the next question, which may take long. */
static void on_question(struct corosync *corosync, void *arg)
{
    struct membership *membership = arg;
    atomic_store(&membership->busy, uv_hrtime());
    publish(membership, corosync_take_reported(corosync, membership->latest));
}

/*
 * One connection, from its beginning to its end. Members are told at once; the rest takes many
 * questions, and is read when corosync has been silent for a moment.
 */
static void follow(struct membership *membership, struct corosync *corosync)
{
    bool news = true, stands = true, stale = true;
    uint64_t since = 0; /* the first reading does not wait */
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
#ifdef COROSYNC_KNOWN
        corosync.library = corosync_library();
#endif
        if (corosync.library && corosync_connect(&corosync)) {
            follow(membership, &corosync);
        } else {
            if (!told)
                publish_stopped(membership);
            wait_for_events(membership, &corosync, corosync.library ? ABSENT_MS : MISSING_MS,
                            &news);
        }
        told = true;
    }
    unref(membership);
}

/* The loop's side. */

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
    struct membership *membership = calloc(1, sizeof(*membership));
    uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE, .stack_size = STACK_SIZE};
    uv_thread_t thread;
    if (!membership)
        return NULL;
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
    uv_timer_init(loop, &membership->watchdog);
    membership->news.data = membership->watchdog.data = membership;
    uv_timer_start(&membership->watchdog, on_watchdog, HANG_MS, HANG_MS);
    atomic_fetch_add(&membership->refs, 1); /* the thread's */
    if (uv_thread_create_ex(&thread, &options, run, membership))
        atomic_fetch_sub(&membership->refs, 1); /* nothing will be known */
    else
        pthread_detach(thread);
    return membership;
}

struct cluster_state *membership_take(struct membership *membership)
{
    struct cluster_state *state = NULL;
    if (membership->hangs) {
        state = cluster_state_new();
        if (state)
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
    if (--membership->handles)
        return;
    membership->closed(membership->arg);
    unref(membership);
}

void membership_close(struct membership *membership, void (*closed)(void *arg), void *arg)
{
    membership->closed = closed;
    membership->arg = arg;
    membership->handles = 2;
    uv_mutex_lock(&membership->lock);
    membership->gone = true;
    uv_mutex_unlock(&membership->lock);
    atomic_store(&membership->ending, true);
    eventfd_write(membership->wake, 1);
    uv_close((uv_handle_t *)&membership->news, on_closed);
    uv_close((uv_handle_t *)&membership->watchdog, on_closed);
}
