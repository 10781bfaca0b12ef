#include "agent/orders/starts.h"

#include <jansson.h>
#include <pthread.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/state_file.h"

struct start {
    json_int_t since, until; /* As in the order. */
    json_int_t begin;        /* By this node's clock. */
};

static struct {
    struct state_file *file;
    pthread_mutex_t lock; /* Guards all that follows. */
    struct start *all;
    size_t count, room;
    bool unsaved;
} starts = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* A start no longer matters once the order is over by its date, too. Needs the lock. */
static void prune(int64_t now)
{
    for (size_t i = starts.count; i--;) {
        struct start *start = &starts.all[i];
        if (start->until < now && clock_since(start->begin) > start->until - start->since) {
            *start = starts.all[--starts.count];
            starts.unsaved = true;
        }
    }
}

int64_t order_start(int64_t since, int64_t until)
{
    pthread_mutex_lock(&starts.lock);
    size_t i = 0;
    while (i < starts.count && starts.all[i].since != since)
        i++;
    int64_t begin = clock_restated(i < starts.count ? starts.all[i].begin : since);
    const int64_t now = clock_now();
    if (begin > now) {
        if (i == starts.count)
            ARRAY_APPEND(starts.all, starts.count, starts.room, {.since = since, .until = until});
        starts.all[i].begin = begin = now;
        starts.unsaved = true;
    }
    pthread_mutex_unlock(&starts.lock);
    return begin;
}

static bool write_starts(FILE *stream, const void *arg)
{
    json_auto_t *rows = json_array();
    pthread_mutex_lock(&starts.lock);
    for (size_t i = 0; i < starts.count; i++)
        json_array_append_new(rows, json_pack("[III]", starts.all[i].since, starts.all[i].until,
                                              (json_int_t)clock_restated(starts.all[i].begin)));
    pthread_mutex_unlock(&starts.lock);
    return !json_dumpf(rows, stream, JSON_COMPACT);
}

static enum outcome read_starts(void *arg, char *data, size_t size, struct error *err)
{
    json_auto_t *rows = json_loadb(data, size, 0, NULL);
    struct start start;
    size_t i = 0;
    pthread_mutex_lock(&starts.lock);
    for (; !json_unpack(json_array_get(rows, i), "[III]", &start.since, &start.until, &start.begin);
         i++)
        ARRAY_APPEND(starts.all, starts.count, starts.room, start);
    pthread_mutex_unlock(&starts.lock);
    if (json_is_array(rows) && i == json_array_size(rows))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "It holds times that are not understood.");
}

static const struct state_file_type file_type = {
    .name = "order-starts",
    .what = "start times of orders",
    .advice = "Orders with a date in the future begin their durations again.",
    .area = AREA_STEERING,
    .limit = 16 << 20,
    .write = write_starts,
    .read = read_starts,
};

void order_starts_open(uv_loop_t *loop, const char *folder)
{
    starts.file = state_file_open(&file_type, loop, folder, NULL);
}

/* @param restate Also store unchanged starts, because the clock may have been set. */
static void save(bool restate)
{
    pthread_mutex_lock(&starts.lock);
    prune(clock_now());
    const bool changed = starts.unsaved || (restate && starts.count);
    starts.unsaved = false;
    pthread_mutex_unlock(&starts.lock);
    if (changed && starts.file)
        state_file_changed(starts.file);
}

void order_starts_save(void)
{
    save(false);
}

void order_starts_close(void)
{
    save(true);
    state_file_close(starts.file);
    starts.file = NULL;
}
