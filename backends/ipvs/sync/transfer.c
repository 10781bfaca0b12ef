#include "backends/ipvs/sync/transfer.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/sync/owners.h"
#include "base/hash_table.h"
#include "base/milliseconds.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/*
 * The pace: at most 50,000 connections a second. Nothing is acknowledged, and the default buffer of
 * a receiver's socket holds about ten such bursts of IPv4.
 */
#define BURST 250
#define PAUSE_MS 5

#define FULL_SOCKET_MS 1000
#define READING_AGE_NS 1000000000

/*
 * Older kernels walk the table from its start for each read(2), and return at most a page. stdio
 * would ask /proc for a quarter of that.
 */
#define READ_SIZE 65536

/* The record of what has been sent takes at most 8 MB. What finds no slot is sent in each round. */
#define SLOTS (1 << 20)
#define PROBES 8
#define STATE_BITS 4

/* What only the transfer's thread uses. */
struct work {
    struct sync_transfer *transfer;
    struct sync_owners owners;
    struct sync_datagram datagram;
    size_t count;      /* the connections sent */
    int64_t burst_end; /* the time before which the next burst must not begin */
    char buffer[READ_SIZE];
    uint64_t sent[SLOTS]; /* a connection's hash, with its state in the lowest bits */
};

/*
 * Record a connection, and return whether it is new or has a new state. A repetition could
 * overwrite the state that the next master has seen meanwhile.
 */
static bool record_change(struct work *work, const struct ipvs_connection *connection,
                          const struct sync_entry *entry)
{
    const struct ipvs_end ends[] = {connection->client, connection->virtual, connection->real};
    const uint64_t hash =
        hash_bytes(hash_text(entry->protocol, connection->data), ends, sizeof ends) >> STATE_BITS;
    const uint64_t record = hash << STATE_BITS | entry->state;
    for (size_t i = 0; i < PROBES; i++) {
        uint64_t *slot = &work->sent[(hash + i) % SLOTS];
        if (*slot == record)
            return false;
        if (!*slot || *slot >> STATE_BITS == hash) {
            *slot = record;
            break;
        }
    }
    return true;
}

static int flush_datagram(struct work *work)
{
    const struct sync_channel *channel = &work->transfer->channel;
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
    return error;
}

static int send_entry(struct work *work, const struct ipvs_connection *connection,
                      const struct sync_entry *entry)
{
    int error = 0;
    while (!error && !sync_append_entry(&work->datagram, connection, entry))
        error = flush_datagram(work);
    if (++work->count % BURST == 0) {
        const int64_t rest = work->burst_end - milliseconds_now();
        uv_sleep(rest > 1 ? (unsigned)rest : 1);
        work->burst_end = milliseconds_now() + PAUSE_MS;
    }
    return error;
}

static bool is_foreign(const struct sync_transfer *transfer, const struct ipvs_end *virtual)
{
    const struct ip_address address = ip_of_octets(virtual->family, virtual->address);
    return ipvs_prefixes_have(&transfer->foreign, &address);
}

/* Return 0 or an errno, which is ECANCELED after the deadline. */
static int send_round(struct work *work, FILE *list)
{
    const struct sync_transfer *transfer = work->transfer;
    /* Only a further round would correct the state of a handshake. */
    const bool with_handshakes = milliseconds_now() < transfer->repeat_until;
    struct ipvs_connection connection;
    struct sync_entry entry;
    int error = 0;
    if (fseek(list, 0, SEEK_SET))
        return errno;
    for (size_t line = 0; !error && ipvs_connections_next(list, &connection); line++) {
        if (line % BURST == 0 && milliseconds_now() >= transfer->deadline)
            return ECANCELED;
        if (!is_foreign(transfer, &connection.virtual) && sync_begin_entry(&connection, &entry) &&
            (with_handshakes || !entry.opening) &&
            sync_complete_entry(&work->owners, &connection, &entry) &&
            record_change(work, &connection, &entry))
            error = send_entry(work, &connection, &entry);
    }
    return error ? error : ferror(list) ? EIO : flush_datagram(work);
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
    int64_t began = milliseconds_now();
    int error = send_round(work, list);
    if (error)
        return error;
    if (work->count)
        log_info(AREA_IPVS, "%zu connections were sent to the other directors in %" PRId64 " ms",
                 work->count, milliseconds_now() - began);
    transfer->complete = true;
    uv_async_send(transfer->changed);
    while (!error && await_round(transfer, milliseconds_now() - began)) {
        began = milliseconds_now();
        error = send_round(work, list);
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
    if (transfer->channel.fd >= 0)
        close(transfer->channel.fd);
    ipvs_prefixes_clear(&transfer->foreign);
    free(transfer);
}

bool sync_transfer_start(struct sync_transfer *transfer, const struct sync_channel *channel)
{
    transfer->channel = *channel;
    transfer->channel.fd = fcntl(channel->fd, F_DUPFD_CLOEXEC, 0);
    const int error = transfer->channel.fd < 0
                          ? errno
                          : -uv_thread_create(&transfer->thread, run_transfer, transfer);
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
