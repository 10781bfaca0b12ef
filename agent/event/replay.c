/*
 * The replay log.
 */
#include "agent/event/replay.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"
#include "base/checked_text.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "base/record.h"
#include "base/state_folder.h"
#include "base/string_match.h"
#include "base/text.h"

#define PREFIX "events."
#define CREATED_FILE "created"
#define AGED_FILE "aged"

/* The log is dropped by this part of it. */
#define SEGMENTS 8

/* A segment, named after the number of its first event. */
struct segment {
    uint64_t first;
    size_t size;
    size_t events;
    int64_t first_time, last_time; /* of its events */
};

struct replay {
    struct replay_limits limits;
    char *folder;
    int folder_fd;    /* -1 while the folder cannot be made */
    int fd;           /* of the last segment, or -1 */
    bool prepared;    /* the files are ready for the next record */
    bool has_created; /* the file with the next time is whole */
    int64_t created;
    _Atomic int64_t aged; /* time of the last event that was dropped, or 0 */
    uint64_t last;
    struct segment segments[2 * SEGMENTS + 2]; /* oldest first */
    size_t segment_count;
    struct text batch; /* what is to be written */
    size_t batch_events;
    uint64_t batch_first;
    int64_t batch_time; /* of its last event */
};

struct replay_reader {
    int folder_fd;
    uint64_t segment; /* that is at work, or 0 */
    char *data;       /* of it */
    size_t size, at;
    char kept; /* what the zero byte after the last record has replaced */
    bool failed;
};

static enum outcome fail_file(struct error *err, const struct replay *replay, const char *what)
{
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot %s the replay log in %s: %s.", what,
                replay->folder, state_folder_strerror(errno));
}

static void segment_name(uint64_t first, char name[40])
{
    snprintf(name, 40, PREFIX "%020" PRIu64, first);
}

/* The whole of a segment with room for one byte more; to be freed. NULL with errno. */
static char *read_segment(int folder_fd, uint64_t first, size_t *size)
{
    char name[40], *data = NULL;
    segment_name(first, name);
    AUTO_CLOSE int fd = openat(folder_fd, name, O_RDONLY | O_CLOEXEC);
    *size = 0;
    return fd >= 0 && file_read(fd, SIZE_MAX - 1, &data, size) ? data : NULL;
}

/* Take the payload "event NUMBER TIME\n<xml>" apart. */
static bool read_payload(const char *payload, struct replay_record *record)
{
    char *end;
    if (strncmp(payload, "event ", 6) != 0)
        return false;
    record->number = strtoull(payload + 6, &end, 10);
    record->time = strtoll(end, &end, 10);
    if (*end != '\n')
        return false;
    record->xml = end + 1;
    return true;
}

/* Opening. */

static int compare_numbers(const void *a, const void *b)
{
    const uint64_t *left = a, *right = b;
    return (*left > *right) - (*left < *right);
}

/* The number of a segment by the name of its file; 0: it is none. */
static uint64_t segment_number(const char *name)
{
    char *end;
    if (!starts_with(name, PREFIX))
        return 0;
    uint64_t number = strtoull(name + strlen(PREFIX), &end, 10);
    return *end ? 0 : number;
}

/* The segments of a folder in their order, to be freed. @return false with errno: not all of them
 * can be read, and none is given. */
