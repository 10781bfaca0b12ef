#include "agent/metrics/noria-history/store.h"

#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/metrics/noria-history/file.h"
#include "agent/metrics/noria-history/space.h"
#include "base/alloc.h"
#include "base/hash_table.h"
#include "base/milliseconds.h"

#define PATH_SIZE 4096
#define GROUPS_MAX 64
#define RETRY_SECONDS 60 /* the delay before retrying a file that could not be written */
#define LEAP_SECONDS 60  /* a wall-clock change of more than this counts as a jump */
#define TROUBLE_SIZE 512
#define TURN_MS 20 /* the time slice for writing files between requests */

/* A kind of resource. */
struct kind {
    struct hash_link link;
    char *name;
    size_t count;
    char metrics[METRICS_MAX][METRIC_NAME_SIZE];
};

/*
 * The metrics that one "put" request carries, as declared by store_define(). `columns` maps each to
 * its data source in the RRD file.
 */
struct group {
    struct kind *kind; /* NULL if the group is not defined. */
    size_t count, columns[METRICS_MAX];
};

/* The file and the buffered samples of one resource. */
struct series {
    struct hash_link link;
    char *path; /* The path of the RRD file. Owned. */
    struct kind *kind;
    bool checked;   /* The file has the right layout. */
    time_t last;    /* When the file was last written to. */
    time_t sampled; /* The time of the last sample. */
    time_t retry;   /* Do not try to write before this time. */
    unsigned round; /* The number of the last flush that has handled this file. */
    enum { NO_TROUBLE, NO_ROOM, NOT_WRITTEN } trouble; /* The result of the last write. */
    size_t width;                                      /* The number of metrics in each sample. */
    size_t count, room; /* The number of buffered samples, and the capacity. */
    time_t *times;      /* Owned, as is 'values'. */
    double *values;
};

struct store {
    struct store_options options;
    int lock; /* The descriptor that locks the folder. */
    struct hash_table kinds, series;
    struct group groups[GROUPS_MAX];
    struct space space;
    time_t now;    /* The time of the current samples. */
    time_t opened; /* When the store was opened, from steady(). */
    time_t offset; /* The wall-clock time that is currently trusted, minus steady(). */
    /* When a jump of the clock was first seen, from steady(); 0 if none is pending. */
    time_t jumped;
    unsigned round;           /* The number of the current flush of all files. */
    bool flushed;             /* That flush has not failed for any file. */
    time_t written;           /* When the last flush began, on the clock of `now`. */
    char wrong[TROUBLE_SIZE]; /* The last error of any file. */
    char trouble[TROUBLE_SIZE];
};

/* Return the seconds since boot. This clock does not jump. */
static time_t steady(void)
{
    struct timespec now;
    clock_gettime(CLOCK_BOOTTIME, &now);
    return now.tv_sec;
}

/* Opening the store. */

struct store *store_open(const struct store_options *options)
{
    char path[PATH_SIZE];
    struct store *store = xcalloc(1, sizeof(*store));
    store->options = *options;
    store->opened = steady();
    snprintf(path, sizeof(path), "%s/lock", options->folder);
    if ((mkdir(options->folder, 0700) && errno != EEXIST) ||
        (store->lock = open(path, O_CREAT | O_RDWR | O_CLOEXEC, 0600)) < 0 ||
        flock(store->lock, LOCK_EX)) {
        fprintf(stderr, "noria-history: cannot use %s: %s\n", options->folder, strerror(errno));
        free(store);
        return NULL;
    }
    store->space = (struct space){
        .folder = options->folder, .limit = options->size_max, .used = &store->series};
    space_count(&store->space);
    return store;
}

/* Writing. */

static uint64_t size_of(const char *path)
{
    struct stat status;
    return stat(path, &status) ? 0 : (uint64_t)status.st_size;
}

/* Create the folder of a file. Return false, with errno set, if it is still missing. */
static bool make_folder(const char *file)
{
    char folder[PATH_SIZE];
    snprintf(folder, sizeof(folder), "%.*s", (int)(strrchr(file, '/') - file), file);
    return !mkdir(folder, 0700) || errno == EEXIST;
}

