#include "backends/ipvs/routes/status.h"

#include "agent/datastore/lookup.h"
#include "agent/steering/steering.h"

static const struct {
    const char *name, *reason;
} words[] = {
    [IPVS_OFFER_OFFERED] = {"offered", ""},
    [IPVS_OFFER_WAITING] = {"waiting", "it waits for checks to pass, or for the device group"},
    [IPVS_OFFER_DISABLED] = {"disabled", "the virtual server is not enabled, or stands by"},
    [IPVS_OFFER_DRAINED] = {"drained", "the director is drained"},
    [IPVS_OFFER_QUORUM_LOST] = {"quorum-lost", "the quorum is lost"},
    [IPVS_OFFER_NO_REAL_SERVER] = {"no-real-server", "no real server takes new connections"},
    [IPVS_OFFER_ADDRESS_ABSENT] = {"address-absent",
                                   "no interface of the director has the address"},
    [IPVS_OFFER_SERVICE_ABSENT] = {"service-absent",
                                   "the IPVS table lacks the virtual server, or its real servers"},
    [IPVS_OFFER_HELD_BACK] = {"held-back",
                              "a required virtual server of the same address does not serve"},
    [IPVS_OFFER_DIRECTOR_DOWN] = {"director-down", "the director is down"},
    [IPVS_OFFER_FAILED] = {"failed", "the route cannot be set; see 'noria alarms'"},
    [IPVS_OFFER_NOT_READY] = {"not-ready",
                              "this member is not ready or not in service; see 'noria group'"},
    [IPVS_OFFER_GONE] = {"gone", "the configuration does not announce it any more"},
};

const char *ipvs_offer_status_name(enum ipvs_offer_status status)
{
    return words[status].name;
}

const char *ipvs_offer_status_reason(enum ipvs_offer_status status)
{
    return words[status].reason;
}

const struct lyd_node *ipvs_announce_of(const struct lyd_node *server)
{
    return child_node(server, "announce");
}

static bool is_enabled(const struct lyd_node *node)
{
    return !leaf_is(node, "enabled", "false");
}

/*
 * Return whether the container `health` has an enabled check that is not overridden by a check of
 * the same name in the container `replacing`.
 */
static bool has_check(const struct lyd_node *health, const struct lyd_node *replacing)
{
    CHILDREN(health, "check", check)
        if (is_enabled(check) && !lookup_child(replacing, "check", leaf_value(check, "name")))
            return true;
    return false;
}

static bool is_checked(const struct lyd_node *server, const struct lyd_node *real)
{
    const struct lyd_node *common = child_node(server, "health"), *own = child_node(real, "health");
    return common && is_enabled(common) && is_enabled(own) &&
           (has_check(own, NULL) ||
            (!leaf_is(own, "inherit-checks", "false") && has_check(common, own)));
}

/*
 * Return whether a real server's state is reliable enough to justify a new route. A check result
 * from before the agent's start is not reliable, since it may date back to the node's boot.
 */
static bool is_proven(const struct lyd_node *server, const struct lyd_node *real,
                      const struct steering_server *known)
{
    return known->verdict.fresh || known->verdict.otherwise ||
           known->order.kind == STEERING_ORDER_UP || !is_checked(server, real);
}

bool ipvs_offer_is_last_resort(struct agent *agent, const struct lyd_node *server)
{
    return leaf_flag(ipvs_announce_of(server), "last-resort") &&
           child_node(server, "sorry-server") &&
           steering_quorum_lost(agent, leaf_value(server, "name"));
}

enum ipvs_offer_status ipvs_offer_by_steering(struct agent *agent, const struct lyd_node *server)
{
    struct steering_key key = {.virtual_server = leaf_value(server, "name")};
    const uint64_t quorum = leaf_number_or(server, "health/quorum", 1);
    uint64_t proven = 0; /* The total weight of the real servers that are known to be up. */
    bool unproven = false;
    if (steering_quorum_lost(agent, key.virtual_server))
        return IPVS_OFFER_QUORUM_LOST;
    CHILDREN(server, "real-server", real) {
        struct steering_server known;
        key.address = leaf_value(real, "address");
        key.port = (uint16_t)leaf_number(real, "port");
        steering_read(agent, &key, &known);
        const struct steering_sum sum = steering_sum(&known);
        const uint64_t weight =
            sum.weight < 0 ? leaf_number_or(real, "weight", 1) : (uint64_t)sum.weight;
        if (!is_enabled(real) || !sum.present || !weight)
            continue;
        if (!is_proven(server, real, &known))
            unproven = true;
        else if ((proven += weight) >= quorum)
            return IPVS_OFFER_OFFERED;
    }
    return unproven ? IPVS_OFFER_WAITING : proven ? IPVS_OFFER_OFFERED : IPVS_OFFER_NO_REAL_SERVER;
}
