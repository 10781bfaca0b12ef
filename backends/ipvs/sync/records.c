#include "backends/ipvs/sync/records.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/ip_vs.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <uv.h>

#include "backends/ipvs/kernel/area.h"
#include "base/alloc.h"
#include "base/cleanup.h"
#include "base/hash_table.h"
#include "base/milliseconds.h"

#define FORMAT 0x4e6f4301 /* Change it with the structures. */
#define MOST_RECORDS 4000000
#define LEAST_GROWTH 512
#define WARNING_SECONDS 3600 /* between two warnings of a lack of room */

/* A daemon reports a packet late, and leaves out the packets of the next seconds. */
#define GRACE_SECONDS 10

/* If the daemons leave connections out, a table that was read counts as whole for so long. */
#define FRESH_SECONDS 30

struct record {
    struct sync_entry entry;
    uint32_t expires; /* by seconds_now(); 0 in a free record */
    uint32_t put;     /* the epoch of the last entry */
    uint32_t found;   /* the epoch in which a table brought it; 0 after a daemon's report */
    uint32_t next;    /* one more than the index of the next in its bucket or the free list, or 0 */
};

/* The content of the file. The links are made anew at each start, so a crash cannot break them. */
struct stored {
    uint32_t format, epoch;
    uint32_t gap;               /* the epoch of the last gap, or 0 */
    uint32_t gap_at, closed_at; /* by seconds_now() */
    struct record records[];
};

struct sync_records {
    pthread_mutex_t lock;
    int fd;
    struct stored *stored; /* mapped for MOST_RECORDS */
    size_t room, count;    /* the records in the file, and those in use */
    bool crowded; /* the file has failed to grow since the last sweep, and has no closed ones */
    uint32_t next_crowded, next_overflow; /* when either lack of room may be logged again */
    bool pinned;
    uint32_t *buckets; /* room + 1 links like `next` */
    uint32_t first_free;
    uint64_t seed; /* Clients choose the keys. */
};

static uint32_t seconds_now(void)
{
    return (uint32_t)(milliseconds_now() / 1000);
}

static size_t get_file_size(size_t room)
{
    return sizeof(struct stored) + room * sizeof(struct record);
}

static bool is_alive(const struct record *record, uint32_t now)
{
    return record->expires && record->expires + GRACE_SECONDS > now;
}

static uint32_t *find_bucket(const struct sync_records *records, const struct sync_entry *entry)
{
    return &records->buckets[hash_bytes(records->seed, entry, SYNC_KEY_SIZE) % (records->room + 1)];
}

/* Link all records. The lowest free ones are used first, so that the file can shrink. */
static void link_records(struct sync_records *records)
{
    free(records->buckets);
    records->buckets = xcalloc(records->room + 1, sizeof *records->buckets);
    records->count = records->first_free = 0;
    for (size_t link = records->room; link; link--) {
        struct record *record = &records->stored->records[link - 1];
        uint32_t *head =
            record->expires ? find_bucket(records, &record->entry) : &records->first_free;
        record->next = *head;
        *head = (uint32_t)link;
        records->count += record->expires != 0;
    }
}

/* A full /run would harm the node. So the file takes at most half of what the others leave. */
static bool grow_file(struct sync_records *records)
{
    const size_t room = MIN(records->room + records->room / 4 + LEAST_GROWTH, MOST_RECORDS);
    const size_t before = get_file_size(records->room), after = get_file_size(room);
    struct statvfs space;
    if (room == records->room || fstatvfs(records->fd, &space) ||
        2 * after > space.f_bavail * space.f_frsize + before ||
        posix_fallocate(records->fd, (off_t)before, (off_t)(after - before)))
        return false;
    records->room = room;
    link_records(records);
    return true;
}

static bool drop_records(struct sync_records *records,
                         bool (*is_gone)(const struct sync_entry *entry, const void *arg),
                         const void *arg)
{
    bool found = false;
    for (size_t i = 0; i < records->room; i++) {
        struct record *record = &records->stored->records[i];
        if (record->expires && is_gone(&record->entry, arg)) {
            record->expires = 0;
            found = true;
        }
    }
    if (found)
        link_records(records);
    return found;
}

static void note_gap(struct stored *stored)
{
    stored->gap = stored->epoch;
    stored->gap_at = seconds_now();
}

static bool prepare_file(int fd)
{
    struct stored head;
    if (pread(fd, &head, sizeof head, 0) == sizeof head && head.format == FORMAT)
        return true;
    head = (struct stored){.format = FORMAT, .epoch = 1};
    note_gap(&head);
    return !ftruncate(fd, 0) && pwrite(fd, &head, sizeof head, 0) == sizeof head;
}

