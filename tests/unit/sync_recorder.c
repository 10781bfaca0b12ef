/*
 * The recorder's thread, on the loopback of a namespace. The test plays the sync daemons and the
 * other agent, or lets the recorder confirm a transfer. Each datagram passes the tap, and then
 * arrives at the channel.
 */
/* NOLINTNEXTLINE(bugprone-suspicious-include): send_records() is static, and needs no IPVS */
#include "backends/ipvs/sync/transfer.c"

#include <arpa/inet.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cmocka.h>

#define PORTS 2
#define PER_DATAGRAM 20
#define PATIENCE_MS 20000

/* The recorder calls uv_thread_create(), so ThreadSanitizer runs this test. */
#define AWAIT(condition)                                                                           \
    for (int waited = 0; !(condition); waited++, uv_sleep(1))                                      \
    assert_true(waited < PATIENCE_MS)

static const struct ipvs_daemon settings = {
    true, "lo", .sync_id = 51, .ttl = 1, .port = 8848, .family = AF_INET, .group = {224, 0, 0, 81}};

static char folder[] = "/tmp/noria-recorder.XXXXXX";
static struct sync_recorder *recorder;
static struct sync_channel backups[PORTS]; /* The first also sends as the other agent. */
static int masters[PORTS];
static uint32_t clients;

static int begin(void **state)
{
    for (int i = 0; i < PORTS; i++) {
        struct ipvs_daemon daemon = settings;
        daemon.port += i;
        assert_int_equal(sync_channel_open(&backups[i], &daemon, 1), 0);
        masters[i] = socket(AF_INET, SOCK_DGRAM, 0);
        setsockopt(masters[i], SOL_SOCKET, SO_BINDTODEVICE, "lo", 3);
        setsockopt(masters[i], IPPROTO_IP, IP_MULTICAST_LOOP, &(int){0}, sizeof(int));
        assert_int_equal(connect(masters[i], &backups[i].group.any, sizeof backups[i].group.v4), 0);
    }
    recorder = sync_recorder_begin(&settings, 1, folder);
    return !recorder;
}

static int end(void **state)
{
    sync_recorder_end(recorder);
    sync_recorder_remove(folder);
    for (int i = 0; i < PORTS; i++) {
        close(backups[i].fd);
        close(masters[i]);
    }
    return 0;
}

/* Send new connections as the master daemon, or with the port -1 as the other agent. */
static void send_connections(int port)
{
    struct sync_datagram datagram = {0};
    struct sync_entry entry = {.client = {AF_INET, .port = 1024}, .protocol = IPPROTO_UDP};
    for (int i = 0; i < PER_DATAGRAM; i++, clients++) {
        memcpy(entry.client.address, &clients, sizeof clients);
        sync_append_entry(&datagram, &entry, NULL);
    }
    const size_t size = sizeof datagram.header + datagram.used;
    datagram.header = sync_make_header(settings.sync_id, PER_DATAGRAM, size);
    if (port < 0)
        assert_int_equal(sync_channel_send(&backups[0], &datagram, size), 0);
    else
        assert_int_equal(send(masters[port], &datagram, size, 0), size);
}

/* Let the backup daemon read its socket. Return whether the recorder has passed a note on. */
static bool has_read_note(int pipe, struct sync_note *note)
{
    char datagram[SYNC_DATAGRAM_SIZE];
    while (recv(backups[0].fd, datagram, sizeof datagram, 0) > 0)
        continue;
    return read(pipe, note, sizeof *note) == sizeof *note;
}

static void tell_count(uint32_t count)
{
    struct sync_note note = {SYNC_PRESENT, .count = count};
    sync_send_whole_note(&backups[0], note);
    AWAIT(has_read_note(recorder->notes[0], &note));
}

static void the_tap_records_and_counts_each_port(void **state)
{
    recorder->sends = true;
    const uint32_t before = sync_tap_count(&recorder->tap);
    for (int i = 0; i < 100; i++) {
        send_connections(i % PORTS);
        sync_records_sweep(recorder->records, 0);
    }
    assert_int_equal(sync_tap_count(&recorder->tap) - before, 100);
    AWAIT(sync_records_count(recorder->records) == (size_t)100 * PER_DATAGRAM);
    sync_records_close_gaps(recorder->records, sync_records_begin_epoch(recorder->records));
    /* A restarted daemon sends from another port. */
    assert_int_equal(connect(masters[0], &(struct sockaddr){AF_UNSPEC}, sizeof(struct sockaddr)),
                     0);
    setsockopt(masters[0], SOL_SOCKET, SO_BINDTODEVICE, "lo", 3);
    assert_int_equal(connect(masters[0], &backups[0].group.any, sizeof backups[0].group.v4), 0);
    send_connections(0);
    AWAIT(sync_tap_count(&recorder->tap) - before == 102);
    assert_false(sync_records_are_whole(recorder->records));
}

