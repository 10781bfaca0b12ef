#include "backends/ipvs/losses.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/group/fixed_addresses.h"
#include "agent/node/vrrp_addresses.h"
#include "agent/readiness/move.h"
#include "agent/steering/standing.h"
#include "agent/steering/steering.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/neighbours.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/kernel/tcp_sockets.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/sync/coverage.h"
#include "backends/ipvs/sync/transfer.h"
#include "base/array.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define INSTANCES "/noria-vrrp:vrrp/instance"

/* The time for each listing. Together, they must fit into the wait of readiness_refresh(). */
#define SOCKETS_MS 1000
#define TRANSLATIONS_MS 200

/* Why a move costs connections. */
enum loss {
    NO_LOSS,
    NO_SYNC,
    NO_TABLE,
    NO_ANSWER,
    OWN_SOURCE,
    FIXED_SOURCE,
    LARGE_TABLE,
    GAP,
    NO_SERVER,
    DNAT,
    IDLE,
    UNKNOWN
};

static const struct {
    const char *connections, *reason;
} texts[] = {
    [NO_SYNC] = {"open", "The instance's setting 'keep-connections' keeps them."},
    [NO_TABLE] = {"idle and the newest", "They need the instance's setting 'keep-connections'."},
    [NO_ANSWER] = {"open", "No other director answers in the sync daemons' multicast group: let "
                           "that multicast pass."},
    [OWN_SOURCE] = {"open", "Source NAT needs a 'source-nat-address' that moves along."},
    [FIXED_SOURCE] = {"waiting", "With source NAT, a real server's packets pass only after the "
                                 "client's next one: let the clients send TCP keep-alives."},
    [LARGE_TABLE] =
        {"newest",
         "The table is too large to list, and the sync daemon holds its last few entries back."},
    [GAP] = {"idle", "The table is too large to list, and the agent's record of it is incomplete."},
    [NO_SERVER] = {"open", "That port has no virtual server, so nothing drains it."},
    [DNAT] = {"open", "A DNAT rule, such as Docker's for a published port, keeps them from IPVS."},
    [IDLE] = {"idle", "IPVS has forgotten them: raise the director's 'timeouts tcp', or let the "
                      "server send TCP keep-alives."},
    [UNKNOWN] = {"open", "The agent could not list them all."},
};

/* A virtual address, and the service with which it moves. */
struct holder {
    struct ip_address address; /* First, as the key for sorting. */
    enum service_kind kind;
    const char *name; /* Points into survey.running. */
    bool standby;     /* Another node is the VRRP master. */
    uint64_t packets; /* What the clients have sent to its virtual servers. */
};

/* An IPVS service of a virtual server of the director "main". */
struct member {
    const struct lyd_node *server; /* Points into survey.running. */
    struct ipvs_service_id id;
    struct ipvs_service *service; /* Points into survey.table; NULL if the kernel lacks it. */
    bool is_read;                 /* The service has its destinations. */
};

/* One look at the node. It owns all that it points to. */
struct survey {
    struct snapshot *running;
    struct member *members;
    size_t member_count, member_room;
    struct ipvs_engine *engine;
    bool has_ipvs;
    bool only_receives; /* The sync daemons follow an instance that is not master here. */
    struct holder *holders;
    size_t count, room;
    struct ipvs_lease lease;
    int error; /* The errno of the first reading that has failed. */
    struct ipvs_table table;
    struct ipvs_index index;
    uint64_t entries; /* Of the connection table, in the first `counted` members. */
    size_t counted;
    struct ipvs_settings settings;
    struct ipvs_prefixes nat_servers;
    bool has_nat_servers; /* They were listed. */
    bool listens[UINT16_MAX + 1];
    json_t *own_addresses; /* NULL until they are needed. */
    bool unties;           /* A maintenance would turn expire_quiescent_template on. */
    json_t *found;         /* For move_set_losses(). */
    json_t *down;          /* The same. */
};

struct ipvs_losses {
    struct ipvs_directors *directors;
    struct readiness_follower follower;
    struct standing_follower standing;
    uv_work_t work;
    struct survey *survey; /* The helper thread's, or NULL. */
    uint64_t began;        /* When the last survey began, by uv_hrtime(). */
    json_t *found, *down;  /* The results of the last survey that has ended, or NULL. Owned. */
};

