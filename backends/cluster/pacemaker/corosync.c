/*
 * A connection to corosync: its quorum service, its configuration map and its statistics.
 */
#include "backends/cluster/pacemaker/corosync.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"

static void on_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t ring, uint32_t count,
                      uint32_t *members)
{
    const void *context = NULL;
    if (corosync_library()->quorum_context_get(handle, &context) != CS_OK || !context ||
        count > COROSYNC_MEMBERS)
        return;
    struct corosync *corosync = (struct corosync *)context;
    corosync->told = corosync->known = true;
    corosync->quorate = quorate;
    corosync->member_count = count;
    memcpy(corosync->members, members, count * sizeof(*members));
}

/*
 * The callback is empty because only the event's arrival matters: the whole state is then read
 * again.
 */

static void on_link(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
                    struct cmap_notify_value now, struct cmap_notify_value before, void *arg)
{
}

static void on_key(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char *key,
                   struct cmap_notify_value now, struct cmap_notify_value before, void *arg)
{
    struct corosync *corosync = arg;
    corosync->renewed = corosync->renewed || starts_with(key, "nodelist.");
}

/*
 * Subscribe to the "connected" key of each link of each node, one key at a time: corosync reports a
 * change of a link only to subscribers of that exact key. Only the knet transport has these keys.
 */
static void track_links(struct corosync *corosync)
{
    const struct corosync_library *library = corosync->library;
    char key[CMAP_KEYNAME_MAXLEN + 1];
    cmap_iter_handle_t iterator;
    cmap_track_handle_t track;
    if (library->cmap_iter_init(corosync->statistics, "stats.knet.node", &iterator) != CS_OK)
        return;
    while (library->cmap_iter_next(corosync->statistics, iterator, key, NULL, NULL) == CS_OK) {
        const char *name = strrchr(key, '.');
        if (!strcmp(name, ".connected"))
            library->cmap_track_add(corosync->statistics, key,
                                    CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY, on_link,
                                    NULL, &track);
    }
    library->cmap_iter_finalize(corosync->statistics, iterator);
}

bool corosync_connect(struct corosync *corosync)
{
    static const char *const prefixes[] = {"nodelist.", "runtime.members.", "totem.cluster_name"};
    const struct corosync_library *library = corosync->library;
    quorum_callbacks_t quorum = {.quorum_notify_fn = on_quorum};
    votequorum_callbacks_t votes = {0};
    cmap_track_handle_t track;
    uint32_t type;
    if (library->cmap_initialize_map(&corosync->map, CMAP_MAP_ICMAP) != CS_OK)
        return false;
    if (library->cmap_initialize_map(&corosync->statistics, CMAP_MAP_STATS) != CS_OK)
        goto no_statistics;
    if (library->quorum_initialize(&corosync->quorum, &quorum, &type) != CS_OK)
        goto no_quorum;
    corosync->connected = true;
    corosync->told = corosync->known = false;
    corosync->votes = library->votequorum_initialize(&corosync->votequorum, &votes) == CS_OK;
    for (size_t i = 0; i < COUNT(prefixes); i++)
        library->cmap_track_add(corosync->map, prefixes[i],
                                CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY |
                                    CMAP_TRACK_PREFIX,
                                on_key, corosync, &track);
    track_links(corosync);
    library->quorum_context_set(corosync->quorum, corosync);
    if (library->quorum_trackstart(corosync->quorum, CS_TRACK_CHANGES) == CS_OK)
        return true;
    corosync_disconnect(corosync);
    return false;
no_quorum:
    library->cmap_finalize(corosync->statistics);
no_statistics:
    library->cmap_finalize(corosync->map);
    return false;
}

void corosync_disconnect(struct corosync *corosync)
{
    const struct corosync_library *library = corosync->library;
    if (!corosync->connected)
        return;
    if (corosync->votes)
        library->votequorum_finalize(corosync->votequorum);
    library->quorum_finalize(corosync->quorum);
    library->cmap_finalize(corosync->statistics);
    library->cmap_finalize(corosync->map);
    corosync->connected = corosync->votes = false;
}