/*
 * Create or rebuild a resource's file if it does not have the right layout. Return NULL on success,
 * "" if there is no room, or else an error message.
 */
static const char *prepare_file(struct store *store, struct series *series)
{
    struct kind *kind = series->kind;
    char aside[PATH_SIZE];
    const char *wrong = NULL;
    time_t first = series->times[0] - 1;
    enum file_state state =
        file_look(series->path, &store->options, kind->metrics, kind->count, &series->last);
    uint64_t before = size_of(series->path);
    bool later = (state == FILE_FITS || state == FILE_DIFFERS) && series->last > store->now;
    if (state == FILE_FITS && !later)
        return NULL;
    if (state == FILE_MISSING && !space_has_room(&store->space, steady()))
        return "";
    if (state == FILE_MISSING && !make_folder(series->path))
        return strerror(errno);
    /*
     * If the file has values that are newer than the current time, wait before giving the file up.
     * The clock might merely be wrong after a boot, and would then soon be corrected.
     */
    if (later && steady() - store->opened < 2 * (time_t)store->options.patience)
        return "The clock is before the last values that have been kept";
    if (state == FILE_DAMAGED || later) {
        snprintf(aside, sizeof(aside), "%s.%s", series->path, later ? "later" : "damaged");
        if (rename(series->path, aside))
            return strerror(errno);
        wrong = file_make(series->path, &store->options, kind->metrics, kind->count, first,
                          later ? aside : NULL);
        before = 0;
    } else {
        bool old = state == FILE_DIFFERS;
        wrong = file_make(series->path, &store->options, kind->metrics, kind->count,
                          old ? series->last : first, old ? series->path : NULL);
    }
    if (wrong)
        return wrong;
    store->space.size += size_of(series->path) - before;
    store->space.files += !before;
    series->last = state == FILE_DIFFERS && !later ? series->last : first;
    return NULL;
}

/*
 * Format the buffered samples for RRDtool, as "TIME:VALUE:VALUE", and return how many were
 * formatted.
 */
static int print_samples(const struct series *series, char **texts)
{
    int made = 0;
    for (size_t i = 0; i < series->count; i++) {
        if (series->times[i] <= series->last)
            continue;
        char *text = xmalloc(24 + series->width * 28);
        int length = sprintf(text, "%lld", (long long)series->times[i]);
        for (size_t k = 0; k < series->width; k++) {
            double value = series->values[i * series->width + k];
            length += isnan(value) ? sprintf(text + length, ":U")
                                   : sprintf(text + length, ":%.12g", value);
        }
        texts[made++] = text;
    }
    return made;
}

static const char *update_file(const struct store *store, const struct series *series)
{
    char *arguments[HELD_MAX + 4] = {"update", "--daemon",
                                     (char *)(uintptr_t)store->options.rrdcached, series->path};
    int count = print_samples(series, arguments + 4), failed = 0;
    rrd_clear_error();
    if (count && store->options.rrdcached)
        failed = rrd_update(count + 4, (void *)arguments);
    else if (count)
        failed = rrd_update_r(series->path, NULL, count, (const char **)arguments + 4);
    while (count)
        free(arguments[4 + --count]);
    return failed ? rrd_get_error() : NULL;
}

/* Write a resource's buffered samples to its file. On failure they stay in the buffer. */
static bool write_series(struct store *store, struct series *series)
{
    if (!series->count || series->retry > steady())
        return !series->count;
    alarm(HANG_SECONDS); /* restart the timeout for each file, since there may be very many */
    const char *wrong = series->checked ? NULL : prepare_file(store, series);
    series->checked = !wrong;
    if (!wrong)
        wrong = update_file(store, series);
    series->trouble = !wrong ? NO_TROUBLE : *wrong ? NOT_WRITTEN : NO_ROOM;
    if (wrong) {
        if (*wrong)
            snprintf(store->wrong, sizeof(store->wrong), "%s", wrong);
        series->checked = false;
        series->retry = steady() + RETRY_SECONDS;
        return false;
    }
    series->last = series->times[series->count - 1];
    series->count = 0;
    return true;
}

/* Incoming definitions and samples. */

