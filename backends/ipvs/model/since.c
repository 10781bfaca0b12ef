#include "backends/ipvs/model/since.h"

#include <stdlib.h>
#include <uv.h>

#include "base/alloc.h"
#include "base/clock.h"
#include "base/hash_table.h"

/* A time; destination is all 0 for the service itself. */
struct row {
    struct hash_link link;
    struct ipvs_service_id service;
    struct ipvs_destination_id destination;
    int64_t time;
    uint64_t counts[2]; /* What was seen last, in sum; [1]: of a group. */
    uint64_t looked[2]; /* When, by uv_hrtime(). */
    uint64_t set;       /* When ipvs_start_times_set() was called, by uv_hrtime(). */
};

struct ipvs_start_times {
    uv_mutex_t lock;
    struct hash_table rows;
    int64_t start;
};

static bool is_row(const void *row, const void *key)
{
    const struct row *one = row, *other = key;
    return !ipvs_service_compare(&one->service, &other->service) &&
           !ipvs_destination_compare(&one->destination, &other->destination);
}

static struct row key_of(const struct ipvs_service_id *service,
                         const struct ipvs_destination_id *destination)
{
    struct row key = {.service = ipvs_service_key(service)};
    if (destination)
        key.destination = *destination;
    const uint32_t numbers[] = {service->mark, service->port, key.destination.port};
    key.link.hash = hash_bytes(0, numbers, sizeof numbers);
    key.link.hash = hash_bytes(key.link.hash, key.service.address, sizeof key.service.address);
    key.link.hash =
        hash_bytes(key.link.hash, key.destination.address, sizeof key.destination.address);
    return key;
}

struct ipvs_start_times *ipvs_start_times_new(void)
{
    struct ipvs_start_times *since = xcalloc(1, sizeof *since);
    uv_mutex_init(&since->lock);
    since->start = clock_now();
    return since;
}

void ipvs_start_times_free(struct ipvs_start_times *since)
{
    for (void *row = hash_table_next(&since->rows, NULL), *next; row; row = next) {
        next = hash_table_next(&since->rows, row);
        free(row);
    }
    hash_table_clear(&since->rows);
    uv_mutex_destroy(&since->lock);
    free(since);
}

static struct row *find_row(const struct ipvs_start_times *since, const struct row *key)
{
    return hash_table_find(&since->rows, key->link.hash, is_row, key);
}

/* Return the row of a key. A missing row is made with the time of its service. The lock is held. */
static struct row *row_of(struct ipvs_start_times *since, const struct row *key)
{
    struct row *row = find_row(since, key);
    if (row)
        return row;
    row = xmalloc(sizeof *row);
    const struct row service_key = key_of(&key->service, NULL);
    const struct row *service = find_row(since, &service_key);
    *row = *key;
    row->time = service ? service->time : since->start;
    row->looked[0] = row->looked[1] = service ? service->set : 0;
    hash_table_add(&since->rows, &row->link, key->link.hash);
    return row;
}

void ipvs_start_times_set(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                          const struct ipvs_destination_id *destination)
{
    struct row key = key_of(service, destination);
    uv_mutex_lock(&since->lock);
    struct row *row = row_of(since, &key);
    row->time = clock_now();
    row->counts[0] = row->counts[1] = 0;
    row->looked[0] = row->looked[1] = row->set = uv_hrtime();
    uv_mutex_unlock(&since->lock);
}

void ipvs_start_times_drop(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                           const struct ipvs_destination_id *destination)
{
    struct row key = key_of(service, destination);
    uv_mutex_lock(&since->lock);
    struct row *row = find_row(since, &key);
    if (row)
        hash_table_remove(&since->rows, &row->link);
    uv_mutex_unlock(&since->lock);
    free(row);
}

void ipvs_start_times_set_all(struct ipvs_start_times *since, const struct ipvs_service *service)
{
    ipvs_start_times_set(since, &service->id, NULL);
    for (size_t i = 0; i < service->count; i++)
        ipvs_start_times_drop(since, &service->id, &service->destinations[i].id);
}

/* A reading that was begun before the last one was looked at may be older than that. */
static void compare(struct row *row, const struct ipvs_seen *seen)
{
    const struct ipvs_statistics *now = seen->statistics;
    uint64_t count =
        now->connections + now->in_packets + now->out_packets + now->in_bytes + now->out_bytes;
    if (seen->begun < row->looked[seen->group])
        return;
    if (count < row->counts[seen->group])
        row->time = clock_now();
    row->counts[seen->group] = count;
    row->looked[seen->group] = uv_hrtime();
}

int64_t ipvs_start_times_get(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                             const struct ipvs_destination_id *destination,
                             const struct ipvs_seen *seen)
{
    struct row key = key_of(service, destination);
    uv_mutex_lock(&since->lock);
    struct row *row = row_of(since, &key);
    compare(row, seen);
    int64_t time = row->time;
    uv_mutex_unlock(&since->lock);
    return time;
}
