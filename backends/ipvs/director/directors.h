/*
 * The set of directors: one engine for each network namespace that has virtual servers configured.
 * The director "main", in the agent's own namespace, always exists.
 *
 * Core thread, except that readers may take references to the engines.
 */
#ifndef NORIA_IPVS_DIRECTORS_H
#define NORIA_IPVS_DIRECTORS_H

#include "agent/steering/serving.h"
#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/kernel/family.h"
#include "backends/ipvs/model/observation.h"

/** The private data of the IPVS backend. */
struct ipvs_directors {
    struct backend *backend;
    struct snapshot *running; /**< The configuration that the kernel must match. One reference. */
    uv_mutex_t lock;          /**< Guards `running` and `engines` for other threads. */
    struct ipvs_engine **engines; /**< Owned. The director "main" comes first. */
    size_t count;
    size_t room;
    /** How many virtual servers in the running configuration are groups of several addresses. */
    size_t groups;
    unsigned unsettled; /**< The last serial number that ipvs_unsettled_note() has returned. */
    bool comparing;     /**< A helper thread is checking one of the directors for drift. */
    /** Subscribes to operators' overrides of whole virtual servers. */
    struct serving_follower serving;
    /** Applies check results and operators' overrides (agent/steering) to the kernel. Owned. */
    struct ipvs_steered *steered;
    struct ipvs_ramps *ramps;   /**< The virtual servers that are in a slow start. Owned. */
    struct ipvs_backup *backup; /**< The addresses for which this node is a VRRP backup. Owned. */
    struct ipvs_drains *drains; /**< The real servers that are draining. Owned. */
    struct ipvs_losses *losses; /**< Finds what a planned move would cost. Owned. */
    /** The operators' drains of whole directors. Owned. Any thread may read them. */
    struct orders *orders;
    /** Waits until drained directors get no more packets. Owned. */
    struct ipvs_director_drains *director_drains;
    /** Exchanges the connection table with the other directors. Owned. */
    struct sync_exchange *exchange;
    struct ipvs_filter *filter; /**< The rules in nftables. Owned. */
    /** Reports when the kernel's IPVS module comes or goes. Owned. */
    struct ipvs_family_watch *family;
    struct ipvs_watch *watch; /**< Monitors conntrack and the routing daemons. Owned. */
    /** Which member holds which virtual IP address. `watch` owns it. */
    struct ipvs_holders *holders;
    atomic_bool applying; /**< A commit is changing the kernel's tables right now. Any thread. */
    /**
     * The callback that turns an observation about a director into status conditions, and publishes
     * them. It never changes.
     */
    void (*observed)(struct agent *agent, const struct ipvs_observation *observation);
    uv_poll_t mounts; /**< Fires when namespaces are mounted or unmounted. */
    int mounts_file;
};

/** Set the configuration that the kernel must match from now on. NULL is ignored. */
void ipvs_directors_set_running(struct ipvs_directors *directors, const struct snapshot *running);

/**
 * Return whether a commit is currently changing a virtual server. Any thread.
 * @param server The virtual server's entry in the configuration snapshot that the caller is
 *     reading.
 */
bool ipvs_directors_are_changing(struct ipvs_directors *directors, const struct entry *server);

/** Report an observation about a director. It replaces the last one of the same topic. */
void ipvs_directors_report(const struct ipvs_directors *directors,
                           const struct ipvs_observation *observation);

/** Return the engine of the named director (borrowed), or NULL. */
struct ipvs_engine *ipvs_directors_find(const struct ipvs_directors *directors, const char *name);

/**
 * Remove one engine from the set, add another, or both. No engine is closed.
 * @param out The engine to remove, or NULL.
 * @param in The engine to add, or NULL. The set takes ownership.
 */
void ipvs_directors_exchange(struct ipvs_directors *directors, struct ipvs_engine *out,
                             struct ipvs_engine *in);

/**
 * Return the name of another director that uses the same network namespace as `engine`, and that is
 * not about to leave it. Namespaces are compared by ID. Return NULL if there is none. The name is
 * borrowed.
 */
const char *ipvs_directors_in(const struct ipvs_directors *directors,
                              const struct ipvs_engine *engine);

/**
 * Take references to all engines, for a reader. Any thread.
 * @param[out] count The number of engines.
 * @return An array to release with ipvs_directors_give().
 */
struct ipvs_engine **ipvs_directors_take(struct ipvs_directors *directors, size_t *count);

/** Release the engines from ipvs_directors_take(). `engines` may be NULL. Any thread. */
void ipvs_directors_give(struct ipvs_engine **engines, size_t count);

#endif
