/*
 * A report is what one member says about its services. It is JSON, both on the ring and in memory.
 *
 *     {"fitness": {"vrrp-instance": {"web": [0], "mail": [2, "No real server is up."]}},
 *      "orders": {"route": {"dns": "Drained by root."}},
 *      "serving": {"vrrp-instance": {"web": true}},
 *      "gateways": {"shop": ["web"]},
 *      "duty": 2, "owner": "root", "reason": "new kernel", "since": NANOSECONDS,
 *      "remaining": {"compute": "2 jobs"}}
 *
 * "fitness" lists all services of the member, each with an enum readiness that ignores orders. A
 * VRRP instance's entry may continue with two struct service_faults. The first covers what is not
 * ready; the second also covers what is not ready yet.
 * "gateways" lists the VRRP instances that a bound address follows (gateways.h).
 *
 * Readers skip unknown fields. The functions are pure, and their results are borrowed from the
 * report. Any thread.
 */
#ifndef NORIA_READINESS_REPORT_H
#define NORIA_READINESS_REPORT_H

#include <jansson.h>

#include "agent/group/roster.h"
#include "agent/readiness/readiness.h"

#define REPORT_FITNESS "fitness"
#define REPORT_ORDERS "orders"
#define REPORT_SERVING "serving"
#define REPORT_GATEWAYS "gateways"
#define REPORT_REMAINING "remaining"

/** Whether a member may serve. The values are stored, and are part of the protocol. */
enum duty { DUTY_IN_SERVICE, DUTY_HANDED_OVER, DUTY_MAINTENANCE };

/**
 * The faults that keep a member from being ready for a VRRP instance. A report has them as [count,
 * bits, others].
 */
struct service_faults {
    json_int_t count; /**< The number of faulty virtual servers. */
    json_int_t bits;  /**< A Bloom filter of the faulty servers' names. */
    int others;       /**< A flag: there is another obstacle, or no virtual server is left. */
};

/** A member that is present. */
struct reporter {
    char name[GROUP_NAME_SIZE];
    json_t *report; /**< NULL if the member sends no report. */
};

/** All members that are present. This node is the first. */
struct reports {
    struct reporter members[GROUP_MEMBERS_MAX + 1];
    size_t count;
    unsigned away; /**< How many members are not present. */
};

/**
 * Indexed by enum service_kind: the kinds' names in reports and the YANG model, and their names in
 * messages.
 */
extern const char *const service_keys[], *const service_nouns[];

/** A hash of a service that is the same on all members and in all versions (FNV-1a). */
uint64_t service_hash(enum service_kind kind, const char *name);

/**
 * Create a part of a report, with an empty object for each kind of service. Return NULL if out of
 * memory.
 */
json_t *report_new_part(void);

/** Return the JSON object, keyed by service name, for one kind in a part of a report, or NULL. */
json_t *report_part(const json_t *report, const char *part, enum service_kind kind);

/** The member's duty. */
enum duty report_duty(const json_t *report);

/** Whether a duty keeps a member from a kind of service. */
bool duty_withholds(enum duty duty, enum service_kind kind);

/**
 * Return a member's state for a service, ignoring its orders and its duty. It is READINESS_UNKNOWN
 * if the member does not have the service.
 */
struct service_state report_fitness(const json_t *report, enum service_kind kind, const char *name);

/** Like report_fitness(), but taking the member's orders and duty into account. */
struct service_state report_state(const json_t *report, enum service_kind kind, const char *name);

/** The first VRRP instance that a virtual server's bound address follows, or NULL. */
const char *report_gateway(const json_t *report, const char *server);

/**
 * Whether the member is master of a VRRP instance that a virtual server's bound address follows.
 */
bool report_has_gateway(const json_t *report, const char *server);

/** Count the states of all members for a service, except this node, which is the first. */
struct service_peers reports_count_peers(const struct reports *reports, enum service_kind kind,
                                         const char *name);

/**
 * Disregard the virtual servers of a VRRP instance that are down both on this node and on another
 * member. A member with no other fault then counts as ready.
 * @param[in,out] own,peers The results of report_fitness() and reports_count_peers().
 * @return Whether this node's only faults are some, but not all, of the instance's virtual servers.
 */
bool reports_excuse_shared_faults(const struct reports *reports, const char *instance,
                                  struct service_state *own, struct service_peers *peers);

/** Call a function once for each service of a kind that any member has. */
void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg);

#endif
