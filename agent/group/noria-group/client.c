/*
 * The client of the private corosync: its process group (CPG), and the state of its links (cmap).
 */
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/group/noria-group/child.h"
#include "agent/group/pieces.h"
#include "agent/group/roster.h"
#include "base/array.h"
#include "base/library.h"
#include "base/milliseconds.h"
#include "distribution.h"

#define CONNECT_MS 20 /* the interval between attempts to connect */
#define BUSY_MS 1     /* the delay before retrying a packet that corosync has not accepted */
#define LINKS_MS 1000 /* the interval between polls of the links */

#define CPG_FUNCTIONS(X)                                                                           \
    X(cpg, cpg_model_initialize)                                                                   \
    X(cpg, cpg_local_get)                                                                          \
    X(cpg, cpg_join) X(cpg, cpg_fd_get) X(cpg, cpg_dispatch) X(cpg, cpg_mcast_joined)
#define CMAP_FUNCTIONS(X) X(cmap, cmap_initialize_map) X(cmap, cmap_get_uint8)

static struct {
    CPG_FUNCTIONS(LIBRARY_MEMBER)
} cpg;

static struct {
    CMAP_FUNCTIONS(LIBRARY_MEMBER)
} cmap;

static struct {
    cpg_handle_t handle;
    cmap_handle_t statistics;
    bool connected, held;
    int fd;
    struct pieces *pieces; /* NULL until the node has joined the process group */
    uint32_t watched[GROUP_MEMBERS_MAX];
    size_t watched_count;
    uint32_t link_mask;
    uint32_t links[2 * GROUP_MEMBERS_MAX]; /* as last reported to the agent */
    size_t ring_size;
    int64_t links_due;
} client;

void client_open_libraries(void)
{
    static const struct library_function of_cpg[] = {CPG_FUNCTIONS(LIBRARY_FUNCTION){NULL}};
    static const struct library_function of_cmap[] = {CMAP_FUNCTIONS(LIBRARY_FUNCTION){NULL}};
    static struct library libraries[] = {
        {.file = "libcpg.so.4", .package = NORIA_PACKAGE_LIBCPG, .functions = of_cpg},
        {.file = "libcmap.so.4", .package = NORIA_PACKAGE_LIBCMAP, .functions = of_cmap}};
    char error[256];
    for (size_t i = 0; i < COUNT(libraries); i++)
        if (!library_open(&libraries[i], error, sizeof(error)))
            child_fail("A library of corosync is missing: %s.", error);
}

static void send_numbers(enum ring_frame_kind kind, const uint32_t *numbers, size_t count)
{
    child_send((struct ring_frame){.kind = kind, .size = (uint32_t)(count * sizeof(*numbers))},
               numbers);
}

/* Links. */

static uint32_t links_to(uint32_t node)
{
    uint32_t mask = 0;
    for (unsigned link = 0; link < GROUP_LINKS_MAX; link++) {
        char key[64];
        uint8_t connected = 0;
        snprintf(key, sizeof(key), "stats.knet.node%u.link%u.connected", (unsigned)node, link);
        if (client.link_mask >> link & 1 &&
            cmap.cmap_get_uint8(client.statistics, key, &connected) == CS_OK && connected)
            mask |= 1U << link;
    }
    return mask;
}

static void look_at_links(void)
{
    uint32_t links[2 * GROUP_MEMBERS_MAX] = {0};
    client.links_due = milliseconds_now() + LINKS_MS;
    if (!client.statistics &&
        cmap.cmap_initialize_map(&client.statistics, CMAP_MAP_STATS) != CS_OK) {
        client.statistics = 0;
        return;
    }
    for (size_t i = 0; i < client.watched_count; i++) {
        links[2 * i] = client.watched[i];
        links[2 * i + 1] = links_to(client.watched[i]);
    }
    if (memcmp(links, client.links, sizeof(links)) != 0)
        send_numbers(RING_FRAME_LINKS, links, 2 * client.watched_count);
    memcpy(client.links, links, sizeof(links));
}

/*
 * Whether the state of the links must be polled. Polling is unnecessary if there is only one link
 * and all nodes are in the corosync ring, because corosync would report a failure of that link as a
 * change of the ring.
 */
static bool links_may_change(void)
{
    return client.watched_count &&
           (__builtin_popcount(client.link_mask) > 1 || client.ring_size <= client.watched_count);
}

void client_watch(uint32_t link_mask, const uint32_t *ids, size_t count)
{
    client.watched_count = count < GROUP_MEMBERS_MAX ? count : GROUP_MEMBERS_MAX;
    memcpy(client.watched, ids, client.watched_count * sizeof(*ids));
    client.link_mask = link_mask;
    if (client.pieces)
        look_at_links();
}