struct sync_records *sync_records_open(const char *directory)
{
    AUTO_FREE char *path = xformat("%s/" SYNC_RECORDS_FILE, directory);
    AUTO_CLOSE int fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0 || !prepare_file(fd))
        return NULL;
    const size_t room = ((size_t)lseek(fd, 0, SEEK_END) - get_file_size(0)) / sizeof(struct record);
    void *stored =
        mmap(NULL, get_file_size(MOST_RECORDS), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (stored == MAP_FAILED)
        return NULL;
    struct sync_records *records = xcalloc(1, sizeof *records);
    *records = (struct sync_records){.lock = PTHREAD_MUTEX_INITIALIZER,
                                     .fd = fd,
                                     .stored = stored,
                                     .room = MIN(room, MOST_RECORDS),
                                     .seed = uv_hrtime()};
    fd = -1;
    link_records(records);
    return records;
}

void sync_records_close(struct sync_records *records)
{
    munmap(records->stored, get_file_size(MOST_RECORDS));
    close(records->fd);
    free(records->buckets);
    free(records);
}

/* Return the link to a connection's record. It is 0 if there is none. */
static uint32_t *find_link(const struct sync_records *records, const struct sync_entry *entry)
{
    struct record *all = records->stored->records;
    uint32_t *link = find_bucket(records, entry);
    while (*link && memcmp(&all[*link - 1].entry, entry, SYNC_KEY_SIZE) != 0)
        link = &all[*link - 1].next;
    return link;
}

/* Move a record from the head of one list to that of another. */
static struct record *move_link(const struct sync_records *records, uint32_t *from, uint32_t *to)
{
    const uint32_t link = *from;
    struct record *record = &records->stored->records[link - 1];
    *from = record->next;
    record->next = *to;
    *to = link;
    return record;
}

static bool is_closing(const struct sync_entry *entry, const void *arg)
{
    return sync_is_closing(entry);
}

static bool may_warn(uint32_t *next, uint32_t now)
{
    if (now < *next)
        return false;
    *next = now + WARNING_SECONDS;
    return true;
}

static void make_room(struct sync_records *records, uint32_t now)
{
    if (records->first_free || records->crowded || grow_file(records))
        return;
    records->crowded = true;
    if (may_warn(&records->next_crowded, now))
        log_warning(AREA_IPVS,
                    "the record of connections cannot grow beyond %zu entries, so it leaves closed "
                    "connections out; it takes at most half of the run directory's free space",
                    records->room);
    drop_records(records, is_closing, NULL);
}

static void note_overflow(struct sync_records *records, uint32_t now)
{
    if (may_warn(&records->next_overflow, now))
        log_warning(AREA_IPVS, "the record of connections has no room for open connections, so no "
                               "new standby becomes ready; give the run directory more space");
    note_gap(records->stored);
}

static bool has_same_server(const struct sync_entry *a, const struct sync_entry *b)
{
    return !memcmp(a->real.address, b->real.address, sizeof a->real.address);
}

/* Return whether an entry is older than an established connection: its handshake or predecessor. */
static bool is_outdated(const struct sync_entry *entry, const struct sync_entry *known)
{
    return !(known->flags & IP_VS_CONN_F_INACTIVE) && (entry->flags & IP_VS_CONN_F_INACTIVE) &&
           (sync_is_opening(entry) || !has_same_server(entry, known));
}

static bool update_record(struct record *record, const struct sync_entry *entry,
                          enum sync_source source, uint32_t epoch, uint32_t now)
{
    const bool is_new = !is_alive(record, now);
    const struct sync_entry before = record->entry;
    if (!is_new && is_outdated(entry, &before))
        return false;
    record->entry = *entry;
    record->put = epoch;
    if (source == SYNC_FROM_DAEMON)
        record->found = 0;
    else if (is_new)
        record->found = epoch;
    else if (!entry->mark) /* The kernel's list has no marks. */
        record->entry.mark = before.mark;
    record->expires = now + MIN(entry->timeout, INT32_MAX / 2) + 1;
    return is_new || entry->state != before.state || !has_same_server(entry, &before);
}

static bool put_entry(struct sync_records *records, const struct sync_entry *entry,
                      enum sync_source source, uint32_t now)
{
    uint32_t *link = find_link(records, entry);
    if (!*link) {
        make_room(records, now);
        if (records->crowded && sync_is_closing(entry))
            return true;
        if (!records->first_free) {
            note_overflow(records, now);
            return true;
        }
        link = find_bucket(records, entry);
        move_link(records, &records->first_free, link);
        records->count++;
    }
    struct record *record = &records->stored->records[*link - 1];
    const bool changed = update_record(record, entry, source, records->stored->epoch, now);
    if (records->crowded && sync_is_closing(&record->entry)) {
        move_link(records, link, &records->first_free)->expires = 0;
        records->count--;
    }
    return changed;
}

bool sync_records_put(struct sync_records *records, const struct sync_entry *entry,
                      enum sync_source source)
{
    pthread_mutex_lock(&records->lock);
    const bool changed = put_entry(records, entry, source, seconds_now());
    pthread_mutex_unlock(&records->lock);
    return changed;
}