static struct kind *find_kind(struct store *store, const char *name)
{
    struct kind *kind = hash_table_find_text(&store->kinds, name);
    if (kind)
        return kind;
    kind = xcalloc(1, sizeof(*kind));
    kind->name = xstrdup(name);
    hash_table_add_text(&store->kinds, &kind->link, kind->name);
    return kind;
}

/* Give each buffered sample one more value, which is unknown. */
static void widen(struct series *series)
{
    const size_t before = series->width, width = before + 1;
    double *values = xreallocarray(series->values, series->room * width, sizeof(*values));
    for (size_t i = series->count; i-- > 0;) {
        memmove(values + i * width, values + i * before, before * sizeof(*values));
        values[i * width + before] = (double)NAN;
    }
    series->values = values;
    series->width = width;
}

/* Add a metric to a kind of resource. The files get their new layout before the next write. */
static void add_metric(struct store *store, struct kind *kind, const char *metric)
{
    strcpy(kind->metrics[kind->count++], metric);
    for (struct series *series = NULL; (series = hash_table_next(&store->series, series));) {
        if (series->kind != kind)
            continue;
        series->checked = false;
        if (series->room)
            widen(series);
    }
}

bool store_define(struct store *store, unsigned number, const char *name, char *names)
{
    struct kind *kind = number < GROUPS_MAX ? find_kind(store, name) : NULL;
    if (!kind)
        return false;
    struct group *group = &store->groups[number];
    *group = (struct group){.kind = kind};
    for (char *rest, *metric = strtok_r(names, " ", &rest); metric;
         metric = strtok_r(NULL, " ", &rest)) {
        size_t column = 0;
        while (column < kind->count && strcmp(kind->metrics[column], metric) != 0)
            column++;
        if (column == METRICS_MAX || strlen(metric) >= METRIC_NAME_SIZE)
            return false;
        if (column == kind->count)
            add_metric(store, kind, metric);
        group->columns[group->count++] = column;
    }
    return true;
}

/*
 * A jump of the wall clock is accepted only after it has persisted for options.patience seconds.
 * Until then, sample times continue from the old clock. This keeps a temporarily wrong clock, such
 * as at boot, from pushing values out of the RRD archives.
 */
void store_begin(struct store *store, time_t now, bool again)
{
    if (again) {
        store->now = now;
        return;
    }
    time_t passed = steady(), differs = now - passed - store->offset;
    if (!store->offset)
        store->now = 0;
    bool leaps = store->offset && (differs > LEAP_SECONDS || differs < -LEAP_SECONDS);
    if (leaps && !store->jumped)
        store->jumped = passed;
    if (!leaps || passed - store->jumped >= (time_t)store->options.patience) {
        store->offset = now - passed;
        store->jumped = 0;
        for (struct series *series = NULL;
             leaps && (series = hash_table_next(&store->series, series));) {
            write_series(store, series);
            series->checked = false;
        }
    }
    time_t next = passed + store->offset;
    store->now = leaps || next > store->now ? next : store->now;
}

static struct series *find_series(struct store *store, struct kind *kind, const char *resource,
                                  bool make)
{
    char path[PATH_SIZE];
    const char *folder = store->options.folder;
    if (strchr(resource, '/') || *resource == '.' ||
        snprintf(path, sizeof(path), "%s/%s/%s.rrd", folder, kind->name, resource) >=
            (int)sizeof(path))
        return NULL;
    struct series *series = hash_table_find_text(&store->series, path);
    if (series || !make)
        return series;
    series = xcalloc(1, sizeof(*series));
    series->kind = kind;
    series->path = xstrdup(path);
    hash_table_add_text(&store->series, &series->link, series->path);
    series->round = store->round;
    return series;
}

/* Make room in the buffer for one more sample. If it is at its limit, drop the oldest sample. */
static void make_room(struct series *series)
{
    size_t width = series->kind->count;
    if (series->count == HELD_MAX) {
        series->count--;
        memmove(series->times, series->times + 1, series->count * sizeof(*series->times));
        memmove(series->values, series->values + width,
                series->count * width * sizeof(*series->values));
    }
    if (series->count < series->room)
        return;
    series->room = series->room ? series->room * 2 : 8;
    series->times = xreallocarray(series->times, series->room, sizeof(*series->times));
    series->values = xreallocarray(series->values, series->room * width, sizeof(*series->values));
    series->width = width;
}

