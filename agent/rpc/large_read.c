#include "agent/rpc/large_read.h"

#include <pthread.h>
#include <time.h>

#define LONG_LIST 1000
#define TURNS 2
#define PATIENCE_SECONDS 60

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t ended = PTHREAD_COND_INITIALIZER;
static unsigned turns_taken; /* guarded by the lock */

bool is_large_read(const struct filter *filter, const struct snapshot *running)
{
    for (size_t i = 0; i < filter->schema->unit_count; i++) {
        const struct unit *unit = &filter->schema->units[i];
        size_t count = 0;
        if (unit->list && filter->units[i].all &&
            entry_choice_is_whole(&filter->units[i], unit->list))
            snapshot_range(running, unit, &count);
        if (count >= LONG_LIST)
            return true;
    }
    return false;
}

enum outcome large_read_begin(struct error *err)
{
    struct timespec deadline;
    int late = 0;
    clock_gettime(CLOCK_MONOTONIC, &deadline);
    deadline.tv_sec += PATIENCE_SECONDS;
    pthread_mutex_lock(&lock);
    while (turns_taken == TURNS && !late)
        late = pthread_cond_clockwait(&ended, &lock, CLOCK_MONOTONIC, &deadline);
    const bool admitted = turns_taken < TURNS;
    turns_taken += admitted;
    pthread_mutex_unlock(&lock);
    return admitted ? DONE
                    : refuse(err, TAG_RESOURCE_DENIED, NULL,
                             "This read has waited %d s for other large reads of the state. Try "
                             "again later, or ask for fewer nodes.",
                             PATIENCE_SECONDS);
}

void large_read_end(void)
{
    pthread_mutex_lock(&lock);
    turns_taken--;
    pthread_cond_signal(&ended);
    pthread_mutex_unlock(&lock);
}
