/*
 * A readiness report is what one member says about its services. report_format.h decodes it once,
 * into the structs below. The functions are pure, and their results are borrowed from the report.
 * A report may be NULL, for a member that sends none. Any thread.
 */
#ifndef NORIA_READINESS_REPORT_H
#define NORIA_READINESS_REPORT_H

#include "agent/group/roster.h"
#include "agent/readiness/finding.h"
#include "agent/readiness/readiness.h"
#include "agent/readiness/service_evidence.h"
#include "base/hash_table.h"

/**
 * Whether a member is in service, has handed its services over, or is in maintenance. The values
 * are stored on disk, and are part of the group's protocol.
 */
enum duty { DUTY_IN_SERVICE, DUTY_HANDED_OVER, DUTY_MAINTENANCE };

/** A list of texts. */
struct texts {
    const char *const *list;
    size_t count;
};

/** A list of names, each with a text or a number. */
struct labels {
    const struct label {
        const char *name, *text;
        int64_t number;
    } *list;
    size_t count;
};

/** The faults that keep a member from being ready for a VRRP instance. */
struct service_faults {
    struct faults servers; /**< The faulty virtual servers. */
    int64_t count;         /**< Their number, which a Bloom filter does not tell. */
    /** There is a further fault, or none of the instance's virtual servers works. */
    bool others;
    /** The faults other than virtual servers, as a mask. */
    enum { BESIDE_ANY = 1, BESIDE_BINDING = 2 } beside;
};

/** What a member says of one service. A text is NULL if there is no such fact. */
struct reported_service {
    struct hash_link link;
    const char *name;
    struct service_state state; /**< Without orders. READINESS_UNKNOWN if the member lacks it. */
    const char *order;          /**< An operator's order that keeps the service away. */
    const char *outage;         /**< The first critical fault. */
    const char *start;          /**< A check that has not passed since its service has started. */
    struct faults faults;       /**< What the member cannot serve. */
    struct faults starting;     /**< The checks of `start`. */
    /** `down` makes an instance not ready. `unready` also has what makes it not ready yet. */
    struct service_faults down, unready;
    struct faults binding; /**< The virtual servers of `down` whose fault is not advisory. */
    struct faults remote;  /**< Those that are known to have no real server on this member. */
    int64_t cause;         /**< Equal on two members if they have the same fault. */
    bool has_cause, has_sight;
    bool is_sorry;                  /**< Each critical fault leaves the clients a sorry page. */
    bool is_fragile;                /**< See condition_kind.fragile. */
    unsigned sight;                 /**< See outage.h. */
    unsigned note;                  /**< See notes.h. */
    struct texts gateways;          /**< See gateways.h. */
    struct texts losses;            /**< The warnings for a move, as of the last question. */
    struct texts down_real_servers; /**< Their names, as of the last question. */
};

/** The services of one kind, in the order of the configuration. */
struct reported_services {
    struct reported_service **list;
    size_t count, room;
    struct hash_table table;
    bool tells_sights; /**< The member's engine has looked at the services. */
};

/** A member's last planned move (move_record.h). A text that is absent is "". */
struct reported_move {
    bool exists, draining, confirming;
    const char *kind, *state, *instance, *owner, *reason, *unserved;
    int64_t since;
    struct texts warnings, remaining;
    struct texts confirmed; /**< The instances that `confirming` is limited to, if any. */
    struct labels recall[SERVICE_KINDS]; /**< The services that an undo wants back. */
};

/** A member's part in a watched commit (evidence.h). */
struct reported_watch {
    bool asks;        /**< The member watches a commit. */
    const char *harm; /**< Why it rolls that commit back, or NULL. */
    bool unconfirmed; /**< The member has a commit on trial. */
    enum evidence_haste haste;
    bool has_findings; /**< False while no commit is watched. */
    /** Sorted by their objects, and then by their keys. A key begins with the finding's path. */
    const struct reported_finding {
        const char *key;
        struct evidence_finding finding;
    } *findings;
    size_t finding_count;
};

/** A decoded report. It owns all that it points to. */
struct report {
    enum duty duty;
    const char *owner, *reason; /**< Of the order that has set the duty, or "". */
    int64_t since;              /**< When that was, in nanoseconds since 1970 UTC. */
    struct reported_services services[SERVICE_KINDS];
    /** The virtual servers that could serve no client here, each with its VRRP instance or "". */
    struct labels dead;
    struct labels remaining; /**< For each engine, the text of readiness_set_remaining(). */
    struct labels answers;   /**< For each member, the number of its last answered question. */
    struct reported_move move;
    struct reported_watch watch;
    int64_t claim;        /**< See admission.c. */
    struct texts claimed; /**< The instances that the claim is limited to, if any. */
    uint64_t ordered;     /**< See readiness_set_ordered_entries(). */
    bool cluster_moves;   /**< An operator's action waits for cluster resources to move. */
    bool has_gateways;    /**< Some service has a list of gateways. */
    /* The following fields are private to report_format.c. */
    json_t *json;
    struct pool pool, service_pool;
};

