/*
 * Times as the agent keeps them: nanoseconds since 1970 UTC. Any thread.
 *
 * Somebody may set the clock at any moment, so the difference of two times is no span. A wait is
 * measured by milliseconds_now() or the event loop. Where a time is also shown or stored,
 * clock_since() gives its age.
 */
#ifndef NORIA_CLOCK_H
#define NORIA_CLOCK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Room for a time as text, with its ending zero. */
#define CLOCK_TEXT_SIZE 40

/** What time it is. */
int64_t clock_now(void);

/** The time after a span of nanoseconds from now; before now if the span is negative. */
int64_t clock_in(int64_t span);

/**
 * A result of clock_now() as the clock would have shown it with its present setting. Other times,
 * such as those from before the start of the process, stay as they are.
 */
int64_t clock_restated(int64_t time);

/** Nanoseconds since clock_restated() of a time; negative if that is still to come. */
int64_t clock_since(int64_t time);

/** A time as YANG's date-and-time in UTC (RFC 6991), "2026-11-23T13:15:00.250Z". @return text. */
const char *clock_text(int64_t nanoseconds, char text[CLOCK_TEXT_SIZE]);

/**
 * A time from YANG's date-and-time. One that is too early or too late for 64 bits, as clients write
 * that mean "never", is the earliest or the latest that there is.
 * @return false if the text is none.
 */
bool clock_of_text(const char *text, int64_t *nanoseconds);

#endif
