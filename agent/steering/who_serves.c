#include "agent/steering/who_serves.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/alloc.h"
#include "base/cleanup.h"

/* The servers of the first rank that has any get all new clients. */
enum rank {
    RANK_REAL,
    RANK_BACKUP, /* It passes its checks. */
    RANK_SORRY_PAGE,
    RANK_SURVIVOR,   /* A real server that works, while the quorum is lost. */
    RANK_NEW,        /* A new real server that has not passed its checks yet. */
    RANK_UNTRIED,    /* A sorry server without a check result. */
    RANK_DEAD_SORRY, /* Its check may be wrong, and nothing else is left. */
    RANK_NONE,
};

uint32_t farm_quorum_weight(enum steering_health health, uint32_t weight,
                            enum steering_order_kind order, int32_t order_weight)
{
    if (order == STEERING_ORDER_UP)
        return order_weight == STEERING_WEIGHT_CONFIGURED ? weight : (uint32_t)order_weight;
    if (health == STEERING_DOWN)
        return 0;
    return order == STEERING_ORDER_WEIGHT ? (uint32_t)MAX(order_weight, 0)
           : order == STEERING_ORDER_NONE ? weight
                                          : 0;
}

bool farm_quorum_is_lost(bool lost, uint64_t weight, uint32_t quorum, uint32_t hysteresis)
{
    return lost ? weight < (uint64_t)quorum + hysteresis : weight + hysteresis < quorum;
}

static bool has_failed(const struct farm_server *server)
{
    return server->verdict.health == STEERING_DOWN && server->order != STEERING_ORDER_UP &&
           !server->is_kept;
}

static struct farm_state find_quorum(const struct farm *farm)
{
    struct farm_state state = {.quorum_lost = farm->was_lost};
    for (const struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++)
        if (at->role == FARM_REAL)
            state.weight_up += farm_quorum_weight(
                has_failed(at) || (farm->was_lost && at->awaits_check) ? STEERING_DOWN
                                                                       : STEERING_UP,
                at->configured_weight, at->order, at->order_weight);
    if (farm->quorum)
        state.quorum_lost =
            farm_quorum_is_lost(farm->was_lost, state.weight_up, farm->quorum, farm->hysteresis);
    return state;
}

/* Return the weight that a server has if its rank serves. A check can replace the setting. */
static uint32_t find_weight(const struct farm_server *server)
{
    const bool is_weighted = server->verdict.health == STEERING_UP &&
                             server->verdict.weight != STEERING_WEIGHT_CONFIGURED;
    return farm_quorum_weight(
        STEERING_UP, is_weighted ? (uint32_t)server->verdict.weight : server->configured_weight,
        server->order, server->order_weight);
}

static enum rank find_rank(const struct farm_server *server, bool lost)
{
    if (!find_weight(server))
        return RANK_NONE;
    if (has_failed(server))
        return server->role == FARM_REAL ? RANK_NONE : RANK_DEAD_SORRY;
    if (server->role != FARM_REAL)
        return server->awaits_check          ? RANK_UNTRIED
               : server->role == FARM_BACKUP ? RANK_BACKUP
                                             : RANK_SORRY_PAGE;
    if (server->verdict.is_new && server->order != STEERING_ORDER_UP)
        return RANK_NEW;
    return lost ? RANK_SURVIVOR : RANK_REAL;
}

/* With the quorum, the only sorry servers that serve are backups in place of new real servers. */
static enum rank choose_rank(const struct farm *farm, bool lost)
{
    enum rank real = RANK_NONE, sorry = RANK_NONE;
    for (size_t i = 0; i < farm->count; i++) {
        enum rank *best = farm->servers[i].role == FARM_REAL ? &real : &sorry;
        const enum rank rank = find_rank(&farm->servers[i], lost);
        *best = MIN(*best, rank);
    }
    return lost || (real == RANK_NEW && sorry == RANK_BACKUP) ? MIN(real, sorry) : real;
}

/* The server that has failed last comes first. */
static int compare_failures(const void *a, const void *b)
{
    const int64_t one = (*(struct farm_server *const *)a)->verdict.since;
    const int64_t other = (*(struct farm_server *const *)b)->verdict.since;
    return (one < other) - (one > other);
}

/*
 * Fill the real servers or the backups that work up to the floor. Beside one that works, a server
 * that takes no connection could only fail clients.
 */
static void keep_failed(struct farm *farm, enum farm_role role, enum rank working_rank)
{
    AUTO_FREE struct farm_server **failed = xcalloc(farm->count, sizeof(struct farm_server *));
    size_t working = 0, count = 0;
    for (size_t i = 0; i < farm->count; i++)
        working += find_rank(&farm->servers[i], false) == working_rank;
    for (struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++)
        if (at->role == role && at->verdict.may_stay && has_failed(at) && find_weight(at) &&
            !(working && at->verdict.port_is_dead))
            failed[count++] = at;
    qsort(failed, count, sizeof(struct farm_server *), compare_failures);
    for (size_t i = 0; i < count && working + i < farm->floor; i++)
        failed[i]->is_kept = true;
}

