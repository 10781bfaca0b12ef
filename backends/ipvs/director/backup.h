/*
 * Keeps a VRRP backup that is also a real server from sending new connections back to the master.
 *
 * With dr or tun, the master's packets for this node still have the virtual address, so this node's
 * IPVS would schedule them a second time. The backup therefore schedules only its own real server,
 * whatever the health checks say: the master has already made the choice. Connections that IPVS
 * knows are forwarded in both roles, so the moment at which a role changes does not matter.
 *
 * The kernel's parameter backup_only has no such tolerance. It turns all forwarding off, and the
 * node then resets the other real servers' connections while the address moves.
 *
 * Only the director "main" is concerned, since VRRP runs in the agent's namespace. Core thread,
 * except where noted.
 */
#ifndef NORIA_IPVS_BACKUP_H
#define NORIA_IPVS_BACKUP_H

#include <stddef.h>

struct ipvs_backup;
struct ipvs_directors;
struct ipvs_engine;
struct lyd_node;

/**
 * Find the addresses for which this node is a backup, and follow VRRP roles and commits from now
 * on.
 * @param changed Called with the virtual servers for which ipvs_backup_own_real() has a new answer.
 * @return To be ended with ipvs_backup_end().
 */
struct ipvs_backup *ipvs_backup_begin(struct ipvs_directors *directors,
                                      int (*changed)(struct ipvs_directors *directors,
                                                     const char *const *names, size_t count));

/** Stop following, and free `backup`. */
void ipvs_backup_end(struct ipvs_backup *backup);

/**
 * Return the real server that gets all new connections of a virtual server, because it is this node
 * and this node is a VRRP backup. Otherwise return NULL. Any thread.
 * @return A child of `server`.
 */
const struct lyd_node *ipvs_backup_own_real(const struct ipvs_engine *engine,
                                            const struct lyd_node *server);

#endif
