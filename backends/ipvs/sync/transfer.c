#include "backends/ipvs/sync/transfer.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/sync/owners.h"
#include "base/milliseconds.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/*
 * The default buffer of a backup daemon's socket holds two batches of IPv6. Without a listener, the
 * pause limits the pace to 50,000 connections a second.
 */
#define BATCH 500
#define BATCH_PAUSE_MS 10
#define RECEIPT_MS 100 /* for the first try; each further one waits so much longer */
#define TRIES 10

/* Each further try has half the size, down to this. So it soon passes a link with losses. */
#define LEAST_BATCH 60

#define COMPARISON_MS 2000

#define PAUSE_MS 5
#define READING_AGE_NS 1000000000
#define FULL_SOCKET_MS 1000

/* What only the transfer's thread uses. */
struct work {
    struct sync_transfer *transfer;
    const struct sync_recorder *recorder;
    struct sync_owners owners;
    struct sync_datagram datagram;
    struct sync_note batch_end; /* counts the datagrams; `to` is 0 once the listener has failed */
    struct sync_entry batch[BATCH];
    FILE *list;
    char buffer[SYNC_LIST_BUFFER];
};

static bool is_over(const struct work *work)
{
    return milliseconds_now() >= work->transfer->deadline;
}

static int flush_datagram(struct work *work)
{
    const struct sync_channel *channel = &work->recorder->channel;
    struct sync_datagram *datagram = &work->datagram;
    const size_t size = sizeof datagram->header + datagram->used;
    if (!datagram->used)
        return 0;
    datagram->header = sync_make_header(channel->sync_id, datagram->header.count, size);
    int error = sync_channel_send(channel, datagram, size);
    if (error == EAGAIN) {
        poll(&(struct pollfd){.fd = channel->fd, .events = POLLOUT}, 1, FULL_SOCKET_MS);
        error = sync_channel_send(channel, datagram, size);
    }
    *datagram = (struct sync_datagram){0};
    work->batch_end.count++;
    return error;
}

/* Send an entry, unless it is another master's or has no destination. Return 0 or an errno. */
static int send_entry(struct work *work, struct sync_entry entry,
                      const struct ipvs_connection *listed)
{
    const struct ip_address address = ip_of_octets(entry.virtual.family, entry.virtual.address);
    int error = 0;
    if (ipvs_prefixes_have(&work->transfer->foreign, &address) ||
        !sync_complete_entry(&work->owners, &entry))
        return 0;
    while (!error && !sync_append_entry(&work->datagram, &entry, listed))
        error = flush_datagram(work);
    return error;
}

/*
 * Record the kernel's list, and send what differs from the records. A repetition could overwrite
 * the state that the next master has seen meanwhile.
 * @return 0 or an errno, which is ECANCELED after either deadline.
 */
static int send_changes(struct work *work, int64_t deadline)
{
    /* Only a further round would correct the state of a handshake. */
    const bool with_handshakes = milliseconds_now() < work->transfer->repeat_until;
    struct ipvs_connection connection;
    struct sync_entry entry;
    int error = fseek(work->list, 0, SEEK_SET) ? errno : 0;
    for (size_t sent = 0; !error && ipvs_connections_next(work->list, &connection);) {
        if (is_over(work) || milliseconds_now() >= deadline) {
            flush_datagram(work);
            return ECANCELED;
        }
        if (!sync_begin_entry(&connection, &entry) || (!with_handshakes && sync_is_opening(&entry)))
            continue;
        /* The records have no room for the data of a persistence engine. */
        if (!*connection.data &&
            !sync_records_put(work->recorder->records, &entry, SYNC_FROM_TABLE))
            continue;
        error = send_entry(work, entry, &connection);
        if (++sent % BATCH == 0)
            uv_sleep(BATCH_PAUSE_MS);
    }
    return error ? error : ferror(work->list) ? EIO : flush_datagram(work);
}

/*
 * Make the records of a small table equal to the kernel's list. The second pass finds what the
 * first has skipped.
 */
static void compare_small_table(struct work *work)
{
    struct sync_records *records = work->recorder->records;
    const uint32_t epoch = sync_records_begin_epoch(records);
    const int64_t deadline = milliseconds_now() + COMPARISON_MS;
    for (int pass = 0; pass < 2; pass++)
        if (sync_records_count(records) > SYNC_SMALL_TABLE || send_changes(work, deadline))
            return;
    sync_records_sweep(records, epoch);
    sync_records_close_gaps(records, epoch);
}

/* Return whether the listener confirms the datagrams since the last call. */
static bool await_receipt(struct work *work, unsigned failures)
{
    const struct sync_recorder *recorder = work->recorder;
    const int64_t deadline = milliseconds_now() + (int64_t)(failures + 1) * RECEIPT_MS;
    struct sync_note receipt;
    work->batch_end.token++;
    const struct sync_note_datagram end =
        sync_write_note(recorder->channel.sync_id, work->batch_end);
    work->batch_end.count = 0;
    sync_channel_send(&recorder->channel, &end, sizeof end);
    while (!is_over(work) && milliseconds_now() < deadline) {
        poll(&(struct pollfd){.fd = recorder->receipts[0], .events = POLLIN}, 1, PAUSE_MS);
        if (read(recorder->receipts[0], &receipt, sizeof receipt) == sizeof receipt &&
            receipt.token == work->batch_end.token)
            return receipt.kind == SYNC_TAKEN;
    }
    return false;
}

