#include "backends/health/io/timers.h"

#include <stdlib.h>

#include "base/array.h"

/* Wake-ups are multiples of this, as the loop's timers are. */
#define QUANTUM HEALTH_MS

/* How long timers are run in one go. */
#define SLICE (4 * HEALTH_MS)

/* A timer, and when it is due: to compare two, neither is looked at, which costs a cache miss. */
struct place {
    uint64_t due;
    struct health_timer *timer;
};

struct health_timers {
    struct place *heap; /* from 1 on */
    size_t count, room;
    uint64_t wake; /* when the loop's timer is due */
    bool running;  /* in tick(), which arms at its end */
    void (*before)(void *arg);
    void *arg;
    uv_timer_t handle;
};

static void put(struct health_timers *timers, size_t slot, struct place place)
{
    timers->heap[slot] = place;
    place.timer->slot = slot;
}

static void sift_up(struct health_timers *timers, size_t slot, struct place place)
{
    for (; slot > 1 && timers->heap[slot / 2].due > place.due; slot /= 2)
        put(timers, slot, timers->heap[slot / 2]);
    put(timers, slot, place);
}

static void sift_down(struct health_timers *timers, size_t slot, struct place place)
{
    for (size_t child; (child = slot * 2) <= timers->count; slot = child) {
        if (child < timers->count && timers->heap[child + 1].due < timers->heap[child].due)
            child++;
        if (timers->heap[child].due >= place.due)
            break;
        put(timers, slot, timers->heap[child]);
    }
    put(timers, slot, place);
}

/* Put a timer where another one was, or the same with another time. */
static void replace(struct health_timers *timers, size_t slot, struct place place)
{
    if (slot > 1 && timers->heap[slot / 2].due > place.due)
        sift_up(timers, slot, place);
    else
        sift_down(timers, slot, place);
}

static void tick(uv_timer_t *handle);

static void arm(struct health_timers *timers)
{
    if (timers->running)
        return;
    if (!timers->count) {
        uv_timer_stop(&timers->handle);
        return;
    }
    uint64_t now = uv_hrtime();
    uint64_t due = (timers->heap[1].due + QUANTUM - 1) / QUANTUM * QUANTUM;
    if (due == timers->wake && uv_is_active((uv_handle_t *)&timers->handle))
        return;
    timers->wake = due;
    uv_update_time(timers->handle.loop);
    /* Not 0: libuv would run it again at once, and look at nothing else, as long as it is due. */
    uv_timer_start(&timers->handle, tick, due > now ? (due - now + HEALTH_MS - 1) / HEALTH_MS : 1,
                   0);
}

static void take(struct health_timers *timers, struct health_timer *timer)
{
    size_t slot = timer->slot;
    struct place last = timers->heap[timers->count--];
    timer->slot = 0;
    if (last.timer != timer)
        replace(timers, slot, last);
}

static void tick(uv_timer_t *handle)
{
    struct health_timers *timers = handle->data;
    timers->running = true;
    timers->before(timers->arg);
    uint64_t now = uv_hrtime(), end = now + SLICE;
    while (timers->count && timers->heap[1].due <= now + timers->heap[1].timer->early &&
           now < end) {
        struct health_timer *timer = timers->heap[1].timer;
        take(timers, timer);
        timer->run(timer);
        now = uv_hrtime();
    }
    timers->running = false;
    timers->wake = 0;
    arm(timers);
}

struct health_timers *health_timers_new(uv_loop_t *loop, void (*before)(void *arg), void *arg)
{
    struct health_timers *timers = xcalloc(1, sizeof(*timers));
    timers->before = before;
    timers->arg = arg;
    uv_timer_init(loop, &timers->handle);
    timers->handle.data = timers;
    return timers;
}

static void free_timers(uv_handle_t *handle)
{
    struct health_timers *timers = handle->data;
    free(timers->heap);
    free(timers);
}

void health_timers_free(struct health_timers *timers)
{
    uv_close((uv_handle_t *)&timers->handle, free_timers);
}

void health_timer_set(struct health_timers *timers, struct health_timer *timer, uint64_t due)
{
    const struct health_timer *first = timers->count ? timers->heap[1].timer : NULL;
    const struct place place = {due, timer};
    if (timer->slot) {
        replace(timers, timer->slot, place);
    } else {
        array_grow(&timers->heap, ++timers->count, &timers->room, sizeof(place));
        sift_up(timers, timers->count, place);
    }
    if (timers->heap[1].timer != first || first == timer)
        arm(timers);
}

void health_timer_unset(struct health_timers *timers, struct health_timer *timer)
{
    if (!timer->slot)
        return;
    bool first = timer->slot == 1;
    take(timers, timer);
    if (first)
        arm(timers);
}
