/*
 * A report: what one member says of its services. It is JSON, on the ring and in memory.
 *
 *     {"fitness": {"vrrp-instance": {"web": [0], "mail": [2, "No real server is up."]}},
 *      "orders": {"route": {"dns": "Drained by root."}},
 *      "serving": {"vrrp-instance": {"web": true}},
 *      "gateways": {"shop": ["web"]},
 *      "duty": 2, "owner": "root", "reason": "new kernel", "since": NANOSECONDS,
 *      "remaining": {"compute": "2 jobs"}}
 *
 * "fitness" names all services of the member, with an enum readiness that leaves orders out.
 * The entry of a VRRP instance may go on with two struct service_faults: of what is not ready, and
 * of that together with what is not ready yet.
 * "gateways" names the VRRP instances that a bound address follows (gateways.h).
 * Readers skip what they do not know. Pure; any thread. Results are borrowed from the report.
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

/** What keeps a member from a VRRP instance. In a report it is [count, bits, others]. */
struct service_faults {
    json_int_t count; /**< Of virtual servers. */
    json_int_t bits;  /**< A Bloom filter of their names. */
    int others;       /**< A flag: there is another obstacle, or no virtual server is left. */
};

/** A member that is present. */
struct reporter {
    char name[GROUP_NAME_SIZE];
    json_t *report; /**< NULL: it tells nothing. */
};

/** All members that are present. This node is the first. */
struct reports {
    struct reporter members[GROUP_MEMBERS_MAX + 1];
    size_t count;
    unsigned away; /**< How many further members there are. */
};

/** By enum service_kind: the names in reports and in the model, and those in sentences. */
extern const char *const service_keys[], *const service_nouns[];

/** A hash of a service that is the same on all members and in all versions (FNV-1a). */
uint64_t service_hash(enum service_kind kind, const char *name);

/** A part of a report with an empty object for each kind. @return NULL for want of memory. */
json_t *report_new_part(void);

/** The services of a kind in a part of a report, by their names; or NULL. */
json_t *report_part(const json_t *report, const char *part, enum service_kind kind);

/** The member's duty. */
enum duty report_duty(const json_t *report);

/** Whether a duty keeps a member from a kind of service. */
bool duty_withholds(enum duty duty, enum service_kind kind);

/** The member's state without its orders and its duty. UNKNOWN: it lacks the service. */
struct service_state report_fitness(const json_t *report, enum service_kind kind, const char *name);

/** The same with them. */
struct service_state report_state(const json_t *report, enum service_kind kind, const char *name);

/** The first VRRP instance that a virtual server's bound address follows, or NULL. */
const char *report_gateway(const json_t *report, const char *server);

/** Whether the member is master of one of those instances. */
bool report_has_gateway(const json_t *report, const char *server);

/** Count the states of all members but the first. */
struct service_peers reports_count_peers(const struct reports *reports, enum service_kind kind,
                                         const char *name);

/**
 * Leave out the virtual servers of a VRRP instance that are down on this node and on another member
 * alike. A member that has no further fault then counts as ready.
 * @param[in,out] own,peers Of report_fitness() and reports_count_peers().
 * @return Whether this node lacks some of the virtual servers, and nothing else.
 */
bool reports_excuse_shared_faults(const struct reports *reports, const char *instance,
                                  struct service_state *own, struct service_peers *peers);

/** Call a function once for each service of a kind that any member has. */
void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg);

#endif
