/*
 * Times.
 */
#include "base/clock.h"

#include <libyang/libyang.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SECOND INT64_C(1000000000)

/* A smaller change of the clock is no step. */
#define STEP (SECOND / 2)

/*
 * An era lasts from one step of the clock to the next. After a step back, two eras have the same
 * times. So the lowest bits of each time, which nobody sees, have the number of its era. Round
 * times from outside have the number 0, which no era has.
 */
#define ERA_MASK INT64_C(63)

static struct {
    pthread_mutex_t lock; /* guards all that follows */
    int64_t present;      /* the number of the present era */
    struct era {
        int64_t boot;        /* when the node started, by the clock of this era */
        int64_t first, last; /* its times; last is set at its end */
    } all[ERA_MASK + 1];
} eras = {.lock = PTHREAD_MUTEX_INITIALIZER};

static int64_t read_clock(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (int64_t)now.tv_sec * SECOND + now.tv_nsec;
}

static int64_t in_era(int64_t time, int64_t era)
{
    return (time & ~ERA_MASK) | era;
}

/* Read the time, and begin an era if the clock was set. Needs the lock. */
static int64_t read_time(void)
{
    for (;;) {
        struct era *era = &eras.all[eras.present];
        const int64_t uptime = read_clock(CLOCK_BOOTTIME), now = read_clock(CLOCK_REALTIME);
        if (eras.present && llabs(now - uptime - era->boot) < STEP)
            return in_era(now, eras.present);
        if (read_clock(CLOCK_BOOTTIME) - uptime > STEP / 50)
            continue; /* the thread was held up between the two clocks */
        era->last = eras.present ? era->boot + uptime + STEP : 0;
        eras.present = eras.present % ERA_MASK + 1;
        eras.all[eras.present] = (struct era){.boot = now - uptime, .first = now - STEP};
        return in_era(now, eras.present);
    }
}

int64_t clock_now(void)
{
    pthread_mutex_lock(&eras.lock);
    const int64_t now = read_time();
    pthread_mutex_unlock(&eras.lock);
    return now;
}

int64_t clock_in(int64_t span)
{
    const int64_t now = clock_now();
    return in_era(now + span, now & ERA_MASK);
}

static int64_t restate(int64_t time, int64_t *now)
{
    pthread_mutex_lock(&eras.lock);
    *now = read_time();
    const struct era *era = &eras.all[time & ERA_MASK];
    if (time >= era->first && time < era->last)
        time = in_era(time - era->boot + eras.all[eras.present].boot, eras.present);
    pthread_mutex_unlock(&eras.lock);
    return time;
}

int64_t clock_restated(int64_t time)
{
    int64_t now;
    return restate(time, &now);
}

int64_t clock_since(int64_t time)
{
    int64_t now;
    time = restate(time > 0 ? time : 0, &now);
    return now - time;
}

const char *clock_text(int64_t nanoseconds, char text[CLOCK_TEXT_SIZE])
{
    const int64_t fraction = (nanoseconds % SECOND + SECOND) % SECOND; /* also before 1970 */
    time_t seconds = (time_t)(nanoseconds / SECOND - (nanoseconds % SECOND < 0));
    struct tm tm;
    gmtime_r(&seconds, &tm);
    size_t length = strftime(text, CLOCK_TEXT_SIZE, "%Y-%m-%dT%H:%M:%S", &tm);
    snprintf(text + length, CLOCK_TEXT_SIZE - length, ".%03dZ", (int)(fraction / 1000000));
    return text;
}

bool clock_of_text(const char *text, int64_t *nanoseconds)
{
    struct timespec time;
    /* libyang reads on without looking. */
    if (strlen(text) < sizeof("1970-01-01T00:00:00Z") - 1 || ly_time_str2ts(text, &time))
        return false;
    if (time.tv_sec >= INT64_MAX / SECOND)
        *nanoseconds = INT64_MAX;
    else if (time.tv_sec <= INT64_MIN / SECOND)
        *nanoseconds = INT64_MIN;
    else
        *nanoseconds = time.tv_sec * SECOND + time.tv_nsec;
    return true;
}
