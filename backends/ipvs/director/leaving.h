/*
 * Graceful removal of real servers. If a transaction removes a busy real server whose virtual
 * server is configured to drain it, the server stays in the kernel's table with weight 0. From then
 * on, a LEAVE order in agent/steering keeps it there (ipvs_steer(), drains.h). Core thread.
 */
#ifndef NORIA_IPVS_LEAVING_H
#define NORIA_IPVS_LEAVING_H

#include "agent/steering/steering.h"
#include "backends/ipvs/kernel/service.h"

struct agent;
struct entry;
struct ipvs_part;

/** A removed real server that is still draining. */
struct ipvs_leaver {
    char *virtual_server; /**< Owned, like `address`. */
    char *address;
    uint16_t port;
    int64_t timeout; /**< The longest wait in seconds. 0 means no limit. */
    bool ties;       /**< Also wait for the clients that persistence ties to the server. */
    bool ordered;    /**< The LEAVE order has been given. */
    struct steering_order before; /**< The server's previous order, for a rollback. */
};

/** The draining servers of one director's part of a transaction. {0} is an empty list. */
struct ipvs_leavers {
    struct ipvs_leaver *list; /**< Owned. */
    size_t count;
    size_t room;
};

/**
 * Return a flag for each destination in `held` that says whether `service` also has it.
 * @param held The kernel's service. Its destinations must be sorted.
 * @return An array in the order of `held`, which the caller frees, or NULL if out of memory.
 */
bool *ipvs_leaving_mark_desired(const struct ipvs_service *service,
                                const struct ipvs_service *held);

/**
 * Find the removed real servers that must drain, and keep them in the part's desired table.
 * @param part Already compared with the kernel, with steering applied. Its leavers are replaced.
 * @return false if out of memory.
 */
bool ipvs_leaving_plan(struct ipvs_part *part);

/**
 * Give the LEAVE order to all leavers. The event loop calls done() for each, once its order is on
 * stable storage.
 */
void ipvs_leaving_order(struct agent *agent, const struct ipvs_leavers *leavers,
                        void (*done)(void *arg, enum outcome outcome, struct error *err),
                        void *arg);

/** Roll back the LEAVE orders, and restore the leavers' previous orders. */
void ipvs_leaving_take_back(struct agent *agent, struct ipvs_leavers *leavers);

/** Free the list's contents, and leave it empty. */
void ipvs_leavers_clear(struct ipvs_leavers *leavers);

#endif
