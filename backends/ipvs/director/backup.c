#include "backends/ipvs/director/backup.h"

#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/node/vrrp_addresses.h"
#include "agent/steering/standing.h"
#include "agent/transaction/transaction.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/prefixes.h"
#include "backends/ipvs/model/named.h"
#include "base/timer.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define INSTANCES "/noria-vrrp:vrrp/instance"
#define STATIC_ADDRESSES "/noria-vrrp:vrrp/static-address"
#define RETRY_MS 1000

/* Sorted sets of addresses. Both are empty if this node is no backup. */
struct addresses {
    struct ipvs_prefixes elsewhere; /* those of the instances that are not master here */
    struct ipvs_prefixes own;       /* those of the node's interfaces */
};

struct ipvs_backup {
    struct ipvs_directors *directors;
    int (*changed)(struct ipvs_directors *directors, const char *const *names, size_t count);
    struct standing_follower roles;
    struct transactions_follower commits;
    uv_timer_t *review; /* Many instances that change together cause one review. */
    uv_mutex_t lock;    /* Guards `addresses` for other threads. */
    struct addresses addresses;
};

/* Reading the addresses. */

static void clear_addresses(struct addresses *addresses)
{
    ipvs_prefixes_clear(&addresses->elsewhere);
    ipvs_prefixes_clear(&addresses->own);
}

static bool has(const struct ipvs_prefixes *set, const struct lyd_node *node)
{
    const char *text = leaf_value(node, "address");
    struct ip_address address;
    return text && ipvs_prefix_parse(text, &address) && ipvs_prefixes_have(set, &address);
}

/*
 * Read the node's addresses. Return 0 or an errno.
 * @param[out] reachable The addresses on interfaces that have neighbours.
 */
static int read_links(struct ipvs_prefixes *own, struct ipvs_prefixes *reachable)
{
    struct ifaddrs *links;
    if (getifaddrs(&links))
        return errno;
    for (const struct ifaddrs *link = links; link; link = link->ifa_next) {
        const struct ip_address address = ip_of_socket(link->ifa_addr);
        if (address.family)
            ipvs_prefixes_add(own, &address);
        if (address.family && !(link->ifa_flags & (IFF_LOOPBACK | IFF_NOARP)))
            ipvs_prefixes_add(reachable, &address);
    }
    freeifaddrs(links);
    ipvs_prefixes_sort(own);
    ipvs_prefixes_sort(reachable);
    return 0;
}

static int role_of(const struct agent *agent, const struct entry *instance)
{
    return standing_get(agent, STANDING_INSTANCE, leaf_value(instance->node, "name"),
                        STANDING_UNKNOWN);
}

static bool is_not_master(const struct agent *agent, const struct entry *instance)
{
    return role_of(agent, instance) != STANDING_MASTER &&
           !leaf_is(instance->node, "enabled", "false");
}

/* Add the address of a list entry to a set. */
static void add_address(struct ipvs_prefixes *set, const struct lyd_node *entry)
{
    struct ip_address address;
    if (ipvs_prefix_parse(leaf_value(entry, "address"), &address))
        ipvs_prefixes_add(set, &address);
}

/*
 * Find the addresses that VRRP keeps on this node.
 *
 * A known role decides, because keepalived may report it before it has moved the addresses. While a
 * role is unknown, as after a restart of the agent, the interfaces decide.
 */
static void collect_local_addresses(const struct agent *agent,
                                    const struct ipvs_prefixes *reachable,
                                    struct ipvs_prefixes *here)
{
    EACH_ENTRY(agent->schema, agent->running, INSTANCES, instance) {
        const int role = role_of(agent, instance);
        EACH_VRRP_ADDRESS(instance->node, entry)
            if (role == STANDING_MASTER || (role == STANDING_UNKNOWN && has(reachable, entry)))
                add_address(here, entry);
    }
    EACH_ENTRY(agent->schema, agent->running, STATIC_ADDRESSES, entry)
        if (has(reachable, entry->node))
            add_address(here, entry->node);
    ipvs_prefixes_sort(here);
}

/* Return 0 or an errno. */
static int read_addresses(const struct agent *agent, struct addresses *addresses)
{
    CLEANUP(ipvs_prefixes_clear) struct ipvs_prefixes reachable = {0}, here = {0};
    bool any = false;
    EACH_ENTRY(agent->schema, agent->running, INSTANCES, instance)
        any = any || is_not_master(agent, instance);
    const int error = any ? read_links(&addresses->own, &reachable) : 0;
    if (!any || error)
        return error;
    collect_local_addresses(agent, &reachable, &here);
    EACH_ENTRY(agent->schema, agent->running, INSTANCES, instance)
        if (is_not_master(agent, instance))
            EACH_VRRP_ADDRESS(instance->node, entry)
                if (!has(&here, entry))
                    add_address(&addresses->elsewhere, entry);
    ipvs_prefixes_sort(&addresses->elsewhere);
    return 0;
}

/* The rule. */

/* Return whether all addresses of a virtual server are elsewhere. A firewall mark has none. */
static bool is_elsewhere(const struct addresses *addresses, const struct lyd_node *server)
{
    CHILDREN(server, "member", member)
        if (!has(&addresses->elsewhere, member))
            return false;
    return child_node(server, "member") || has(&addresses->elsewhere, server);
}

