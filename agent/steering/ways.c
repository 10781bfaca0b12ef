/*
 * Each struct way (ways.h) holds the firewall mark through which health checks reach one real
 * server. The structs are kept in two arrays, one sorted by real server and one by mark, and in a
 * file.
 *
 * Each line of the file has a mark and its real server: "268435456 web 10.0.0.1 80". The last line
 * about a real server counts, and the mark 0 means that the server's mark has been removed.
 */
#include "agent/steering/ways.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/steering/internal.h"
#include "base/array.h"
#include "base/log.h"
#include "base/string_match.h"

#define FILE_NAME "check-marks"
/*
 * The file is rewritten when its obsolete lines outnumber the firewall marks in use by this many.
 */
#define STALE_LINES 1000

struct ways {
    const char *folder;
    /*
     * Both arrays are owned, and point to the same structs. A struct without a firewall mark is
     * only in `by_key`.
     */
    struct way **by_key, **by_mark;
    size_t count, room, marked, marked_room;
    uint32_t first, last, next; /* The range of marks, and the mark to try next. */
    FILE *file;                 /* Open for appending; NULL until the first write. */
    size_t lines;
    bool broken; /* The file cannot be written. Writing is retried now and then. */
};

/* -- Lists ------------------------------------------------------------------------------------ */

static int compare(const void *wanted, const void *element)
{
    const struct steering_key *key = wanted;
    const struct way *way = *(struct way *const *)element;
    int order = strcmp(key->virtual_server, way->virtual_server);
    if (!order && key->address)
        order = strcmp(key->address, way->address);
    return order || !key->address ? order : (int)key->port - (int)way->port;
}

/*
 * Return the index in `by_key` where a key is or would be inserted. For a key without an address,
 * return the index of the virtual server's first element.
 */
static size_t place_of(const struct ways *ways, const struct steering_key *key)
{
    return array_lower_bound(key, ways->by_key, ways->count, sizeof(struct way *), compare);
}

static int compare_mark(const void *wanted, const void *element)
{
    const uint32_t mark = *(const uint32_t *)wanted, other = (*(struct way *const *)element)->mark;
    return (mark > other) - (mark < other);
}

static size_t place_of_mark(const struct ways *ways, uint32_t mark)
{
    return array_lower_bound(&mark, ways->by_mark, ways->marked, sizeof(struct way *),
                             compare_mark);
}

static void insert(struct way **list, size_t *count, size_t place, struct way *way)
{
    memmove(&list[place + 1], &list[place], (*count - place) * sizeof(struct way *));
    list[place] = way;
    (*count)++;
}

static void take_out(struct way **list, size_t *count, size_t place)
{
    (*count)--;
    memmove(&list[place], &list[place + 1], (*count - place) * sizeof(struct way *));
}

struct way *ways_find(const struct ways *ways, const struct steering_key *key)
{
    size_t place = ways ? place_of(ways, key) : 0;
    return ways && place < ways->count && !compare(key, &ways->by_key[place]) ? ways->by_key[place]
                                                                              : NULL;
}

struct way *ways_marked(const struct ways *ways, uint32_t mark)
{
    size_t place = ways ? place_of_mark(ways, mark) : 0;
    return ways && mark && place < ways->marked && ways->by_mark[place]->mark == mark
               ? ways->by_mark[place]
               : NULL;
}

struct way *const *ways_of(const struct ways *ways, const char *name, size_t *count)
{
    *count = 0;
    if (!ways || !ways->count)
        return NULL;
    if (!name) {
        *count = ways->count;
        return ways->by_key;
    }
    size_t first = place_of(ways, &(struct steering_key){.virtual_server = name});
    while (first + *count < ways->count &&
           !strcmp(ways->by_key[first + *count]->virtual_server, name))
        (*count)++;
    return ways->by_key + first;
}

/* -- The file --------------------------------------------------------------------------------- */

static void path_of(const struct ways *ways, const char *more, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" FILE_NAME "%s", ways->folder, more);
}

static bool write_line(FILE *file, const struct way *way, uint32_t mark)
{
    return fprintf(file, "%" PRIu32 " %s %s %" PRIu16 "\n", mark, way->virtual_server, way->address,
                   way->port) > 0;
}