/* The survey, on the helper thread. */

static int compare_addresses(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct ip_address));
}

static struct holder *find_holder(const struct survey *survey, struct ip_address address)
{
    return bsearch(&address, survey->holders, survey->count, sizeof *survey->holders,
                   compare_addresses);
}

static void add_holder(struct survey *survey, struct holder holder)
{
    ARRAY_APPEND(survey->holders, survey->count, survey->room, holder);
}

static struct holder *holder_of(const struct survey *survey, const struct member *member)
{
    return find_holder(survey, ip_of_octets(member->id.family, member->id.address));
}

/*
 * Return a member's service with its destinations, or an empty one. The kernel lists them for one
 * service at a time, so they are read only where a warning depends on them.
 */
static const struct ipvs_service *read_service(struct survey *survey, struct member *member)
{
    static const struct ipvs_service none;
    if (member->service && !member->is_read && !survey->error)
        survey->error = ipvs_read_destinations(survey->lease.sock, member->service);
    member->is_read = true;
    return member->service ? member->service : &none;
}

static void each_member(struct survey *survey,
                        void (*visit)(struct survey *survey, struct member *member))
{
    for (size_t i = 0; i < survey->member_count; i++)
        visit(survey, &survey->members[i]);
}

static bool has_large_table(struct survey *survey)
{
    while (survey->entries <= SYNC_SMALL_TABLE && survey->counted < survey->member_count) {
        const struct ipvs_service *service =
            read_service(survey, &survey->members[survey->counted++]);
        for (size_t i = 0; i < service->count; i++) {
            const struct ipvs_destination *real = &service->destinations[i];
            survey->entries += (uint64_t)real->active + real->inactive + real->persistent;
        }
    }
    return survey->entries > SYNC_SMALL_TABLE;
}

/* A standby moves no address, but its drain sends forgotten connections to another real server. */
static void warn(struct survey *survey, const struct holder *holder, enum loss loss,
                 const char *what)
{
    char text[512];
    if (loss == NO_LOSS || (holder->standby && loss != IDLE))
        return;
    const char *omission = loss == GAP ? sync_find_omission(&survey->settings) : NULL;
    snprintf(text, sizeof text, "The move may reset the %s connections of %s. %s",
             texts[loss].connections, what, omission ? omission : texts[loss].reason);
    move_add_loss(survey->found, holder->kind, holder->name, text);
}

static enum loss judge_server(struct survey *survey, const struct lyd_node *server)
{
    const struct director_setup setup =
        connection_sync_setup(survey->engine->backend->schema, survey->running, IPVS_MAIN);
    const bool translates = leaf_flag(server, "source-nat");
    if (translates && !child_node(server, "source-nat-address"))
        return OWN_SOURCE;
    if (!setup.keeper && !setup.followed)
        return survey->settings.daemons[IPVS_MASTER].on ? NO_TABLE : NO_SYNC;
    if (survey->only_receives)
        return NO_SYNC;
    if (milliseconds_now() >= survey->engine->peer_until)
        return NO_ANSWER;
    if (translates)
        return FIXED_SOURCE;
    if (!has_large_table(survey))
        return NO_LOSS;
    return survey->engine->has_gap || sync_find_omission(&survey->settings) ? GAP : LARGE_TABLE;
}

static void look_at_service(struct survey *survey, struct member *member)
{
    struct holder *holder = holder_of(survey, member);
    if (!member->service || !holder || holder->kind != SERVICE_INSTANCE)
        return;
    const struct ipvs_service *service = read_service(survey, member);
    bool busy = false;
    holder->packets += service->statistics.in_packets;
    for (size_t i = 0; i < service->count; i++)
        busy |= service->destinations[i].active > 0;
    if (busy)
        warn(survey, holder, judge_server(survey, member->server),
             leaf_value(member->server, "name"));
}

