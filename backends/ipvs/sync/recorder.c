#include "backends/ipvs/sync/recorder.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_packet.h>
#include <linux/sock_diag.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "agent/program/kept_socket.h"
#include "backends/ipvs/kernel/area.h"
#include "base/array.h"
#include "base/cleanup.h"
#include "base/milliseconds.h"
#include "privilege/privilege.h"

#define SWEEP_MS 20000
#define READS_IN_A_ROW 256

/* What only the thread uses. */
struct work {
    struct sync_recorder *recorder;
    uint16_t daemon_port, next_id; /* of the master daemon's packets */
    uint32_t channel_drops;
    uint64_t daemon_drops; /* at the end of the last batch */
    unsigned batch;        /* the datagrams that other agents have sent since then */
    uint8_t packet[UINT16_MAX];
};

static void record_datagram(const struct sync_recorder *recorder, const uint8_t *datagram,
                            size_t size, enum sync_source source)
{
    struct sync_entry entries[UINT8_MAX];
    size_t count;
    if (!sync_read_datagram(datagram, size, entries, &count))
        sync_records_note_gap(recorder->records);
    for (size_t i = 0; i < count; i++)
        sync_records_put(recorder->records, &entries[i], source);
}

/* Both versions of the format have the sync ID in the same place. */
static bool has_own_id(const struct sync_recorder *recorder, const uint8_t *datagram, size_t size)
{
    return size >= sizeof(struct sync_header) &&
           datagram[offsetof(struct sync_header, sync_id)] == recorder->channel.sync_id;
}

/*
 * The tap misses what the node's firewall or the interface's queue drops. The daemon's socket is
 * connected, so its IPv4 packets have consecutive IDs.
 */
static void check_sequence(struct work *work, size_t ip_size)
{
    struct iphdr ip;
    struct udphdr udp;
    memcpy(&ip, work->packet, sizeof ip);
    memcpy(&udp, work->packet + ip_size, sizeof udp);
    if (ip.version == 4 && udp.source == work->daemon_port && ntohs(ip.id) != work->next_id)
        sync_records_note_gap(work->recorder->records);
    work->daemon_port = udp.source;
    work->next_id = ntohs(ip.id) + 1;
}

/* Return whether a packet has come. */
static bool read_tap(struct work *work)
{
    const uint8_t *packet = work->packet;
    const ssize_t size = recv(work->recorder->tap, work->packet, sizeof work->packet, MSG_DONTWAIT);
    const size_t ip = *packet >> 4 == 6 ? sizeof(struct ip6_hdr) : (size_t)(*packet & 0xf) * 4;
    const size_t start = ip + sizeof(struct udphdr);
    if (size > (ssize_t)start && has_own_id(work->recorder, packet + start, (size_t)size - start)) {
        check_sequence(work, ip);
        record_datagram(work->recorder, packet + start, (size_t)size - start, SYNC_FROM_DAEMON);
    }
    return size >= 0;
}

/* A batch counts if all its datagrams have come, and the backup daemon has read them. */
static void confirm_batch(struct work *work, const struct sync_note *note)
{
    const struct sync_channel *channel = &work->recorder->channel;
    const uint64_t drops = work->daemon_drops;
    const bool taken = sync_channel_await_daemon(channel, &work->daemon_drops) &&
                       work->daemon_drops == drops && work->batch == note->count;
    sync_send_note(channel, taken ? SYNC_TAKEN : SYNC_MISSED, note->token);
}

static void take_note(struct work *work, const struct sync_note *note)
{
    const struct sync_recorder *recorder = work->recorder;
    if (note->kind == SYNC_BATCH_END) {
        if (note->to == recorder->channel.agent)
            confirm_batch(work, note);
        work->batch = 0;
        return;
    }
    const bool is_receipt = note->kind == SYNC_TAKEN || note->kind == SYNC_MISSED;
    if (write(is_receipt ? recorder->receipts[1] : recorder->notes[1], note, sizeof *note) < 0)
        log_debug(AREA_IPVS, "a note of another director is dropped");
}

/* Return whether a datagram has come. */
static bool read_channel(struct work *work)
{
    const struct sync_recorder *recorder = work->recorder;
    union socket_address from = {0};
    struct sync_note note;
    const ssize_t size = recvfrom(recorder->channel.fd, work->packet, sizeof work->packet, 0,
                                  &from.any, &(socklen_t){sizeof from});
    if (size < 0 || !has_own_id(recorder, work->packet, (size_t)size))
        return size >= 0;
    /* Agents send from the group's port, and daemons from any other. */
    const bool from_agent =
        socket_address_port(&from) == socket_address_port(&recorder->channel.group);
    if (sync_read_note(work->packet, (size_t)size, &note)) {
        take_note(work, &note);
    } else if (recorder->receives) {
        record_datagram(recorder, work->packet, (size_t)size,
                        from_agent ? SYNC_FROM_TABLE : SYNC_FROM_DAEMON);
        work->batch += from_agent;
    }
    return true;
}