/* Rewrite the file without its obsolete lines. */
static bool write_all(struct ways *ways)
{
    char path[PATH_MAX], fresh[PATH_MAX];
    path_of(ways, "", path);
    path_of(ways, ".new", fresh);
    FILE *file = fopen(fresh, "we");
    bool written = file;
    for (size_t i = 0; i < ways->marked && written; i++)
        written = write_line(file, ways->by_mark[i], ways->by_mark[i]->mark);
    if (file)
        written = !fclose(file) && written;
    if (!written || rename(fresh, path))
        return false;
    if (ways->file)
        fclose(ways->file);
    ways->file = fopen(path, "ae");
    if (ways->file)
        /* Flush each line, so that a mark is in the file before its IPVS service is created. */
        setlinebuf(ways->file);
    ways->lines = ways->marked;
    return ways->file;
}

static void note(struct ways *ways, const struct way *way, uint32_t mark)
{
    if (ways->broken && ++ways->lines < STALE_LINES)
        return;
    bool noted = ways->file && !ways->broken && ways->lines < 2 * ways->marked + STALE_LINES
                     ? write_line(ways->file, way, mark)
                     : write_all(ways);
    ways->lines = noted ? ways->lines + 1 : 0;
    if (!noted && !ways->broken)
        log_warning(AREA_STEERING,
                    "%s/" FILE_NAME " cannot be written (%s): after a restart, checks by way of "
                    "virtual addresses have other firewall marks",
                    ways->folder, strerror(errno));
    ways->broken = !noted;
}

/* -- Marks ------------------------------------------------------------------------------------ */

static void unmark(struct ways *ways, struct way *way)
{
    if (way->mark)
        take_out(ways->by_mark, &ways->marked, place_of_mark(ways, way->mark));
    way->mark = 0;
}

static void set_mark(struct ways *ways, struct way *way, uint32_t mark)
{
    array_grow(&ways->by_mark, ways->marked, &ways->marked_room, sizeof(struct way *));
    insert(ways->by_mark, &ways->marked, place_of_mark(ways, mark), way);
    way->mark = mark;
}

/* Return the next unused firewall mark in the range, or 0 if all are taken. */
static uint32_t free_mark(struct ways *ways)
{
    uint64_t size = (uint64_t)ways->last - ways->first + 1;
    for (uint64_t tries = 0; tries < size && tries <= ways->marked; tries++) {
        uint32_t mark = ways->next;
        ways->next = mark >= ways->last ? ways->first : mark + 1;
        if (!ways_marked(ways, mark))
            return mark;
    }
    return 0;
}

void ways_move(struct ways *ways, struct way *way)
{
    uint32_t mark = free_mark(ways);
    if (!way->left)
        way->left = way->mark;
    unmark(ways, way);
    way->settled = way->ready = false;
    if (!mark)
        return;
    set_mark(ways, way, mark);
    note(ways, way, mark);
}

void ways_set_range(struct ways *ways, uint32_t first, uint32_t last)
{
    if (first == ways->first && last == ways->last)
        return;
    ways->first = ways->next = first;
    ways->last = last;
    for (size_t i = 0; i < ways->count; i++)
        if (ways->by_key[i]->mark < first || ways->by_key[i]->mark > last)
            ways_move(ways, ways->by_key[i]);
}

/* -- Ways ------------------------------------------------------------------------------------- */

static void free_way(struct way *way)
{
    free(way->virtual_server);
    free(way->address);
    free(way->director);
    free(way);
}

/* Add a struct way for a real server, without assigning a firewall mark yet. */
static struct way *add_unmarked(struct ways *ways, const struct steering_key *key)
{
    struct way *way = xcalloc(1, sizeof(*way));
    way->virtual_server = xstrdup(key->virtual_server);
    way->address = xstrdup(key->address);
    way->port = key->port;
    array_grow(&ways->by_key, ways->count, &ways->room, sizeof(struct way *));
    insert(ways->by_key, &ways->count, place_of(ways, key), way);
    return way;
}

struct way *ways_add(struct ways *ways, const struct steering_key *key)
{
    struct way *way = ways_find(ways, key);
    if (!way)
        way = add_unmarked(ways, key);
    if (!way->mark)
        ways_move(ways, way);
    return way;
}