/** A present member of the device group, with its readiness report. */
struct reporter {
    char name[GROUP_NAME_SIZE];
    const struct report *report; /**< NULL if the member sends no report. */
};

/** The readiness reports of all present members. members[0] is this node. */
struct reports {
    struct reporter members[GROUP_MEMBERS_MAX + 1];
    size_t count;
    unsigned away; /**< How many members are not present. */
};

/**
 * Two tables indexed by enum service_kind. service_keys[] has each kind's name in readiness reports
 * and the YANG model. service_nouns[] has its name in messages for users.
 */
extern const char *const service_keys[], *const service_nouns[];

/** A hash of a service that is the same on all members and in all versions (FNV-1a). */
uint64_t service_hash(enum service_kind kind, const char *name);

/** Return the label with a name, or NULL. */
const struct label *labels_find(struct labels labels, const char *name);

/** Return what a member says of a service. For a service that it lacks, that is an empty record. */
const struct reported_service *report_service(const struct report *report, enum service_kind kind,
                                              const char *name);

/** Return what a member says of all services of a kind, also of those that it only sees. */
const struct reported_services *report_services(const struct report *report,
                                                enum service_kind kind);

/**
 * Return whether the report's sender is in service, has handed its services over, or is in
 * maintenance.
 */
enum duty report_duty(const struct report *report);

/**
 * Whether a member in the given state (in service, handed over or in maintenance) is barred from
 * serving this kind of service.
 */
bool duty_withholds(enum duty duty, enum service_kind kind);

/**
 * Return a member's state for a service, ignoring operator overrides, hand-over and maintenance. It
 * is READINESS_UNKNOWN if the member does not have the service.
 */
struct service_state report_fitness(const struct report *report, enum service_kind kind,
                                    const char *name);

/**
 * Whether a report, which may be NULL, would say so if its sender served a service. A report
 * lacks the cluster resources that do not move between members.
 */
bool report_tells(const struct report *report, enum service_kind kind, const char *name);

/** Like report_fitness(), but taking operator overrides, hand-over and maintenance into account. */
struct service_state report_state(const struct report *report, enum service_kind kind,
                                  const char *name);

/** Return the VRRP instances that are a gateway for the real servers of a virtual server. */
struct texts report_gateways(const struct report *report, const char *server);

/**
 * Return the name of the first VRRP instance that is a gateway for the real servers of the virtual
 * server `server`, or NULL.
 */
const char *report_gateway(const struct report *report, const char *server);

/**
 * Whether the report's sender is master of a VRRP instance that is a gateway for the real servers
 * of the virtual server `server`.
 */
bool report_has_gateway(const struct report *report, const char *server);

/**
 * Count the other members by their state for a service. This node, reports->members[0], is not
 * counted.
 */
struct service_peers reports_count_peers(const struct reports *reports, enum service_kind kind,
                                         const char *name);

/**
 * Whether this node and an unready peer have the same fault, such as a real server that is down for
 * both. Moving the service between the two then makes nothing worse.
 */
bool reports_share_fault(const struct reports *reports, enum service_kind kind, const char *name);

/**
 * Disregard the virtual servers of a VRRP instance that are down both on this node and on another
 * member. A member with no other fault then counts as ready.
 * @param[in,out] own,peers The results of report_fitness() and reports_count_peers().
 * @return Whether this node's only faults are some, but not all, of the instance's virtual servers.
 */
bool reports_excuse_shared_faults(const struct reports *reports, const char *instance,
                                  struct service_state *own, struct service_peers *peers);

/**
 * Whether this node has a virtual server with an advisory fault, and shares its other faults with
 * each member that could take over. Such a master is no worse than those members.
 */
bool reports_excuse_master(const struct reports *reports, const char *instance);

/** Whether a member has no obstacle for an instance, apart from some of its virtual servers. */
bool report_is_sound(const struct report *report, const char *instance);

/** Return the virtual servers that are down on any member. The result lives in the pool. */
struct faults reports_join_down(const struct reports *reports, struct pool *pool);

/** Whether a virtual server serves no client on the master of its address, or on any member. */
bool reports_have_dead_server(const struct reports *reports, const char *server);

/** Return the other member that serves best, and has no order to leave, or NULL. */
const struct reporter *reports_find_taker(const struct reports *reports, enum service_kind kind,
                                          const char *name);

/** Call a function once for each service of a kind that any member has. */
void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg);

/** Whether the report's sender has a planned move that is neither done nor undone. */
bool report_has_open_move(const struct report *report);

/** Whether the report's sender has a planned move whose services have not arrived yet. */
bool report_is_moving(const struct report *report);

/**
 * Whether clients depend on this node for a service. That is so if the node serves. It is also so
 * if an operator has ordered another member away, and no third member has taken over yet. A VRRP
 * backup is also needed while no member is master, and a ready member while the server fails.
 */
bool reports_rely_on_node(const struct reports *reports, enum service_kind kind, const char *name);

#endif