static void check_drops(struct work *work)
{
    const struct sync_recorder *recorder = work->recorder;
    uint32_t memory[SK_MEMINFO_VARS] = {0};
    struct tpacket_stats tapped = {0}; /* since the last reading */
    getsockopt(recorder->channel.fd, SOL_SOCKET, SO_MEMINFO, memory, &(socklen_t){sizeof memory});
    getsockopt(recorder->tap, SOL_PACKET, PACKET_STATISTICS, &tapped, &(socklen_t){sizeof tapped});
    if (tapped.tp_drops || memory[SK_MEMINFO_DROPS] != work->channel_drops)
        sync_records_note_gap(recorder->records);
    work->channel_drops = memory[SK_MEMINFO_DROPS];
}

static void run_recorder(void *arg)
{
    struct sync_recorder *recorder = arg;
    AUTO_FREE struct work *work = xcalloc(1, sizeof *work);
    struct pollfd fds[] = {
        {recorder->stop, POLLIN, 0}, {recorder->tap, POLLIN, 0}, {recorder->channel.fd, POLLIN, 0}};
    work->recorder = recorder;
    if (sync_channel_await_daemon(&recorder->channel, &work->daemon_drops))
        sync_records_note_gap(recorder->records); /* Nobody has recorded for the backup daemon. */
    for (int64_t swept = milliseconds_now(); !fds[0].revents; poll(fds, COUNT(fds), SWEEP_MS)) {
        for (int i = 0; fds[1].revents && i < READS_IN_A_ROW; i++)
            if (!read_tap(work))
                break;
        for (int i = 0; fds[2].revents && i < READS_IN_A_ROW; i++)
            if (!read_channel(work))
                break;
        check_drops(work);
        if (milliseconds_now() - swept >= SWEEP_MS) {
            sync_records_sweep(recorder->records, 0);
            sync_records_age_gaps(recorder->records, recorder->tap >= 0 ? recorder->period : 0);
            swept = milliseconds_now();
        }
    }
}

/* The tap of the last agent has queued all that the master daemon has sent since. */
static void open_tap(struct sync_recorder *recorder, uint16_t port, unsigned interface)
{
    AUTO_FREE char *name = xformat("sync-tap-%u-%u", interface, port);
    recorder->tap = kept_socket_take(name);
    if (recorder->tap >= 0)
        return;
    sync_records_note_gap(recorder->records);
    recorder->tap = privilege_open_sync_tap(interface, port);
    if (recorder->tap < 0) {
        log_warning(
            AREA_IPVS,
            "the sync daemon cannot be recorded, so a large connection table is slow to send: %s",
            strerrordesc_np(errno));
        return;
    }
    privilege_enlarge_buffer(recorder->tap);
    kept_socket_give(name, recorder->tap);
}

static void free_recorder(struct sync_recorder *recorder)
{
    const int fds[] = {recorder->channel.fd, recorder->tap,      recorder->stop,
                       recorder->notes[0],   recorder->notes[1], recorder->receipts[0],
                       recorder->receipts[1]};
    for (size_t i = 0; i < COUNT(fds); i++)
        if (fds[i] >= 0)
            close(fds[i]);
    if (recorder->records)
        sync_records_close(recorder->records);
    free(recorder);
}

static int start_recorder(struct sync_recorder *recorder, const struct ipvs_daemon *daemon,
                          unsigned interface, const char *run_dir)
{
    const int error = sync_channel_open(&recorder->channel, daemon, interface);
    if (error)
        return error;
    privilege_enlarge_buffer(recorder->channel.fd);
    recorder->stop = eventfd(0, EFD_CLOEXEC);
    if (recorder->stop < 0 || pipe2(recorder->notes, O_NONBLOCK | O_CLOEXEC) ||
        pipe2(recorder->receipts, O_NONBLOCK | O_CLOEXEC))
        return errno;
    recorder->records = sync_records_open(run_dir);
    if (!recorder->records)
        return errno;
    open_tap(recorder, daemon->port, interface);
    return -uv_thread_create(&recorder->thread, run_recorder, recorder);
}

struct sync_recorder *sync_recorder_begin(const struct ipvs_daemon *daemon, unsigned interface,
                                          const char *run_dir)
{
    struct sync_recorder *recorder = xcalloc(1, sizeof *recorder);
    *recorder =
        (struct sync_recorder){.notes = {-1, -1}, .receipts = {-1, -1}, .tap = -1, .stop = -1};
    const int error = start_recorder(recorder, daemon, interface, run_dir);
    if (!error)
        return recorder;
    free_recorder(recorder);
    errno = error;
    return NULL;
}

void sync_recorder_end(struct sync_recorder *recorder)
{
    eventfd_write(recorder->stop, 1);
    uv_thread_join(&recorder->thread);
    free_recorder(recorder);
}

void sync_recorder_remove(const char *run_dir)
{
    AUTO_FREE char *path = xformat("%s/" SYNC_RECORDS_FILE, run_dir);
    unlink(path);
    kept_socket_remove();
}
