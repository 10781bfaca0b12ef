#include "base/timer.h"

#include <stdlib.h>

#include "base/alloc.h"

uv_timer_t *timer_new(uv_loop_t *loop, void *data)
{
    uv_timer_t *timer = xmalloc(sizeof(*timer));
    uv_timer_init(loop, timer);
    timer->data = data;
    return timer;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer);
}

void timer_free(uv_timer_t *timer)
{
    if (timer)
        uv_close((uv_handle_t *)timer, on_closed);
}