/* A new master resets the connections of a real server that it finds down. */
static void look_at_health(struct survey *survey, struct member *member)
{
    const struct lyd_node *server = member->server;
    const struct holder *holder = holder_of(survey, member);
    if (!holder)
        return;
    CHILDREN(server, "real-server", real) {
        const struct steering_key key = steering_key_of(real, leaf_value(server, "name"));
        struct steering_server state;
        steering_read(survey->engine->backend->agent, &key, &state);
        if (state.verdict.health != STEERING_DOWN)
            continue;
        AUTO_FREE char *text =
            xformat("%s port %u of %s", key.address, (unsigned)key.port, key.virtual_server);
        move_add_loss(survey->down, holder->kind, holder->name, text);
    }
}

static void add_own_address(struct survey *survey, const struct lyd_node *server,
                            const struct ipvs_service_id *id)
{
    const bool announced = child_node(server, "announce");
    if (announced || child_node(server, "bind-address"))
        add_holder(survey, (struct holder){.address = ip_of_octets(id->family, id->address),
                                           .kind = announced ? SERVICE_ROUTE : SERVICE_ADDRESS,
                                           .name = leaf_value(server, "name")});
}

static void list_members(struct survey *survey)
{
    EACH_ENTRY(survey->engine->backend->schema, survey->running, SERVERS, entry) {
        CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {0};
        if (!strcmp(ipvs_desired_director(entry->node), IPVS_MAIN))
            ipvs_ids_of(entry->node, &ids, NULL);
        for (size_t i = 0; i < ids.count; i++) {
            const struct member member = {.server = entry->node, .id = ids.list[i]};
            ARRAY_APPEND(survey->members, survey->member_count, survey->member_room, member);
            add_own_address(survey, member.server, &member.id);
        }
    }
}

static bool is_own(struct survey *survey, const struct ipvs_destination *real)
{
    char text[INET6_ADDRSTRLEN];
    if (!survey->own_addresses)
        survey->own_addresses = group_fixed_addresses(survey->running);
    return json_object_get(survey->own_addresses,
                           ip_text(ip_of_octets(real->id.family, real->id.address), text));
}

static void look_for_untying(struct survey *survey, struct member *member)
{
    if (!member->service || !(member->service->flags & IP_VS_SVC_F_PERSISTENT))
        return;
    const struct ipvs_service *service = read_service(survey, member);
    for (size_t i = 0; i < service->count; i++)
        survey->unties |= is_own(survey, &service->destinations[i]);
}

/* A backup gives other nodes the weight 0 by itself, in a service with a local real server. */
static void look_for_sessions(struct survey *survey, struct member *member)
{
    const struct ipvs_service *service = read_service(survey, member);
    const struct lyd_node *server = member->server;
    const struct holder *holder = holder_of(survey, member);
    const char *name = leaf_value(server, "name");
    for (size_t i = 0; i < service->count; i++) {
        const struct ipvs_destination *real = &service->destinations[i];
        if (real->weight || !real->persistent || is_own(survey, real) ||
            (holder && holder->standby && leaf_flag(server, "local-real-server")))
            continue;
        AUTO_FREE char *text =
            xformat("The maintenance may end the sessions of %s on its real servers with weight 0. "
                    "The director's parameter 'expire-quiescent-template false' keeps them.",
                    name);
        /* Only a maintenance takes services of this kind. */
        move_add_loss(survey->found, SERVICE_ADDRESS, name, text);
    }
}

static void look_at_persistence(struct survey *survey)
{
    const struct director_setup setup =
        connection_sync_setup(survey->engine->backend->schema, survey->running, IPVS_MAIN);
    if (!survey->engine->unties && !connection_sync_parameter(&setup, IPVS_UNTIE_PARAMETER))
        each_member(survey, look_for_untying);
    if (survey->unties)
        each_member(survey, look_for_sessions);
}

static bool has_service(const struct survey *survey, struct ip_address address, uint16_t port)
{
    struct ipvs_service_id id = {.family = address.family, .protocol = IPPROTO_TCP, .port = port};
    memcpy(id.address, address.octets, sizeof id.address);
    return ipvs_index_find(&survey->index, &id);
}

static void list_nat_servers(struct survey *survey, struct member *member)
{
    const struct ipvs_service *service = read_service(survey, member);
    for (size_t i = 0; i < service->count; i++) {
        const struct ipvs_destination *real = &service->destinations[i];
        const struct ip_address address = ip_of_octets(real->id.family, real->id.address);
        if (real->method == IP_VS_CONN_F_MASQ)
            ipvs_prefixes_add(&survey->nat_servers, &address);
    }
}

