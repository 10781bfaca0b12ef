/*
 * Graceful removal of servers. If a transaction removes a busy real server or backup, the server
 * stays in the kernel's table with weight 0. From then on, a stored override of the kind LEAVE in
 * agent/steering keeps it there while it drains (ipvs_steer(), drains.h). Without the setting
 * graceful-removal, that happens only where the server then gets no new client. Core thread.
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
    bool ties; /**< Also wait for the clients that IPVS persistence still sends to the server. */
    bool is_graceful; /**< See struct steering_order. */
    bool ordered; /**< The LEAVE override, which keeps the server while it drains, has been set. */
    struct steering_order before; /**< The server's previous removal, for a rollback. */
};

/**
 * The real servers that a transaction removes from one director, but that must drain first. {0} is
 * an empty list.
 */
struct ipvs_leavers {
    struct ipvs_leaver *list; /**< Owned. */
    size_t count;
    size_t room;
};

/**
 * Return a flag for each destination in `held` that says whether `service` also has it.
 * @param held The kernel's service. Its destinations must be sorted.
 * @return An array in the order of `held`, which the caller frees.
 */
bool *ipvs_leaving_mark_desired(const struct ipvs_service *service,
                                const struct ipvs_service *held);

/**
 * Return whether an enabled real or sorry server is deleted or disabled in `after`, the new node of
 * its virtual server. A sorry server that stays as a real server is not. Any thread.
 */
bool ipvs_is_removed(const struct lyd_node *node, const struct lyd_node *after);

/**
 * Find the real servers that a transaction removes but that must drain first, and keep them in
 * part->desired.
 * @param part The transaction's changes for one director. It must already have been compared with
 *     the kernel, with check results and overrides applied. Its `leavers` are replaced.
 */
void ipvs_leaving_plan(struct ipvs_part *part);

/**
 * Set the override LEAVE on each removed real server, so that it stays in the table while it
 * drains. done() is called for each server once its override is on stable storage, or at once.
 */
void ipvs_leaving_order(struct agent *agent, const struct ipvs_leavers *leavers,
                        void (*done)(void *arg, enum outcome outcome, struct error *err),
                        void *arg);

/** Roll back ipvs_leaving_order(): restore the previous override of each server. */
void ipvs_leaving_take_back(struct agent *agent, struct ipvs_leavers *leavers);

/** Free the list's contents, and leave it empty. */
void ipvs_leavers_clear(struct ipvs_leavers *leavers);

#endif
