/*
 * The replay log stores past events for clients that ask for them later.
 *
 * The log is a folder of segment files "events.NUMBER". Each is a sequence of records with one
 * event each, in the journal's record format (base/record.h). The log is bounded: when it has grown
 * too long, the oldest segment is removed. Events are not transactional. A power failure loses what
 * was not yet on stable storage. Damage loses the rest of its segment, but does not prevent the
 * agent's start.
 *
 * One thread writes (append, write, sync). Readers on any thread may at the same time read what was
 * written before they began.
 */
#ifndef NORIA_EVENT_REPLAY_H
#define NORIA_EVENT_REPLAY_H

#include <stddef.h>
#include <stdint.h>

#include "base/outcome.h"

/** The size limits of a replay log. */
struct replay_limits {
    size_t bytes;  /**< The total size of all segments. */
    size_t events; /**< The total number of events in all segments. */
};

/** An event as it is stored. */
struct replay_record {
    uint64_t number; /**< Rises from one event to the next. */
    int64_t time;    /**< Nanoseconds since 1970 UTC. */
    const char *xml; /**< The notification's XML element, NUL-terminated. */
};

struct replay;
struct replay_reader;

/**
 * Open a replay log, creating it if necessary. An incomplete record at its end is dropped.
 * @param[out] replay Close it with replay_close().
 */
enum outcome replay_open(const char *folder, const struct replay_limits *limits,
                         struct replay **replay, struct error *err);

/** Close a replay log without syncing it. The argument may be NULL. */
void replay_close(struct replay *replay);

/** The number of the last event that is stored; 0 if there is none. */
uint64_t replay_last(const struct replay *replay);

/** When the log was made, in nanoseconds since 1970 UTC. Any thread. */
int64_t replay_created(const struct replay *replay);

/**
 * Return the time of the last event that has aged out of the log, in nanoseconds since 1970 UTC, or
 * 0 if none has. Any thread.
 */
int64_t replay_aged(const struct replay *replay);

/** Buffer an event for the next replay_write(). @return false if out of memory. */
bool replay_append(struct replay *replay, const struct replay_record *record);

/**
 * Write the buffered events to the file. Readers then see them, and they survive a crash of the
 * process.
 * @return FAILED with the reason; the buffered events are then dropped.
 */
enum outcome replay_write(struct replay *replay, struct error *err);

/** Sync the written events to stable storage. */
enum outcome replay_sync(struct replay *replay, struct error *err);

/**
 * Start reading at the oldest event.
 * @return A reader, to be freed with replay_reader_free(), or NULL if the folder cannot be opened.
 */
struct replay_reader *replay_reader_new(const struct replay *replay);

/** Whether a stored event counts. The text ends with the event's XML, and lacks a final NUL. */
typedef bool replay_counts(const void *arg, const char *text, size_t length);

/**
 * Make a new reader start `count` events before the end, or at the oldest if there are fewer. Only
 * the events that `counts` accepts are counted.
 */
void replay_reader_keep_last(struct replay_reader *reader, size_t count, replay_counts *counts,
                             const void *arg);

/**
 * Read the next event.
 * @return false at the end, or if more cannot be read; else *record is valid until the next call.
 */
bool replay_next(struct replay_reader *reader, struct replay_record *record);

/** Whether reading has stopped before the end of the log, so that events are missing. */
bool replay_failed(const struct replay_reader *reader);

/** Free a reader. The argument may be NULL. */
void replay_reader_free(struct replay_reader *reader);

#endif
