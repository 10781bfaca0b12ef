#include "backends/cluster/model/later.h"

#include <stdlib.h>

#include "base/alloc.h"

struct later {
    uv_timer_t timer; /* Must be first, as the timer is cast to this struct. */
    void (*run)(void *arg);
    void *arg;
};

static void on_closed(uv_handle_t *timer)
{
    free(timer);
}

static void on_due(uv_timer_t *timer)
{
    const struct later *later = (struct later *)timer;
    uv_close((uv_handle_t *)timer, on_closed);
    later->run(later->arg);
}

void call_later(uv_loop_t *loop, uint64_t milliseconds, void (*run)(void *arg), void *arg)
{
    struct later *later = xmalloc(sizeof(*later));
    later->run = run;
    later->arg = arg;
    uv_timer_init(loop, &later->timer);
    uv_timer_start(&later->timer, on_due, milliseconds, 0);
}