static int send_batch(struct work *work, size_t count)
{
    int error = is_over(work) ? ECANCELED : 0;
    for (size_t i = 0; i < count && !error; i++)
        if (!sync_is_opening(&work->batch[i]))
            error = send_entry(work, work->batch[i], NULL);
    return error ? error : flush_datagram(work);
}

/*
 * Send all records, and say whether that was a whole copy. A batch is read anew for each try, since
 * its connections may have changed.
 */
static int send_records(struct work *work)
{
    struct sync_records *records = work->recorder->records;
    const bool whole = sync_records_are_whole(records);
    const int64_t began = milliseconds_now();
    size_t start = 0, end = 0, total = 0, count;
    unsigned failures = 0;
    while ((count = sync_records_read(records, &end, work->batch,
                                      MAX(BATCH >> failures, LEAST_BATCH)))) {
        const int error = send_batch(work, count);
        if (error)
            return error;
        if (!work->batch_end.to) {
            uv_sleep(BATCH_PAUSE_MS);
        } else if (!await_receipt(work, failures)) {
            uv_sleep(failures * BATCH_PAUSE_MS);
            if (++failures == TRIES)
                work->batch_end.to = 0;
            end = start;
            continue;
        }
        failures = 0;
        start = end;
        total += count;
    }
    work->transfer->whole = whole && work->batch_end.to == work->transfer->listener;
    if (total)
        log_info(AREA_IPVS, "%zu connections were sent to the other directors in %" PRId64 " ms",
                 total, milliseconds_now() - began);
    return 0;
}

/* Pause for as long as the last round took, within limits. Return whether another round is due. */
static bool await_round(const struct sync_transfer *transfer, int64_t took)
{
    const int64_t now = milliseconds_now(), longest = INT64_C(20) * PAUSE_MS;
    if (now >= transfer->repeat_until || now >= transfer->deadline)
        return false;
    uv_sleep((unsigned)(took < PAUSE_MS ? PAUSE_MS : took > longest ? longest : took));
    return true;
}

static int send_rounds(struct work *work)
{
    struct sync_transfer *transfer = work->transfer;
    AUTO_FCLOSE FILE *list = ipvs_connections_open(NULL);
    if (!list)
        return errno;
    setvbuf(list, work->buffer, _IOFBF, sizeof work->buffer);
    work->list = list;
    compare_small_table(work);
    sync_records_pin(work->recorder->records, true);
    int error = send_records(work);
    sync_records_pin(work->recorder->records, false);
    if (error)
        return error;
    int64_t began = milliseconds_now();
    transfer->complete = true;
    uv_async_send(transfer->changed);
    while (!error && await_round(transfer, milliseconds_now() - began)) {
        began = milliseconds_now();
        error = send_changes(work, transfer->repeat_until + COMPARISON_MS);
    }
    return error;
}

static void log_failure(int error)
{
    log_warning(AREA_IPVS, "the connections cannot be sent to the other directors: %s",
                strerrordesc_np(error));
}

static void run_transfer(void *arg)
{
    struct sync_transfer *transfer = arg;
    struct snapshot *running = agent_running(transfer->agent);
    struct ipvs_reading *reading = NULL;
    struct work *work = xcalloc(1, sizeof *work);
    int error = ipvs_cache_read(transfer->cache, uv_hrtime(), READING_AGE_NS, &reading);
    if (!error) {
        work->transfer = transfer;
        work->recorder = transfer->recorder;
        work->batch_end = (struct sync_note){
            .kind = SYNC_BATCH_END, .token = (uint32_t)uv_hrtime(), .to = transfer->listener};
        sync_owners_make(&work->owners, &reading->index,
                         lookup_list(transfer->agent->schema, running, SERVERS));
        error = send_rounds(work);
        sync_owners_clear(&work->owners);
    }
    if (error && error != ECANCELED)
        log_failure(error);
    free(work);
    ipvs_reading_unref(reading);
    snapshot_unref(running);
    transfer->ended = true;
    uv_async_send(transfer->changed);
}

static void free_transfer(struct sync_transfer *transfer)
{
    ipvs_prefixes_clear(&transfer->foreign);
    free(transfer);
}

bool sync_transfer_start(struct sync_transfer *transfer)
{
    const int error = -uv_thread_create(&transfer->thread, run_transfer, transfer);
    if (error) {
        log_failure(error);
        free_transfer(transfer);
    }
    return !error;
}

void sync_transfer_finish(struct sync_transfer *transfer)
{
    uv_thread_join(&transfer->thread);
    free_transfer(transfer);
}