/* A digit is a datagram of the batch, and 'E' its end. The recorder's receipts come back to it. */
static void a_batch_is_confirmed_if_each_datagram_has_come(void **state)
{
    static const struct {
        const char *arrivals;
        enum sync_note_kind receipt;
    } cases[] = {
        {"012E", SYNC_TAKEN},    {"02E", SYNC_MISSED},   {"001122EE", SYNC_TAKEN},
        {"0022EE", SYNC_MISSED}, {"10E2", SYNC_TAKEN},   {"012E012E", SYNC_TAKEN},
        {"E012", SYNC_TAKEN},    {"0123E", SYNC_MISSED},
    };
    recorder->receives = true;
    for (uint32_t i = 0; i < COUNT(cases); i++) {
        struct sync_note note = {SYNC_BATCH_END, i + 1, .to = recorder->channel.agent, 3};
        for (const char *arrival = cases[i].arrivals; *arrival; arrival++) {
            clients = 1000 * i + PER_DATAGRAM * (uint32_t)(*arrival - '0');
            if (*arrival == 'E')
                sync_send_whole_note(&backups[0], note);
            else
                send_connections(-1);
        }
        AWAIT(has_read_note(recorder->receipts[0], &note));
        assert_int_equal(note.token, i + 1);
        assert_int_equal(note.kind, cases[i].receipt);
    }
}

/* The recorder is the transfer's listener. Without a backup daemon, it confirms nothing. */
static void a_copy_is_whole_only_with_the_receipts(void **state)
{
    const struct sync_entry entry = {.protocol = IPPROTO_UDP, .timeout = 100};
    sync_records_put(recorder->records, &entry, SYNC_FROM_TABLE);
    close(backups[0].fd);
    for (int has_daemon = 0; has_daemon <= 1; has_daemon++) {
        struct sync_transfer transfer = {.listener = recorder->channel.agent,
                                         .deadline = INT64_MAX};
        struct work work = {
            &transfer,
            recorder,
            {&(struct ipvs_index){0}},
            .batch_end = {SYNC_BATCH_END, 100 * has_daemon, .to = transfer.listener}};
        if (has_daemon)
            assert_int_equal(sync_channel_open(&backups[0], &settings, 1), 0);
        sync_records_close_gaps(recorder->records, sync_records_begin_epoch(recorder->records));
        assert_int_equal(send_records(&work), 0);
        assert_int_equal(transfer.whole, has_daemon);
    }
}

static void a_count_shows_a_loss_on_any_port(void **state)
{
    recorder->receives = true;
    tell_count(SYNC_NO_MASTER);
    assert_int_equal(recorder->heard_at, 0); /* Standbys do not confirm each other. */
    for (int i = 0; i < 3; i++) /* The first look at the daemon follows the first note. */
        tell_count(1);
    for (uint32_t sent = 2; sent < 10; sent++) {
        send_connections((int)sent % PORTS);
        tell_count(sent);
    }
    assert_false(recorder->has_lost);
    tell_count(10);
    tell_count(10);
    assert_true(recorder->has_lost);
}

static void a_full_socket_of_the_daemon_is_a_loss(void **state)
{
    recorder->receives = true;
    tell_count(0);
    tell_count(0);
    setsockopt(backups[1].fd, SOL_SOCKET, SO_RCVBUF, &(int){1}, sizeof(int));
    for (int i = 0; i < 20; i++)
        send_connections(1);
    AWAIT(recorder->has_lost);
}

static int raise_loopback(void **state)
{
    struct ifreq link = {.ifr_name = "lo", .ifr_flags = IFF_UP | IFF_MULTICAST};
    const int fd = socket(AF_INET, SOCK_DGRAM, 0);
    return ioctl(fd, SIOCSIFFLAGS, &link) || close(fd);
}

static void needs_a_namespace(void **state)
{
    skip();
}

int main(void)
{
    const struct CMUnitTest skipped[] = {cmocka_unit_test(needs_a_namespace)};
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_tap_records_and_counts_each_port, begin, end),
        cmocka_unit_test_setup_teardown(a_batch_is_confirmed_if_each_datagram_has_come, begin, end),
        cmocka_unit_test_setup_teardown(a_copy_is_whole_only_with_the_receipts, begin, end),
        cmocka_unit_test_setup_teardown(a_count_shows_a_loss_on_any_port, begin, end),
        cmocka_unit_test_setup_teardown(a_full_socket_of_the_daemon_is_a_loss, begin, end),
    };
    if (unshare(CLONE_NEWNET) && unshare(CLONE_NEWUSER | CLONE_NEWNET))
        return cmocka_run_group_tests(skipped, NULL, NULL);
    if (!mkdtemp(folder))
        return 1;
    const int failed = cmocka_run_group_tests(tests, raise_loopback, NULL);
    return rmdir(folder) || failed;
}