/* Backups that pass the same checks go before failed real servers, and may then fail in turn. */
static void apply_floor(struct farm *farm)
{
    if (choose_rank(farm, find_quorum(farm).quorum_lost) != RANK_BACKUP)
        keep_failed(farm, FARM_REAL, RANK_REAL);
    if (!find_quorum(farm).weight_up)
        keep_failed(farm, FARM_BACKUP, RANK_BACKUP);
}

/* Return the place of a sorry server that gets no new clients, but may keep its connections. */
static enum farm_place place_sorry(const struct farm *farm, const struct farm_server *server,
                                   enum rank serving, bool is_paused)
{
    /* Sticky clients and UDP flows would stay on a page, although a better server works. */
    const bool may_hold = farm->quiesces || server->role == FARM_BACKUP ||
                          (serving != RANK_BACKUP && serving != RANK_SURVIVOR);
    if ((server->stays && farm->quiesces) || (is_paused && may_hold))
        return FARM_IDLE;
    return server->role == FARM_BACKUP ? FARM_LINGERING : FARM_ABSENT;
}

/* A refused connection or a wrong answer may be a graceful stop. */
static bool is_of_no_use(const struct steering_verdict *verdict)
{
    return verdict->failure == STEERING_NO_ANSWER || verdict->failure == STEERING_UNREACHED ||
           (verdict->has_other_role && !verdict->port_is_dead);
}

/* Return the place of a server that gets no new clients. */
static enum farm_place place_aside(const struct farm *farm, const struct farm_server *server,
                                   enum rank serving, bool lost)
{
    const bool drains = server->order == STEERING_ORDER_DRAIN;
    const bool inhibits = server->verdict.inhibit;
    if (server->order == STEERING_ORDER_DOWN || server->drained)
        return FARM_ABSENT;
    if (server->is_removed)
        return is_of_no_use(&server->verdict) ? FARM_ABSENT : FARM_PAUSED;
    /* A server that stops gracefully fails its checks, and still serves its connections. */
    if (has_failed(server) &&
        !(drains ? farm->quiesces || farm->keeps_drains : farm->quiesces && inhibits))
        return FARM_ABSENT;
    const bool is_paused = has_failed(server) || !find_weight(server);
    if (server->role != FARM_REAL)
        return place_sorry(farm, server, serving, lost && is_paused);
    if (!server->configured_weight)
        return FARM_IDLE;
    return is_paused || (inhibits && !server->verdict.is_new) ? FARM_PAUSED : FARM_LINGERING;
}

static enum farm_answer find_answer(const struct farm *farm, enum rank rank,
                                    struct farm_state state)
{
    static const enum farm_answer answers[RANK_NONE + 1] = {
        [RANK_REAL] = SERVES,
        [RANK_BACKUP] = SERVES_FROM_BACKUP,
        [RANK_SORRY_PAGE] = SERVES_SORRY_PAGE,
        [RANK_SURVIVOR] = SERVES,
        [RANK_UNTRIED] = SERVES_SORRY_PAGE,
    };
    const bool is_unreached = farm->without_quorum == FARM_LOSES_ADDRESS ||
                              (farm->without_quorum == FARM_LOSES_ROUTE && rank != RANK_BACKUP);
    if ((state.quorum_lost && is_unreached) || (rank == RANK_SURVIVOR && !state.weight_up))
        return SERVES_NOBODY;
    return answers[rank];
}

struct farm_state who_serves(struct farm *farm)
{
    size_t serving = 0, kept = 0;
    for (size_t i = 0; i < farm->count; i++)
        farm->servers[i].is_kept = false;
    if (farm->floor)
        apply_floor(farm);
    struct farm_state state = find_quorum(farm);
    const enum rank rank = choose_rank(farm, state.quorum_lost);
    for (struct farm_server *at = farm->servers; at != farm->servers + farm->count; at++) {
        const bool serves = rank != RANK_NONE && find_rank(at, state.quorum_lost) == rank;
        at->is_kept &= serves;
        at->place = serves ? FARM_ACTIVE : place_aside(farm, at, rank, state.quorum_lost);
        at->weight = serves ? find_weight(at) : 0;
        serving += serves;
        kept += at->is_kept;
    }
    state.answer = find_answer(farm, rank, state);
    if (farm_works(state) && kept == serving)
        state.answer = SERVES_BY_FLOOR;
    return state;
}