static bool is_nat_server(struct survey *survey, const struct ip_address *address)
{
    if (!survey->has_nat_servers) {
        each_member(survey, list_nat_servers);
        ipvs_prefixes_sort(&survey->nat_servers);
        survey->has_nat_servers = true;
    }
    return ipvs_prefixes_have(&survey->nat_servers, address);
}

static enum loss judge_connection(struct survey *survey, const struct ipvs_tcp_socket *tcp)
{
    const uint32_t timeout = survey->settings.timeouts[0];
    if (tcp->target.family) /* conntrack may also show the translations of IPVS itself. */
        return is_nat_server(survey, &tcp->target) ? NO_LOSS : DNAT;
    if (has_service(survey, tcp->address, tcp->port) || has_service(survey, tcp->address, 0))
        return timeout && tcp->idle_seconds >= timeout ? IDLE : NO_LOSS;
    /* The node's outgoing connections have no listener, but neither has a server that stops. */
    return survey->listens[tcp->port] || tcp->port < IPPORT_RESERVED ? NO_SERVER : NO_LOSS;
}

static void look_at_connection(void *arg, const struct ipvs_tcp_socket *tcp)
{
    struct survey *survey = arg;
    const struct holder *holder = find_holder(survey, tcp->address);
    char address[INET6_ADDRSTRLEN], what[INET6_ADDRSTRLEN + 16];
    survey->listens[tcp->port] |= tcp->listens;
    if (!holder || tcp->listens)
        return;
    snprintf(what, sizeof what, "%s port %u", ip_text(tcp->address, address), (unsigned)tcp->port);
    warn(survey, holder, judge_connection(survey, tcp), what);
}

static void read_ipvs(struct survey *survey)
{
    survey->error = ipvs_tuning_read(survey->lease.sock, NULL, &survey->settings);
    if (!survey->error)
        survey->error = ipvs_read_services(survey->lease.sock, &survey->table);
    ipvs_index_make(&survey->table, &survey->index);
    for (size_t i = 0; i < survey->member_count; i++)
        survey->members[i].service = ipvs_index_find(&survey->index, &survey->members[i].id);
}

/* Return 0 or an errno. */
static int look_at_traffic(struct survey *survey)
{
    const int error = ipvs_list_tcp_sockets(SOCKETS_MS, look_at_connection, survey);
    each_member(survey, look_at_service);
    look_at_persistence(survey);
    /* A node without conntrack has no such list, and a part of a long one is a fair sample. */
    ipvs_list_tcp_translations(TRANSLATIONS_MS, look_at_connection, survey);
    return error ? error : survey->error;
}

static void run_survey(uv_work_t *work)
{
    struct survey *survey = ((struct ipvs_losses *)work->data)->survey;
    list_members(survey);
    if (!survey->count)
        return;
    qsort(survey->holders, survey->count, sizeof *survey->holders, compare_addresses);
    each_member(survey, look_at_health);
    if (survey->has_ipvs)
        survey->error = ipvs_pool_take(survey->engine->pool, &survey->lease);
    const bool reads = survey->has_ipvs && !survey->error;
    if (reads)
        read_ipvs(survey);
    const bool failed = survey->error || look_at_traffic(survey);
    if (reads)
        ipvs_pool_give(survey->engine->pool, &survey->lease, survey->error);
    for (size_t i = 0; failed && i < survey->count; i++)
        warn(survey, &survey->holders[i], UNKNOWN, "the virtual addresses");
}

/* Beginning and ending a survey. */

static void tell_packets(struct agent *agent, const struct survey *survey)
{
    EACH_ENTRY(agent->schema, survey->running, INSTANCES, instance) {
        const char *name = leaf_value(instance->node, "name");
        uint64_t sum = 0;
        if (!standing_get(agent, STANDING_CONTESTED, name, 0))
            continue;
        for (size_t i = 0; i < survey->count; i++)
            if (survey->holders[i].kind == SERVICE_INSTANCE &&
                !strcmp(survey->holders[i].name, name))
                sum += survey->holders[i].packets;
        standing_set(agent, STANDING_CLIENT_PACKETS, name, (int)(sum % INT_MAX));
    }
}