static void take_away(struct ways *ways, struct way *way)
{
    struct steering_key key = {way->virtual_server, way->address, way->port, false};
    unmark(ways, way);
    take_out(ways->by_key, &ways->count, place_of(ways, &key));
    free_way(way);
}

void ways_remove(struct ways *ways, struct way *way)
{
    bool noted = way->mark;
    unmark(ways, way);
    if (noted)
        note(ways, way, 0);
    take_away(ways, way);
}

/*
 * Parse one line of the file. An incomplete line can be ignored, because the IPVS service for a
 * mark is created only after its line has been written.
 */
static void read_line(struct ways *ways, const char *line)
{
    char name[65], address[STEERING_ADDRESS_SIZE];
    struct steering_key key = {name, address, 0, false};
    uint32_t mark;
    char end;
    if (sscanf(line, "%" SCNu32 " %64s %47s %" SCNu16 "%c", &mark, name, address, &key.port,
               &end) != 5 ||
        end != '\n' || ways_marked(ways, mark))
        return;
    struct way *way = ways_find(ways, &key);
    if (way)
        take_away(ways, way);
    if (mark)
        set_mark(ways, add_unmarked(ways, &key), mark);
}

struct ways *ways_open(const char *folder)
{
    char path[PATH_MAX], line[256];
    struct ways *ways = xcalloc(1, sizeof(*ways));
    ways->folder = folder;
    ways->first = ways->next = WAYS_FIRST_MARK;
    ways->last = WAYS_LAST_MARK;
    path_of(ways, "", path);
    AUTO_FCLOSE FILE *file = fopen(path, "re");
    while (file && fgets(line, sizeof(line), file))
        read_line(ways, line);
    return ways;
}

void ways_close(struct ways *ways)
{
    if (!ways)
        return;
    for (size_t i = 0; i < ways->count; i++)
        free_way(ways->by_key[i]);
    free(ways->by_key);
    free(ways->by_mark);
    if (ways->file)
        fclose(ways->file);
    free(ways);
}

/* -- The agent's own set of firewall marks ----------------------------------------------------- */

struct ways *steering_ways(const struct agent *agent)
{
    return agent->steering ? agent->steering->ways : NULL;
}

/* Notify the IPVS backend that the health-check firewall marks of a virtual server have changed. */
static void notify_engine(struct agent *agent, const char *name)
{
    uv_mutex_lock(&agent->steering->lock);
    struct steering_service *service = steering_table_add_service(&agent->steering->table, name);
    uv_mutex_unlock(&agent->steering->lock);
    steering_note(agent->steering, service);
}

void steering_want_way(struct agent *agent, const struct steering_key *key)
{
    struct ways *ways = steering_ways(agent);
    struct way *way = ways ? ways_add(ways, key) : NULL;
    if (!way)
        return; /* The health check will report that it cannot reach the server. */
    way->wanted = true;
    way->settled = false;
    notify_engine(agent, key->virtual_server);
}

void steering_leave_way(struct agent *agent, const struct steering_key *key)
{
    struct way *way = ways_find(steering_ways(agent), key);
    if (!way)
        return;
    way->wanted = way->settled = way->ready = false;
    notify_engine(agent, key->virtual_server);
}

void steering_notify_ways(struct agent *agent)
{
    size_t count;
    struct way *const *ways = ways_of(steering_ways(agent), NULL, &count);
    for (size_t i = 0; i < count; i++)
        if (!ways[i]->settled)
            notify_engine(agent, ways[i]->virtual_server);
}

void steering_lose_ways(struct agent *agent, const char *director)
{
    size_t count;
    struct way *const *ways = ways_of(steering_ways(agent), NULL, &count);
    for (size_t i = 0; i < count; i++)
        if (same_string(ways[i]->director, director))
            ways[i]->settled = ways[i]->ready = false;
}

void steering_set_marks(struct agent *agent, uint32_t first, uint32_t last)
{
    if (!steering_ways(agent))
        return;
    ways_set_range(steering_ways(agent), first, last);
    steering_notify_ways(agent);
}
