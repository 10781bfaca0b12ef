/*
 * A pool of reusable IPVS netlink sockets for threads that read the kernel's table. Each thread has
 * a socket to itself while it reads. Any thread, as a lock guards the pool.
 */
#ifndef NORIA_IPVS_POOL_H
#define NORIA_IPVS_POOL_H

struct ipvs_socket;

/** The idle sockets. */
struct ipvs_pool;

/** A socket in use. */
struct ipvs_lease {
    struct ipvs_socket *sock;
    unsigned generation; /**< How often the pool had been renewed when the socket was taken. */
};

/**
 * Create an empty pool.
 * @param path The network namespace of the sockets, as in namespace.h. Borrowed.
 * @return To be freed with ipvs_pool_free().
 */
struct ipvs_pool *ipvs_pool_new(const char *path);

/** Close all sockets, and free the pool, which may be NULL. No thread must be using the pool. */
void ipvs_pool_free(struct ipvs_pool *pool);

/**
 * Close all sockets, because the network namespace was replaced or deleted. A socket that is in use
 * is closed when it is returned to the pool.
 */
void ipvs_pool_renew(struct ipvs_pool *pool);

/**
 * Take an idle socket, or open a new one.
 * @param[out] lease To be returned with ipvs_pool_give().
 * @return 0, or an errno as for ipvs_open().
 */
int ipvs_pool_take(struct ipvs_pool *pool, struct ipvs_lease *lease);

/**
 * Return a socket to the pool. `error` is the result of the socket's last use. If `error` is not 0,
 * the socket is closed instead.
 */
void ipvs_pool_give(struct ipvs_pool *pool, struct ipvs_lease *lease, int error);

#endif