void corosync_descriptors(const struct corosync *corosync, struct pollfd fds[COROSYNC_DESCRIPTORS])
{
    const struct corosync_library *library = corosync->library;
    for (size_t i = 0; i < COROSYNC_DESCRIPTORS; i++)
        fds[i] = (struct pollfd){.fd = -1, .events = POLLIN};
    if (!corosync->connected)
        return;
    library->quorum_fd_get(corosync->quorum, &fds[0].fd);
    library->cmap_fd_get(corosync->map, &fds[1].fd);
    library->cmap_fd_get(corosync->statistics, &fds[2].fd);
}

/*
 * Return whether a dispatch succeeded: it either handled an event, or found none on a working
 * connection.
 */
static bool is_well(cs_error_t error, const struct pollfd *fd)
{
    return error == CS_OK || (error == CS_ERR_TRY_AGAIN && fd->revents == POLLIN);
}

/*
 * Handle only one event from each source, so that a burst on one source does not delay the others.
 */
bool corosync_dispatch(struct corosync *corosync, const struct pollfd fds[COROSYNC_DESCRIPTORS])
{
    const struct corosync_library *library = corosync->library;
    static const cs_dispatch_flags_t one = CS_DISPATCH_ONE_NONBLOCKING;
    if ((fds[0].revents && !is_well(library->quorum_dispatch(corosync->quorum, one), &fds[0])) ||
        (fds[1].revents && !is_well(library->cmap_dispatch(corosync->map, one), &fds[1])) ||
        (fds[2].revents && !is_well(library->cmap_dispatch(corosync->statistics, one), &fds[2])))
        return false;
    if (!corosync->renewed)
        return true;
    corosync->renewed = false;
    corosync_disconnect(corosync);
    return corosync_connect(corosync);
}

bool corosync_ping(struct corosync *corosync, bool *news)
{
    int quorate;
    struct votequorum_info info;
    *news = corosync->votes &&
            corosync->library->votequorum_getinfo(corosync->votequorum, 0, &info) == CS_OK &&
            info.flags != corosync->vote_flags;
    return corosync->library->quorum_getquorate(corosync->quorum, &quorate) == CS_OK;
}

/* Reading corosync's state. */

/*
 * Handle a pending quorum event. This is called before each query, so that a membership change does
 * not have to wait until all queries are done.
 */
static void attend(struct corosync *corosync)
{
    const struct corosync_library *library = corosync->library;
    struct pollfd quorum = {.events = POLLIN};
    if (library->quorum_fd_get(corosync->quorum, &quorum.fd) == CS_OK && poll(&quorum, 1, 0) > 0)
        library->quorum_dispatch(corosync->quorum, CS_DISPATCH_ONE_NONBLOCKING);
    corosync->outdated = corosync->outdated || corosync->told;
    corosync->between(corosync, corosync->arg);
}

static uint32_t number_of(struct corosync *corosync, cmap_handle_t map, const char *key)
{
    uint32_t number = 0;
    attend(corosync);
    return corosync->library->cmap_get_uint32(map, key, &number) == CS_OK ? number : 0;
}

/*
 * Return the string value of a key in corosync's configuration map, or NULL. The state owns the
 * string.
 */
static const char *text_of(struct corosync *corosync, struct cluster_state *state, const char *key)
{
    char *text = NULL;
    attend(corosync);
    if (corosync->library->cmap_get_string(corosync->map, key, &text) != CS_OK)
        return NULL;
    const char *copy = cluster_text(state, text);
    free(text);
    return copy;
}

/*
 * Advance the iterator to the next key of the form "PREFIX<number>.<what>", and store its number.
 * @return Whether there is such a key.
 */
