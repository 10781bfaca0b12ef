/*
 * The CPU-time clock, by which periodic work measures its own cost. The machine's load does not
 * affect it.
 */
#ifndef NORIA_PROCESSOR_TIME_H
#define NORIA_PROCESSOR_TIME_H

#include <stdint.h>
#include <time.h>

/** The milliseconds of processor time that the calling thread has used. */
static inline int64_t processor_ms(void)
{
    struct timespec used;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (int64_t)used.tv_sec * 1000 + used.tv_nsec / 1000000;
}

#endif