bool store_put(struct store *store, unsigned number, const char *resource, char *values)
{
    const struct group *group = number < GROUPS_MAX ? &store->groups[number] : NULL;
    struct series *series =
        group && group->kind ? find_series(store, group->kind, resource, true) : NULL;
    if (!series)
        return false;
    series->sampled = store->now;
    if (series->count == HELD_MAX && series->checked)
        write_series(store, series);
    if (!series->count || series->times[series->count - 1] != store->now) {
        make_room(series);
        series->times[series->count] = store->now;
        for (size_t i = 0; i < series->width; i++)
            series->values[series->count * series->width + i] = (double)NAN;
        series->count++;
    }
    double *row = series->values + (series->count - 1) * series->width;
    for (size_t i = 0; i < group->count; i++) {
        char *end;
        double value = strtod(values, &end);
        if (end == values) /* not a number: "U" means unknown */
            end += strcspn(end, " ");
        else
            row[group->columns[i]] = value;
        values = end + (*end == ' ');
    }
    return true;
}

void store_end(struct store *store)
{
    size_t counts[NOT_WRITTEN + 1] = {0};
    for (struct series *series = NULL; (series = hash_table_next(&store->series, series));) {
        if (!series->checked)
            write_series(store, series);
        counts[series->trouble]++;
    }
    if (counts[NOT_WRITTEN])
        snprintf(store->trouble, sizeof(store->trouble), "%s", store->wrong);
    else if (counts[NO_ROOM])
        snprintf(store->trouble, sizeof(store->trouble),
                 "The files have reached their limit of %llu MiB, and %zu resources have none: "
                 "raise metrics-history size-limit",
                 (unsigned long long)(store->options.size_max >> 20), counts[NO_ROOM]);
    else
        *store->trouble = '\0';
}

bool store_is_due(struct store *store)
{
    time_t passed = store->now - store->written;
    if (passed >= 0 && passed < (time_t)store->options.gather)
        return false;
    store->written = store->now;
    store->round++;
    store->flushed = true;
    return true;
}

static void drop_series(struct store *store, struct series *series)
{
    if (!series)
        return;
    hash_table_remove(&store->series, &series->link);
    free(series->path);
    free(series->times);
    free(series->values);
    free(series);
}

/* Return whether a resource had no sample for a whole interval before the current flush. */
static bool is_gone(const struct store *store, const struct series *series)
{
    return store->written - series->sampled >= (time_t)store->options.gather ||
           series->sampled > store->now; /* The clock was set back. */
}

bool store_write(struct store *store)
{
    const int64_t begun = milliseconds_now();
    struct series *next;
    for (struct series *series = hash_table_next(&store->series, NULL); series; series = next) {
        next = hash_table_next(&store->series, series);
        if (series->round == store->round)
            continue;
        series->round = store->round;
        const bool written = write_series(store, series);
        if (is_gone(store, series) && (written || series->trouble == NO_ROOM))
            drop_series(store, series);
        else
            store->flushed &= written;
        if (milliseconds_now() - begun > TURN_MS)
            return true;
    }
    return false;
}

bool store_is_flushed(const struct store *store)
{
    return store->flushed;
}

const char *store_trouble(const struct store *store)
{
    return store->trouble;
}

/* Reading. */

const char *store_file(struct store *store, const char *kind_name, const char *resource, char *path,
                       size_t size)
{
    struct kind *kind = hash_table_find_text(&store->kinds, kind_name);
    struct series *series = kind ? find_series(store, kind, resource, false) : NULL;
    if (strchr(kind_name, '/') || strchr(resource, '/') || *resource == '.' || *kind_name == '.')
        return NULL;
    if (series) {
        write_series(store, series);
        char *arguments[] = {"flushcached", "--daemon", (char *)(uintptr_t)store->options.rrdcached,
                             series->path};
        if (store->options.rrdcached)
            rrd_flushcached(4, (void *)arguments);
    }
    snprintf(path, size, "%s/%s/%s.rrd", store->options.folder, kind_name, resource);
    return path;
}

