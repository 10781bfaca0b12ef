#include "backends/health/availability_file.h"

#include <ctype.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "backends/health/io/area.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/state_file.h"
#include "base/string_match.h"

#define MILLISECOND UINT64_C(1000000)
#define STORE_MS 300000  /* the delay from a change to the write */
#define AGAIN_MS 3600000 /* the interval of writes without a change */
#define FILE_MAX_SIZE ((size_t)256 << 20)
#define BOOT "/proc/sys/kernel/random/boot_id"
#define BOOT_SIZE 64

/* The stored data of a service, as read from the file at start-up. */
struct stored {
    struct hash_link link;
    char *name; /* Owned. */
    uint64_t since;
    struct availability *availability; /* Owned. NULL if the service's quorum has never changed. */
};

struct availability_file {
    struct health_engine *engine;
    struct state_file *file;
    uv_timer_t again;
    bool found;     /* The file existed at start-up. */
    bool rebooted;  /* The node has rebooted since the file was written. */
    uint64_t at;    /* When the file was written. */
    uint64_t ahead; /* The offset of health_time() from uv_hrtime(). Constant after start-up. */
    char boot[BOOT_SIZE];
    struct availability_pauses pauses;
    /*
     * The records that were read from the file. They are kept until all configured services have
     * started.
     */
    struct hash_table stored;
};

static uint64_t uptime(void)
{
    return uv_hrtime() / MILLISECOND;
}

uint64_t health_time(const struct health_engine *engine)
{
    return uptime() + engine->availability_file->ahead;
}

const struct availability_pauses *health_pauses(const struct health_engine *engine)
{
    return &engine->availability_file->pauses;
}

/* Writing. */

static void write_service(FILE *stream, const struct health_service *service)
{
    const struct availability *known = service->availability;
    fprintf(stream, "service %zu %s %" PRIu64, strlen(service->name), service->name,
            service->watched_since);
    if (known)
        fprintf(stream, " %" PRIu64 " %d", known->at, known->out);
    for (size_t i = 0; known && i < AVAILABILITY_BUCKETS; i++)
        if (known->buckets[i])
            fprintf(stream, " %zu %" PRIu32, i, known->buckets[i]);
    fputc('\n', stream);
}

static bool write_all(FILE *stream, const void *arg)
{
    const struct availability_file *kept = arg;
    const struct health_service *service = NULL;
    fprintf(stream, "clock %" PRIu64 " %" PRIu64 " %s\n", health_time(kept->engine), kept->ahead,
            kept->boot);
    for (size_t i = 0; i < kept->pauses.count; i++)
        fprintf(stream, "pause %" PRIu64 " %" PRIu64 "\n", kept->pauses.pauses[i].begin,
                kept->pauses.pauses[i].end);
    while ((service = hash_table_next(&kept->engine->services, service)))
        write_service(stream, service);
    return !ferror(stream);
}

/* Parsing the file. Each function returns false if it does not find what it expects. */

static bool take_word(char **at, const char *word)
{
    if (!starts_with(*at, word))
        return false;
    *at += strlen(word);
    return true;
}

static bool take_number(char **at, uint64_t most, uint64_t *number)
{
    if (**at != ' ' || !isdigit((unsigned char)(*at)[1]))
        return false;
    *number = strtoull(*at + 1, at, 10);
    return *number <= most;
}

static bool take_clock(struct availability_file *kept, char **at)
{
    uint64_t ahead;
    if (!take_number(at, UINT64_MAX, &kept->at) || !take_number(at, UINT64_MAX, &ahead) ||
        !take_word(at, " "))
        return false;
    size_t length = strcspn(*at, "\n");
    kept->found = true;
    kept->rebooted = length != strlen(kept->boot) || strncmp(*at, kept->boot, length) != 0;
    *at += length;
    if (!kept->rebooted)
        kept->ahead = ahead;
    return true;
}

static bool take_pause(struct availability_file *kept, char **at)
{
    uint64_t begin, end;
    if (!take_number(at, UINT64_MAX, &begin) || !take_number(at, UINT64_MAX, &end) || end < begin)
        return false;
    availability_pause(&kept->pauses, begin, end);
    return true;
}

static bool take_outages(struct stored *stored, char **at)
{
    uint64_t since, out, bucket, outage;
    if (**at == '\n')
        return true;
    struct availability *availability = stored->availability = xcalloc(1, sizeof(*availability));
    if (!take_number(at, UINT64_MAX, &since) || !take_number(at, 1, &out))
        return false;
    *availability = (struct availability){.since = stored->since, .at = since, .out = out};
    while (**at == ' ') {
        if (!take_number(at, AVAILABILITY_BUCKETS - 1, &bucket) ||
            !take_number(at, UINT32_MAX, &outage))
            return false;
        availability->buckets[bucket] = (uint32_t)outage;
    }
    return since >= stored->since;
}