static bool next_key(struct corosync *corosync, cmap_handle_t map, cmap_iter_handle_t iterator,
                     const char *prefix, const char *what, uint32_t *number)
{
    char key[CMAP_KEYNAME_MAXLEN + 1];
    while (corosync->library->cmap_iter_next(map, iterator, key, NULL, NULL) == CS_OK) {
        char *end;
        attend(corosync);
        *number = (uint32_t)strtoul(key + strlen(prefix), &end, 10);
        if (*end == '.' && !strcmp(end + 1, what))
            return true;
    }
    return false;
}

/* Add a node to the state. Until its name is known, its ID serves as its name. */
static struct cluster_node *add_node(struct cluster_state *state, uint32_t id, const char *name)
{
    char number[16];
    snprintf(number, sizeof(number), "%u", id);
    struct cluster_node *node = cluster_node(state, name ? name : number);
    node->id = id;
    node->member = CLUSTER_NO;
    return node;
}

static void read_configured(struct corosync *corosync, struct cluster_state *state)
{
    static const char prefix[] = "nodelist.node.";
    const struct corosync_library *library = corosync->library;
    uint32_t place, local = UINT32_MAX;
    cmap_iter_handle_t iterator;
    char key[64];
    library->cmap_get_uint32(corosync->map, "nodelist.local_node_pos", &local);
    if (library->cmap_iter_init(corosync->map, prefix, &iterator) != CS_OK)
        return;
    while (next_key(corosync, corosync->map, iterator, prefix, "nodeid", &place)) {
        snprintf(key, sizeof(key), "%s%u.name", prefix, place);
        const char *name = text_of(corosync, state, key);
        snprintf(key, sizeof(key), "%s%u.nodeid", prefix, place);
        struct cluster_node *node = add_node(state, number_of(corosync, corosync->map, key), name);
        node->local = place == local;
        for (unsigned link = 0; link < 8; link++) {
            snprintf(key, sizeof(key), "%s%u.ring%u_addr", prefix, place, link);
            const char *address = text_of(corosync, state, key);
            if (address)
                cluster_link(node, link)->address = address;
        }
    }
    library->cmap_iter_finalize(corosync->map, iterator);
}

static void read_members(struct corosync *corosync, struct cluster_state *state)
{
    static const char prefix[] = "runtime.members.";
    const struct corosync_library *library = corosync->library;
    cmap_iter_handle_t iterator;
    uint32_t id;
    char key[64];
    if (library->cmap_iter_init(corosync->map, prefix, &iterator) != CS_OK)
        return;
    while (next_key(corosync, corosync->map, iterator, prefix, "status", &id)) {
        snprintf(key, sizeof(key), "%s%u.status", prefix, id);
        const char *status = text_of(corosync, state, key);
        struct cluster_node *node = (struct cluster_node *)cluster_node_by_id(state, id);
        if (!same_string(status, "joined"))
            continue;
        if (!node)
            node = add_node(state, id, NULL);
        node->member = CLUSTER_YES;
    }
    library->cmap_iter_finalize(corosync->map, iterator);
}

/*
 * Read the state of the links to the other nodes. If the transport has no link statistics, a link
 * counts as connected while its node is a member.
 */
static void read_links(struct corosync *corosync, struct cluster_state *state)
{
    char key[64];
    for (size_t i = 0; i < state->node_count; i++) {
        struct cluster_node *node = &state->nodes[i];
        if (node->local)
            node->link_count = 0;
        for (size_t j = 0; j < node->link_count; j++) {
            struct cluster_link *link = &node->links[j];
            uint8_t connected = node->member == CLUSTER_YES;
            snprintf(key, sizeof(key), "stats.knet.node%u.link%u.connected", node->id,
                     link->number);
            corosync->library->cmap_get_uint8(corosync->statistics, key, &connected);
            link->connected = connected;
            snprintf(key, sizeof(key), "stats.knet.node%u.link%u.mtu", node->id, link->number);
            link->mtu = number_of(corosync, corosync->statistics, key);
        }
    }
}