/* Return whether a real server gets packets that still have the virtual address (dr or tun). */
static bool is_direct(const struct lyd_node *real, const char *server_method)
{
    return strcmp(leaf_value_or(real, "forwarding-method", server_method), "nat") != 0;
}

static const struct lyd_node *find_own_real(const struct addresses *addresses,
                                            const struct lyd_node *server)
{
    if (!addresses->elsewhere.count || !is_elsewhere(addresses, server))
        return NULL;
    const char *method = leaf_value_or(server, "forwarding-method", "nat");
    CHILDREN(server, "real-server", real)
        if (is_direct(real, method) && ipvs_desired_enabled(real) && has(&addresses->own, real))
            return real;
    return NULL;
}

const struct lyd_node *ipvs_backup_own_real(const struct ipvs_engine *engine,
                                            const struct lyd_node *server)
{
    struct ipvs_backup *backup = engine->directors->backup;
    if (engine->path)
        return NULL;
    uv_mutex_lock(&backup->lock);
    const struct lyd_node *real = find_own_real(&backup->addresses, server);
    uv_mutex_unlock(&backup->lock);
    return real;
}

/* Following changes. */

static bool is_same(const struct ipvs_prefixes *one, const struct ipvs_prefixes *other)
{
    return one->count == other->count &&
           (!one->count || !memcmp(one->list, other->list, one->count * sizeof *one->list));
}

/* Exchange the addresses in use for `fresh`, and report the virtual servers that this concerns. */
static void exchange(struct ipvs_backup *backup, struct addresses *fresh)
{
    struct ipvs_directors *directors = backup->directors;
    const struct addresses old = backup->addresses;
    if (is_same(&old.elsewhere, &fresh->elsewhere) && is_same(&old.own, &fresh->own))
        return;
    const struct entry_list servers =
        lookup_list(directors->backend->schema, directors->running, SERVERS);
    const char **names = xcalloc(servers.count, sizeof *names);
    size_t count = 0;
    for (size_t i = 0; i < servers.count; i++) {
        const struct lyd_node *server = servers.entries[i]->node;
        if (find_own_real(&old, server) != find_own_real(fresh, server))
            names[count++] = leaf_value(server, "name");
    }
    uv_mutex_lock(&backup->lock);
    backup->addresses = *fresh;
    uv_mutex_unlock(&backup->lock);
    *fresh = old;
    if (directors->count)
        directors->engines[0]->generation++; /* a waiting commit has planned with the old ones */
    if (count)
        backup->changed(directors, names, count);
    free(names);
}

static void on_review(uv_timer_t *timer)
{
    struct ipvs_backup *backup = timer->data;
    struct addresses addresses = {0};
    int error = read_addresses(backup->directors->backend->agent, &addresses);
    if (!error)
        exchange(backup, &addresses);
    clear_addresses(&addresses);
    if (!error)
        return;
    log_warning(AREA_IPVS, "cannot find out whether this VRRP backup is a real server: %s",
                strerrordesc_np(error));
    uv_timer_start(timer, on_review, RETRY_MS, 0);
}

static void on_role(void *arg, const char *kind, const char *name)
{
    struct ipvs_backup *backup = arg;
    if (!strcmp(kind, STANDING_INSTANCE))
        uv_timer_start(backup->review, on_review, 0, 0);
}

/*
 * Return whether a change of an entry needs a review. VRRP and "bind-address" change the addresses,
 * and dr or tun needs current ones.
 */
static bool needs_review(const struct entry *entry)
{
    if (!entry)
        return false;
    const char *method = leaf_value_or(entry->node, "forwarding-method", "nat");
    CHILDREN(entry->node, "real-server", real)
        if (is_direct(real, method))
            return true;
    return child_node(entry->node, "bind-address") ||
           !strcmp(entry->node->schema->module->name, "noria-vrrp");
}

static void on_commit(void *arg, const struct change_set *changes)
{
    struct ipvs_backup *backup = arg;
    for (size_t i = 0; changes && i < changes->count; i++)
        if (needs_review(changes->changes[i].after) || needs_review(changes->changes[i].before)) {
            uv_timer_start(backup->review, on_review, 0, 0);
            return;
        }
}

struct ipvs_backup *ipvs_backup_begin(struct ipvs_directors *directors,
                                      int (*changed)(struct ipvs_directors *directors,
                                                     const char *const *names, size_t count))
{
    struct agent *agent = directors->backend->agent;
    struct ipvs_backup *backup = xcalloc(1, sizeof *backup);
    uv_mutex_init(&backup->lock);
    backup->directors = directors;
    backup->changed = changed;
    backup->roles = (struct standing_follower){.changed = on_role, .arg = backup};
    backup->commits = (struct transactions_follower){.ended = on_commit, .arg = backup};
    backup->review = timer_new(directors->backend->loop, backup);
    standing_follow(agent, &backup->roles);
    transactions_follow(agent->transactions, &backup->commits);
    on_review(backup->review);
    return backup;
}

void ipvs_backup_end(struct ipvs_backup *backup)
{
    struct agent *agent = backup->directors->backend->agent;
    standing_unfollow(agent, &backup->roles);
    transactions_unfollow(agent->transactions, &backup->commits);
    timer_free(backup->review);
    clear_addresses(&backup->addresses);
    uv_mutex_destroy(&backup->lock);
    free(backup);
}