static void free_stored(struct stored *stored)
{
    free(stored->availability);
    free(stored->name);
    free(stored);
}

static bool take_service(struct availability_file *kept, char **at)
{
    uint64_t length;
    if (!take_number(at, SIZE_MAX - 1, &length) || !take_word(at, " ") ||
        strnlen(*at, length) != length)
        return false;
    struct stored *stored = xcalloc(1, sizeof(*stored));
    stored->name = xstrndup(*at, length);
    *at += length;
    if (!take_number(at, UINT64_MAX, &stored->since) || !take_outages(stored, at)) {
        free_stored(stored);
        return false;
    }
    hash_table_add_text(&kept->stored, &stored->link, stored->name);
    return true;
}

static enum outcome read_all(void *arg, char *data, size_t size, struct error *err)
{
    struct availability_file *kept = arg;
    char *at = data;
    bool good = true;
    while (good && at < data + size) {
        good = take_word(&at, "clock")     ? take_clock(kept, &at)
               : take_word(&at, "pause")   ? take_pause(kept, &at)
               : take_word(&at, "service") ? take_service(kept, &at)
                                           : false;
        good = good && take_word(&at, "\n");
    }
    return good ? DONE
                : fail(err, TAG_OPERATION_FAILED, NULL, "It holds a line that is not understood.");
}

static const struct state_file_type type = {
    .name = "availability",
    .what = "times of availability",
    .advice = "They begin anew.",
    .area = AREA_HEALTH,
    .limit = FILE_MAX_SIZE,
    .delay_ms = STORE_MS,
    .write = write_all,
    .read = read_all,
};

/* Opening and closing the file. */

static void on_again(uv_timer_t *timer)
{
    availability_file_changed(timer->data);
}

static void read_boot(struct availability_file *kept)
{
    AUTO_FREE char *boot = file_read_at(AT_FDCWD, BOOT, BOOT_SIZE, NULL);
    if (boot)
        snprintf(kept->boot, sizeof(kept->boot), "%.*s", (int)strcspn(boot, "\n"), boot);
}

/*
 * Set the offset of health_time(), unless the stored offset is still valid. After a reboot, the
 * clock continues from the wall-clock time, but never from earlier than the time stored in the
 * file.
 */
static void set_clock(struct availability_file *kept)
{
    uint64_t now = (uint64_t)clock_now() / MILLISECOND;
    if (kept->found && !kept->rebooted)
        return;
    if (now < kept->at)
        now = kept->at;
    kept->ahead = now - uptime();
    if (kept->found)
        availability_pause(&kept->pauses, kept->at, now);
}

struct availability_file *availability_file_open(struct health_engine *engine)
{
    const struct agent *agent = engine->backend->agent;
    struct availability_file *kept = xcalloc(1, sizeof(*kept));
    kept->engine = engine;
    read_boot(kept);
    kept->file = state_file_open(&type, engine->backend->loop, agent->options.state_dir, kept);
    set_clock(kept);
    uv_timer_init(engine->backend->loop, &kept->again);
    kept->again.data = kept;
    return kept;
}

void availability_file_recall(struct availability_file *kept, struct health_service *service)
{
    struct stored *stored = hash_table_find_text(&kept->stored, service->name);
    if (!stored)
        return;
    hash_table_remove(&kept->stored, &stored->link);
    service->watched_since = stored->since;
    service->availability = stored->availability;
    if (stored->availability && kept->rebooted)
        availability_note(stored->availability, kept->at, false);
    if (stored->availability)
        availability_note(stored->availability, health_time(kept->engine), service->lost);
    stored->availability = NULL;
    free_stored(stored);
}

static void forget_stored(struct availability_file *kept)
{
    struct stored *stored;
    while ((stored = hash_table_next(&kept->stored, NULL))) {
        hash_table_remove(&kept->stored, &stored->link);
        free_stored(stored);
    }
    hash_table_clear(&kept->stored);
}

void availability_file_begin(struct availability_file *kept)
{
    forget_stored(kept);
    uv_timer_start(&kept->again, on_again, AGAIN_MS, AGAIN_MS);
}

/* Do not create the file on a node that has never had a service with health checks. */
void availability_file_changed(struct availability_file *kept)
{
    if (kept->found || kept->engine->services.count)
        state_file_changed(kept->file);
}

static void on_closed(uv_handle_t *again)
{
    free(again->data);
}

void availability_file_close(struct availability_file *kept)
{
    forget_stored(kept);
    availability_file_changed(kept);
    state_file_close(kept->file);
    uv_close((uv_handle_t *)&kept->again, on_closed);
}