/* Callbacks for what corosync delivers. */

static void on_whole(void *arg, uint32_t sender, enum ring_channel channel, const void *data,
                     size_t size)
{
    child_send((struct ring_frame){RING_FRAME_MESSAGE, channel, sender, (uint32_t)size}, data);
}

static void on_packet(cpg_handle_t handle, const struct cpg_name *name, uint32_t node, uint32_t pid,
                      void *packet, size_t size)
{
    if (!pieces_receive(client.pieces, node, packet, size))
        child_fail("noria-group has run out of memory.");
}

static bool is_among(uint32_t node, const struct cpg_address *list, size_t count)
{
    while (count && list[count - 1].nodeid != node)
        count--;
    return count;
}

/* Report the present members to the agent, leaving out those listed in 'without'. */
static void send_present(const struct cpg_address *members, size_t count,
                         const struct cpg_address *without, size_t without_count)
{
    uint32_t ids[CPG_MEMBERS_MAX];
    size_t told = 0;
    for (size_t i = 0; i < count && told < CPG_MEMBERS_MAX; i++)
        if (!is_among(members[i].nodeid, without, without_count))
            ids[told++] = members[i].nodeid;
    send_numbers(RING_FRAME_PRESENT, ids, told);
}

static void on_members(cpg_handle_t handle, const struct cpg_name *name,
                       const struct cpg_address *members, size_t count,
                       const struct cpg_address *left, size_t left_count,
                       const struct cpg_address *joined, size_t joined_count)
{
    for (size_t i = 0; i < left_count; i++)
        pieces_forget(client.pieces, left[i].nodeid);
    /* A node that has restarted can be in both 'left' and 'joined'. Report it as gone first. */
    if (left_count && joined_count)
        send_present(members, count, joined, joined_count);
    if (joined_count)
        pieces_forget(client.pieces, 0);
    send_present(members, count, NULL, 0);
}

static void on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count,
                    const uint32_t *nodes)
{
    client.ring_size = count;
    look_at_links();
    send_numbers(RING_FRAME_RING, nodes, count);
}

void client_dispatch(void)
{
    cs_error_t error = cpg.cpg_dispatch(client.handle, CS_DISPATCH_ALL);
    if (error == CS_OK || error == CS_ERR_TRY_AGAIN)
        return;
    corosync_reap();
    child_fail("corosync has ended, or closed its connection (error %d).", error);
}

/* Sending. */

void client_queue(uint32_t channel, void *data, size_t size)
{
    if (!client.pieces)
        free(data);
    else if (!pieces_queue(client.pieces, channel, data, size))
        child_fail("noria-group has run out of memory.");
}

/*
 * Send the queued packets, as far as flow control allows. Return false if corosync is busy and some
 * packets remain.
 */
static bool send_packets(void)
{
    struct iovec part;
    while ((part.iov_base = (void *)pieces_next(client.pieces, &part.iov_len))) {
        cs_error_t error = cpg.cpg_mcast_joined(client.handle, CPG_TYPE_AGREED, &part, 1);
        if (error == CS_ERR_TRY_AGAIN)
            return false;
        if (error != CS_OK)
            child_fail("corosync has ended, or takes no message (error %d).", error);
        pieces_sent(client.pieces);
    }
    return true;
}

/* Connect to corosync and join the process group. Return true on success. */
static bool join(void)
{
    static const struct cpg_name name = {5, "noria"};
    cpg_model_v1_data_t model = {CPG_MODEL_V1, on_packet, on_members, on_ring,
                                 CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
    unsigned self;
    client.connected =
        client.connected || cpg.cpg_model_initialize(&client.handle, CPG_MODEL_V1,
                                                     (cpg_model_data_t *)&model, NULL) == CS_OK;
    if (!client.connected || cpg.cpg_local_get(client.handle, &self) != CS_OK ||
        cpg.cpg_fd_get(client.handle, &client.fd) != CS_OK ||
        cpg.cpg_join(client.handle, &name) != CS_OK)
        return false;
    if (!(client.pieces = pieces_new(self, on_whole, NULL)))
        child_fail("noria-group has run out of memory.");
    return true;
}

void client_hold(bool held)
{
    client.held = held;
}

int client_poll(int *fd)
{
    if (client.held)
        return -1;
    if (!client.pieces && !join())
        return CONNECT_MS;
    *fd = client.fd;
    if (!send_packets())
        return BUSY_MS;
    if (!links_may_change())
        return -1;
    if (milliseconds_now() >= client.links_due)
        look_at_links();
    const int64_t rest = client.links_due - milliseconds_now();
    return rest > 0 ? (int)rest : 0;
}