/*
 * Read the state of the quorum device. The device's daemon registers with the local corosync, and
 * must keep replying to it to count as alive.
 */
static void read_device(struct corosync *corosync, struct cluster_state *state,
                        const struct votequorum_info *info)
{
    const char *model = text_of(corosync, state, "quorum.device.model");
    state->quorum_device = state->device_state = NULL;
    if (info->flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) {
        state->quorum_device = cluster_text(state, info->qdevice_name);
        state->device_state = !(info->flags & VOTEQUORUM_INFO_QDEVICE_ALIVE)       ? "silent"
                              : !(info->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) ? "denying"
                                                                                   : "voting";
    } else if (model) {
        state->device_state = "missing";
    }
}

/* Read the vote totals of the whole cluster, with a single votequorum query. */
static void read_totals(struct corosync *corosync, struct cluster_state *state)
{
    struct votequorum_info info;
    if (!corosync->votes ||
        corosync->library->votequorum_getinfo(corosync->votequorum, 0, &info) != CS_OK)
        return;
    state->votes_expected = info.highest_expected;
    state->votes_total = info.total_votes;
    state->votes_needed = info.quorum;
    corosync->vote_flags = info.flags;
    read_device(corosync, state, &info);
}

static void read_votes(struct corosync *corosync, struct cluster_state *state)
{
    const struct corosync_library *library = corosync->library;
    struct votequorum_info info;
    int quorate;
    if (library->quorum_getquorate(corosync->quorum, &quorate) == CS_OK)
        state->quorate = quorate ? CLUSTER_YES : CLUSTER_NO;
    read_totals(corosync, state);
    for (size_t i = 0; i < state->node_count && corosync->votes; i++) {
        attend(corosync);
        if (library->votequorum_getinfo(corosync->votequorum, state->nodes[i].id, &info) == CS_OK)
            state->nodes[i].votes = info.node_votes;
    }
}

/* Set the membership and the quorum in the state from the latest quorum event. */
static void add_reported(const struct corosync *corosync, struct cluster_state *state)
{
    if (!corosync->known)
        return;
    state->quorate = corosync->quorate ? CLUSTER_YES : CLUSTER_NO;
    for (size_t i = 0; i < state->node_count; i++) {
        state->nodes[i].member = CLUSTER_NO;
        for (uint32_t j = 0; j < corosync->member_count; j++)
            if (corosync->members[j] == state->nodes[i].id)
                state->nodes[i].member = CLUSTER_YES;
    }
}

static uint32_t votes_of_members(const struct cluster_state *state)
{
    uint32_t votes = 0;
    for (size_t i = 0; i < state->node_count; i++)
        if (state->nodes[i].member == CLUSTER_YES)
            votes += state->nodes[i].votes;
    return votes;
}

struct cluster_state *corosync_take_reported(struct corosync *corosync,
                                             const struct cluster_state *known)
{
    bool told = corosync->told && known && known->membership == CLUSTER_SERVICE_RUNNING;
    struct cluster_state *state = told ? cluster_state_copy_membership(known) : NULL;
    corosync->told = false;
    if (!state)
        return NULL;
    uint32_t before = votes_of_members(state);
    add_reported(corosync, state);
    if (state->votes_total >= before)
        state->votes_total += votes_of_members(state) - before;
    return state;
}

struct cluster_state *corosync_read(struct corosync *corosync)
{
    struct cluster_state *state = cluster_state_new();
    corosync->outdated = false;
    state->membership = CLUSTER_SERVICE_RUNNING;
    state->name = text_of(corosync, state, "totem.cluster_name");
    read_configured(corosync, state);
    read_members(corosync, state);
    read_links(corosync, state);
    read_votes(corosync, state);
    add_reported(corosync, state);
    return state;
}