/*
 * Read values from the buffer, for a resource that has no file yet. Each sample fills one interval,
 * without averaging.
 */
static const char *read_memory(struct store *store, const char *path, const char *metric,
                               time_t start, time_t end, struct values *values)
{
    const struct series *series = hash_table_find_text(&store->series, path);
    unsigned step = store->options.archives[0].resolution;
    size_t column = 0;
    while (series && column < series->width && strcmp(series->kind->metrics[column], metric) != 0)
        column++;
    if (!series || !series->count || column >= series->width)
        return "Nothing is kept of this resource";
    /* A sample belongs to the interval that ends at its time. */
    time_t first = (series->times[0] - 1) / step * step;
    start = start > first ? start / step * step : first;
    end = end < store->now ? end : store->now;
    *values = (struct values){.start = start, .step = step};
    values->count = end > start ? (size_t)(end - start) / step + 1 : 0;
    values->values = malloc((values->count + 1) * sizeof(*values->values));
    for (size_t i = 0; values->values && i < values->count; i++)
        values->values[i] = (double)NAN;
    for (size_t i = 0; values->values && i < series->count; i++) {
        time_t place = (series->times[i] - 1 - start) / step;
        if (series->times[i] > start && place < (time_t)values->count)
            values->values[place] = series->values[i * series->width + column];
    }
    return values->values ? NULL : "There is no memory";
}

const char *store_read(struct store *store, const char *kind, const char *resource,
                       const char *metric, const char *function, time_t start, time_t end,
                       unsigned long resolution, struct values *values)
{
    char path[PATH_SIZE], **names;
    unsigned long count, column = 0;
    rrd_value_t *data;
    if (!store_file(store, kind, resource, path, sizeof(path)))
        return "There is no such resource";
    if (access(path, F_OK))
        return read_memory(store, path, metric, start, end, values);
    rrd_clear_error();
    if (rrd_fetch_r(path, function, &start, &end, &resolution, &count, &names, &data))
        return rrd_get_error();
    while (column < count && strcmp(names[column], metric) != 0)
        column++;
    *values = (struct values){.start = start, .step = resolution};
    values->count = (size_t)(end - start) / resolution;
    values->values = column < count ? malloc((values->count + 1) * sizeof(*data)) : NULL;
    for (size_t i = 0; values->values && i < values->count; i++)
        values->values[i] = data[i * count + column];
    for (unsigned long i = 0; i < count; i++)
        rrd_freemem(names[i]);
    rrd_freemem(names);
    rrd_freemem(data);
    return values->values ? NULL : "This metric of the resource is not kept";
}

void store_rename(struct store *store, const char *kind, const char *from, const char *to)
{
    char old[PATH_SIZE], new[PATH_SIZE];
    if (!store_file(store, kind, from, old, sizeof(old)) ||
        !store_file(store, kind, to, new, sizeof(new)))
        return;
    const uint64_t replaced = size_of(new);
    if (rename(old, new))
        return;
    store->space.size -= replaced < store->space.size ? replaced : store->space.size;
    store->space.files -= replaced && store->space.files;
    drop_series(store, hash_table_find_text(&store->series, old));
    drop_series(store, hash_table_find_text(&store->series, new));
}

bool store_close(struct store *store)
{
    bool whole = true;
    for (struct series *series = hash_table_next(&store->series, NULL); series;) {
        struct series *next = hash_table_next(&store->series, series);
        series->retry = 0;
        whole &= write_series(store, series);
        drop_series(store, series);
        series = next;
    }
    for (struct kind *kind = hash_table_next(&store->kinds, NULL); kind;) {
        struct kind *next = hash_table_next(&store->kinds, kind);
        hash_table_remove(&store->kinds, &kind->link);
        free(kind->name);
        free(kind);
        kind = next;
    }
    hash_table_clear(&store->series);
    hash_table_clear(&store->kinds);
    /*
     * The folder's lock is kept until the process exits, because the caller has yet to remove the
     * journal.
     */
    free(store);
    return whole;
}