/* The other members' answers to a question may come after the survey, so each change counts. */
static void tell_losses(void *arg)
{
    const struct ipvs_losses *losses = arg;
    const struct ipvs_directors *directors = losses->directors;
    if (!losses->found)
        return;
    json_t *found = json_deep_copy(losses->found);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_neighbours_add_losses(directors->engines[i], found);
    move_set_losses(directors->backend->agent, found, json_incref(losses->down));
}

static void end_survey(uv_work_t *work, int status)
{
    struct ipvs_losses *losses = work->data;
    AUTO_FREE struct survey *survey = TAKE(losses->survey);
    json_decref(losses->found);
    json_decref(losses->down);
    losses->found = survey->found;
    losses->down = survey->down;
    tell_losses(losses);
    tell_packets(losses->directors->backend->agent, survey);
    ipvs_prefixes_clear(&survey->nat_servers);
    ipvs_settings_clear(&survey->settings);
    ipvs_index_clear(&survey->index);
    ipvs_table_clear(&survey->table);
    ipvs_engine_unref(survey->engine);
    snapshot_unref(survey->running);
    json_decref(survey->own_addresses);
    free(survey->members);
    free(survey->holders);
}

static struct survey *new_survey(const struct ipvs_directors *directors)
{
    const struct agent *agent = directors->backend->agent;
    struct survey *survey = xcalloc(1, sizeof *survey);
    survey->running = snapshot_ref(agent->running);
    survey->engine = ipvs_engine_ref(directors->engines[0]);
    survey->has_ipvs = survey->engine->sock;
    survey->found = json_object();
    survey->down = json_object();
    const char *followed =
        connection_sync_setup(agent->schema, survey->running, IPVS_MAIN).followed;
    EACH_ENTRY(agent->schema, survey->running, INSTANCES, instance) {
        struct holder holder = {.kind = SERVICE_INSTANCE,
                                .name = leaf_value(instance->node, "name")};
        holder.standby = standing_get(agent, STANDING_INSTANCE, holder.name, STANDING_UNKNOWN) !=
                         STANDING_MASTER;
        survey->only_receives |= holder.standby && same_string(holder.name, followed);
        EACH_VRRP_ADDRESS(instance->node, entry)
            if (ipvs_prefix_parse(leaf_value(entry, "address"), &holder.address))
                add_holder(survey, holder);
    }
    return survey;
}

static void begin_survey(struct ipvs_losses *losses)
{
    losses->began = uv_hrtime();
    losses->survey = new_survey(losses->directors);
    uv_queue_work(losses->directors->backend->loop, &losses->work, run_survey, end_survey);
}

static void on_standing(void *arg, const char *kind, const char *name)
{
    struct ipvs_losses *losses = arg;
    if (!losses->survey && !strcmp(kind, STANDING_CONTESTED))
        begin_survey(losses);
}

static bool refresh(void *arg, const struct readiness_question *question)
{
    struct ipvs_losses *losses = arg;
    if (!losses->survey && losses->began < question->since)
        begin_survey(losses);
    return !losses->survey;
}

struct ipvs_losses *ipvs_losses_begin(struct ipvs_directors *directors)
{
    struct ipvs_losses *losses = xmalloc(sizeof *losses);
    *losses = (struct ipvs_losses){
        .directors = directors,
        .follower = {.changed = tell_losses, .refresh = refresh, .arg = losses},
        .standing = {.changed = on_standing, .arg = losses},
        .work.data = losses};
    standing_follow(directors->backend->agent, &losses->standing);
    readiness_follow(directors->backend->agent, &losses->follower);
    return losses;
}

void ipvs_losses_end(struct ipvs_losses *losses)
{
    readiness_unfollow(losses->directors->backend->agent, &losses->follower);
    standing_unfollow(losses->directors->backend->agent, &losses->standing);
    while (losses->survey)
        uv_run(losses->directors->backend->loop, UV_RUN_ONCE);
    json_decref(losses->found);
    json_decref(losses->down);
    free(losses);
}