void sync_records_put_datagram(struct sync_records *records, const uint8_t *datagram, size_t size,
                               enum sync_source source)
{
    struct sync_entry entries[UINT8_MAX];
    size_t count;
    const bool whole = sync_read_datagram(datagram, size, entries, &count);
    const uint32_t now = seconds_now();
    pthread_mutex_lock(&records->lock);
    if (!whole)
        note_gap(records->stored);
    for (size_t i = 0; i < count; i++)
        put_entry(records, &entries[i], source, now);
    pthread_mutex_unlock(&records->lock);
}

bool sync_records_drop(struct sync_records *records,
                       bool (*is_gone)(const struct sync_entry *entry, const void *arg),
                       const void *arg)
{
    pthread_mutex_lock(&records->lock);
    const bool found = drop_records(records, is_gone, arg);
    pthread_mutex_unlock(&records->lock);
    return found;
}

void sync_records_pin(struct sync_records *records, bool pinned)
{
    pthread_mutex_lock(&records->lock);
    records->pinned = pinned;
    pthread_mutex_unlock(&records->lock);
}

size_t sync_records_read(struct sync_records *records, size_t *cursor, struct sync_entry *entries,
                         size_t room)
{
    const uint32_t now = seconds_now();
    size_t count = 0;
    pthread_mutex_lock(&records->lock);
    for (; *cursor < records->room && count < room; ++*cursor) {
        const struct record *record = &records->stored->records[*cursor];
        if (!is_alive(record, now))
            continue;
        entries[count] = record->entry;
        entries[count++].timeout = record->expires > now ? record->expires - now : GRACE_SECONDS;
    }
    pthread_mutex_unlock(&records->lock);
    return count;
}

size_t sync_records_count(struct sync_records *records)
{
    pthread_mutex_lock(&records->lock);
    const size_t count = records->count;
    pthread_mutex_unlock(&records->lock);
    return count;
}

uint32_t sync_records_begin_epoch(struct sync_records *records)
{
    pthread_mutex_lock(&records->lock);
    const uint32_t epoch = ++records->stored->epoch;
    pthread_mutex_unlock(&records->lock);
    return epoch;
}

/* Move the last records into the first free places, and cut the file behind them. */
static void shrink_file(struct sync_records *records, size_t count)
{
    struct record *all = records->stored->records;
    for (size_t last = count, place = 0; last < records->room; last++) {
        if (!all[last].expires)
            continue;
        while (all[place].expires)
            place++;
        all[place] = all[last];
        all[last].expires = 0;
    }
    if (!ftruncate(records->fd, (off_t)get_file_size(count)))
        records->room = count;
}

void sync_records_sweep(struct sync_records *records, uint32_t epoch)
{
    const uint32_t now = seconds_now();
    size_t count = 0;
    pthread_mutex_lock(&records->lock);
    for (size_t i = 0; i < records->room; i++) {
        struct record *record = &records->stored->records[i];
        if (is_alive(record, now) && record->put >= epoch)
            count++;
        else
            record->expires = 0;
    }
    const bool shrinks = count < records->room / 2 && !records->pinned;
    if (shrinks)
        shrink_file(records, count);
    if (shrinks || count != records->count)
        link_records(records);
    records->crowded = false;
    pthread_mutex_unlock(&records->lock);
}

bool sync_records_have_finds(struct sync_records *records, uint32_t epoch)
{
    bool found = false;
    pthread_mutex_lock(&records->lock);
    for (size_t i = 0; i < records->room && !found; i++) {
        const struct record *record = &records->stored->records[i];
        found = record->expires && record->found >= epoch &&
                !(record->entry.flags & IP_VS_CONN_F_INACTIVE);
    }
    pthread_mutex_unlock(&records->lock);
    return found;
}

void sync_records_note_gap(struct sync_records *records)
{
    pthread_mutex_lock(&records->lock);
    note_gap(records->stored);
    pthread_mutex_unlock(&records->lock);
}

void sync_records_close_gaps(struct sync_records *records, uint32_t epoch)
{
    pthread_mutex_lock(&records->lock);
    if (records->stored->gap < epoch) {
        records->stored->gap = 0;
        records->stored->closed_at = seconds_now();
    }
    pthread_mutex_unlock(&records->lock);
}

void sync_records_age_gaps(struct sync_records *records, uint32_t period)
{
    struct stored *stored = records->stored;
    pthread_mutex_lock(&records->lock);
    const uint32_t now = seconds_now();
    if (period && now - stored->gap_at > period)
        stored->gap = 0;
    else if (!period && stored->gap)
        stored->gap_at = now;
    else if (!period && now - stored->closed_at > FRESH_SECONDS)
        note_gap(stored);
    pthread_mutex_unlock(&records->lock);
}

bool sync_records_are_whole(struct sync_records *records)
{
    pthread_mutex_lock(&records->lock);
    const bool whole = !records->stored->gap;
    pthread_mutex_unlock(&records->lock);
    return whole;
}