static bool list_segments(int folder_fd, uint64_t **numbers, size_t *count)
{
    size_t room = 0;
    int fd = openat(folder_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *dir = fd < 0 ? NULL : fdopendir(fd);
    const struct dirent *file;
    *numbers = NULL;
    *count = 0;
    while (dir && (errno = 0, file = readdir(dir))) {
        uint64_t number = segment_number(file->d_name);
        if (number)
            ARRAY_APPEND(*numbers, *count, room, number);
    }
    int reason = errno;
    if (dir)
        closedir(dir);
    else if (fd >= 0)
        close(fd);
    if (reason) {
        free(*numbers);
        *numbers = NULL;
    } else if (*count) {
        qsort(*numbers, *count, sizeof(**numbers), compare_numbers);
    }
    errno = reason;
    return !reason;
}

/* Count what is whole in a segment, and note the number of its last event. @return false with
 * errno: it cannot be read. */
static bool scan_segment(struct replay *replay, struct segment *segment, size_t *whole)
{
    AUTO_FREE char *data = read_segment(replay->folder_fd, segment->first, &segment->size);
    size_t at = 0, length;
    struct replay_record record;
    if (!data)
        return false;
    while (record_check((unsigned char *)data + at, segment->size - at, &length) &&
           read_payload(data + at + RECORD_HEADER_SIZE, &record)) {
        at += RECORD_HEADER_SIZE + length;
        if (!segment->events++)
            segment->first_time = record.time;
        segment->last_time = record.time;
        if (record.number > replay->last)
            replay->last = record.number;
    }
    *whole = at;
    return true;
}

/* So that a start knows it, too. */
static void note_aged(struct replay *replay, int64_t time)
{
    replay->aged = time;
    if (!checked_number_write(replay->folder_fd, AGED_FILE, (uint64_t)time))
        log_warning(AREA_EVENT, "cannot write %s/" AGED_FILE ": %s", replay->folder,
                    strerror(errno));
}

static void drop_segment(struct replay *replay)
{
    char name[40];
    if (replay->segments[0].events)
        note_aged(replay, replay->segments[0].last_time);
    segment_name(replay->segments[0].first, name);
    if (unlinkat(replay->folder_fd, name, 0) && errno != ENOENT)
        log_warning(AREA_EVENT, "cannot remove %s/%s: %s", replay->folder, name, strerror(errno));
    memmove(replay->segments, replay->segments + 1,
            --replay->segment_count * sizeof(*replay->segments));
}

/* Drop the oldest segments until there is room for one more. */
static void make_room(struct replay *replay)
{
    for (;;) {
        size_t bytes = 0, events = 0;
        for (size_t i = 0; i < replay->segment_count; i++) {
            bytes += replay->segments[i].size;
            events += replay->segments[i].events;
        }
        /* What is not yet there of the last segment counts, too. */
        bool fits = bytes + replay->limits.bytes / SEGMENTS <= replay->limits.bytes &&
                    events + replay->limits.events / SEGMENTS <= replay->limits.events &&
                    replay->segment_count < 2 * SEGMENTS;
        if (fits || !replay->segment_count)
            return;
        drop_segment(replay);
    }
}

/* Take a segment over. Readers stop at its first damaged record. */
static enum outcome load_segment(struct replay *replay, uint64_t first, struct error *err)
{
    struct segment segment = {.first = first};
    size_t whole = 0;
    char name[40];
    segment_name(first, name);
    bool read = scan_segment(replay, &segment, &whole);
    if (!read && errno == ENOMEM)
        return fail_memory(err);
    if (!read)
        log_error(AREA_EVENT, "%s/%s: its events are dropped, as they cannot be read: %s",
                  replay->folder, name, strerror(errno));
    else if (whole < segment.size)
        log_warning(AREA_EVENT, "%s/%s: dropped %zu bytes of an incomplete event", replay->folder,
                    name, segment.size - whole);
    segment.size = whole;
    if (replay->segment_count == 2 * SEGMENTS)
        drop_segment(replay);
    replay->segments[replay->segment_count++] = segment;
    if (first > replay->last) /* the file has no whole record: reuse its number */
        replay->last = first - 1;
    return DONE;
}

/* @return 0 if the time is not known. */
static int64_t read_time(const struct replay *replay, const char *name)
{
    uint64_t time;
    if (!checked_number_read(replay->folder_fd, name, &time))
        log_warning(AREA_EVENT, "%s/%s is damaged: the time of the oldest event takes its place",
                    replay->folder, name);
    return time > INT64_MAX ? 0 : (int64_t)time;
}

/* The times are in files, as the events that could tell them are dropped one day. */
static void read_times(struct replay *replay)
{
    const int64_t oldest = replay->segment_count ? replay->segments[0].first_time : 0;
    const int64_t created = read_time(replay, CREATED_FILE);
    replay->has_created = created;
    if (created || oldest > 0)
        replay->created = created ? created : oldest;
    const int64_t aged = read_time(replay, AGED_FILE);
    replay->aged = !aged && replay->segment_count && replay->segments[0].first > 1 ? oldest : aged;
}

static int open_folder(const struct replay *replay)
{
    return open(replay->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Make what is missing, and cut an incomplete record off. @return false with errno. */
static bool prepare(struct replay *replay)
{
    char name[40];
    if (replay->prepared)
        return true;
    if (replay->folder_fd < 0 && file_make_folder(replay->folder))
        replay->folder_fd = open_folder(replay);
    if (replay->folder_fd >= 0 && !replay->has_created)
        replay->has_created =
            checked_number_write(replay->folder_fd, CREATED_FILE, (uint64_t)replay->created);
    if (!replay->has_created)
        return false;
    if (replay->segment_count) {
        const struct segment *last = &replay->segments[replay->segment_count - 1];
        segment_name(last->first, name);
        if (replay->fd < 0)
            replay->fd =
                openat(replay->folder_fd, name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
        if (replay->fd < 0 || ftruncate(replay->fd, (off_t)last->size))
            return false;
    }
    replay->prepared = true;
    return true;
}

static enum outcome load(struct replay *replay, struct error *err)
{
    enum outcome outcome = DONE;
    uint64_t *numbers;
    size_t count;
    replay->created = clock_now();
    replay->folder_fd = open_folder(replay);
    if (replay->folder_fd < 0)
        return errno == ENOENT ? DONE : fail_file(err, replay, "open");
    if (!list_segments(replay->folder_fd, &numbers, &count))
        return fail_file(err, replay, "read");
    for (size_t i = 0; i < count && outcome == DONE; i++)
        outcome = load_segment(replay, numbers[i], err);
    free(numbers);
    read_times(replay);
    return outcome;
}

enum outcome replay_open(const char *folder, const struct replay_limits *limits,
                         struct replay **result, struct error *err)
{
    struct replay *replay = xcalloc(1, sizeof(*replay));
    replay->limits = *limits;
    replay->batch.may_fail = true;
    replay->fd = replay->folder_fd = -1;
    replay->folder = xstrdup(folder);
    enum outcome outcome = load(replay, err);
    if (outcome == DONE && state_folder_answers())
        prepare(replay); /* the first write tries again, and tells a failure */
    if (outcome == DONE)
        *result = replay;
    else
        replay_close(replay);
    return outcome;
}

void replay_close(struct replay *replay)
{
    if (!replay)
        return;
    if (replay->fd >= 0)
        close(replay->fd);
    if (replay->folder_fd >= 0)
        close(replay->folder_fd);
    text_free(&replay->batch);
    free(replay->folder);
    free(replay);
}

uint64_t replay_last(const struct replay *replay)
{
    return replay->last;
}

int64_t replay_created(const struct replay *replay)
{
    return replay->created;
}

int64_t replay_aged(const struct replay *replay)
{
    return replay->aged;
}

/* Writing. */

bool replay_append(struct replay *replay, const struct replay_record *record)
{
    static const char header[RECORD_HEADER_SIZE];
    struct text *batch = &replay->batch;
    const size_t start = batch->length, payload = start + sizeof(header);
    text_add(batch, header, sizeof(header));
    text_printf(batch, "event %" PRIu64 " %" PRId64 "\n", record->number, record->time);
    text_add_string(batch, record->xml);
    if (batch->failed) {
        batch->failed = false;
        batch->length = start;
        return false;
    }
    record_header((unsigned char *)batch->data + start, batch->data + payload,
                  batch->length - payload);
    if (!replay->batch_events++)
        replay->batch_first = record->number;
    replay->last = record->number;
    replay->batch_time = record->time;
    return true;
}

/* @return false with errno. */
static bool start_segment(struct replay *replay)
{
    char name[40];
    make_room(replay);
    if (replay->fd >= 0) {
        fdatasync(replay->fd);
        close(replay->fd);
    }
    segment_name(replay->batch_first, name);
    replay->fd =
        openat(replay->folder_fd, name, O_WRONLY | O_APPEND | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (replay->fd < 0)
        return false;
    fsync(replay->folder_fd);
    replay->segments[replay->segment_count++] = (struct segment){.first = replay->batch_first};
    return true;
}

static bool is_full(const struct replay *replay, const struct segment *segment)
{
    return segment->size >= replay->limits.bytes / SEGMENTS ||
           segment->events >= replay->limits.events / SEGMENTS;
}

/* @return false with errno. */
static bool write_batch(struct replay *replay)
{
    if (!prepare(replay) ||
        ((replay->fd < 0 || is_full(replay, &replay->segments[replay->segment_count - 1])) &&
         !start_segment(replay)))
        return false;
    if (!file_write(replay->fd, replay->batch.data, replay->batch.length)) {
        const int reason = errno;
        replay->prepared = false;
        prepare(replay); /* half a record must not be followed by a whole one */
        errno = reason;
        return false;
    }
    struct segment *last = &replay->segments[replay->segment_count - 1];
    last->size += replay->batch.length;
    last->events += replay->batch_events;
    last->last_time = replay->batch_time;
    return true;
}

enum outcome replay_write(struct replay *replay, struct error *err)
{
    struct state_write write;
    const bool written = !replay->batch_events || (state_write_begin(&write, "events") &&
                                                   state_write_end(&write, write_batch(replay)));
    replay->batch.length = replay->batch_events = 0;
    return written ? DONE : fail_file(err, replay, "extend");
}

enum outcome replay_sync(struct replay *replay, struct error *err)
{
    struct state_write write;
    if (replay->fd < 0 ||
        (state_write_begin(&write, "events") && state_write_end(&write, !fdatasync(replay->fd))))
        return DONE;
    return fail_file(err, replay, "store");
}

/* Reading. */

struct replay_reader *replay_reader_new(const struct replay *replay)
{
    const struct replay_reader reader = {.folder_fd = open_folder(replay)};
    return reader.folder_fd >= 0 ? xmemdup(&reader, sizeof(reader)) : NULL;
}

/* Go to the next segment that is there. */
static bool next_segment(struct replay_reader *reader)
{
    uint64_t *numbers;
    size_t count;
    free(reader->data);
    reader->data = NULL;
    reader->at = reader->size = 0;
    reader->failed = reader->failed || !list_segments(reader->folder_fd, &numbers, &count);
    if (reader->failed)
        return false;
    for (size_t i = 0; i < count && !reader->data && !reader->failed; i++) {
        if (numbers[i] <= reader->segment)
            continue;
        reader->segment = numbers[i];
        reader->data = read_segment(reader->folder_fd, numbers[i], &reader->size);
        reader->failed = !reader->data && errno != ENOENT; /* it was dropped meanwhile */
    }
    if (reader->failed)
        log_error(AREA_EVENT, "cannot read past events: %s", strerror(errno));
    free(numbers);
    return reader->data;
}

bool replay_next(struct replay_reader *reader, struct replay_record *record)
{
    size_t length = 0;
    if (reader->data)
        reader->data[reader->at] = reader->kept;
    while (!reader->data || !record_check((unsigned char *)reader->data + reader->at,
                                          reader->size - reader->at, &length)) {
        if (!next_segment(reader))
            return false;
    }
    char *payload = reader->data + reader->at + RECORD_HEADER_SIZE;
    reader->at += RECORD_HEADER_SIZE + length;
    reader->kept = payload[length];
    payload[length] = '\0';
    return read_payload(payload, record);
}

void replay_reader_keep_last(struct replay_reader *reader, size_t count, replay_counts *counts,
                             const void *arg)
{
    AUTO_FREE uint64_t *numbers = NULL;
    AUTO_FREE size_t *starts = NULL; /* of the counted records in the segment */
    size_t left, room = 0, length;
    if (!list_segments(reader->folder_fd, &numbers, &left))
        return;
    while (left && count) {
        size_t found = 0;
        reader->segment = numbers[--left] - 1;
        if (!next_segment(reader))
            return;
        const unsigned char *data = (unsigned char *)reader->data;
        for (size_t at = 0; record_check(data + at, reader->size - at, &length);
             at += RECORD_HEADER_SIZE + length)
            if (counts(arg, reader->data + at + RECORD_HEADER_SIZE, length))
                ARRAY_APPEND(starts, found, room, at);
        reader->at = found > count ? starts[found - count] : 0;
        reader->kept = reader->data[reader->at];
        count -= MIN(found, count);
    }
}

bool replay_failed(const struct replay_reader *reader)
{
    return reader->failed;
}

void replay_reader_free(struct replay_reader *reader)
{
    if (!reader)
        return;
    close(reader->folder_fd);
    free(reader->data);
    free(reader);
}
