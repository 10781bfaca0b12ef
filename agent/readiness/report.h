/*
 * A readiness report is what one member says about its services. It is JSON, both in the group's
 * messages and in memory.
 *
 *     {"fitness": {"vrrp-instance": {"web": [0], "mail": [2, "No real server is up."]}},
 *      "binding": {"vrrp-instance": {"mail": 0}},
 *      "orders": {"route": {"dns": "Drained by root."}},
 *      "outages": {"vrrp-instance": {"mail": "No real server is up."}},
 *      "serving": {"vrrp-instance": {"web": true}},
 *      "gateways": {"shop": ["web"]},
 *      "duty": 2, "owner": "root", "reason": "new kernel", "since": NANOSECONDS,
 *      "remaining": {"compute": "2 jobs"}, "claim": 4}
 *
 * "fitness" lists all services of the member, each with an enum readiness that ignores operator
 * overrides ("orders"). A VRRP instance's array may continue with two struct service_faults. The
 * first covers what is not ready; the second also covers what is not ready yet.
 * "binding" has a service's readiness without its advisory conditions, where that differs.
 * "causes" has a hash of the kind and the resource of the fault that a service's reason names.
 * "outages" has the services with a critical fault, each with the first such fault.
 * "failing" has service_fault_bits() of those critical faults that do not affect readiness, such as
 * the failed check of one of a volume's services.
 * "starts" has the services that are started, but have not passed a check yet, each as [text,
 * bits]. 0.5.0 lacks these two sections. "sights" has what the engines see of each service
 * (outage.h). "cluster" has the sections for cluster resources, as in {"fitness": {"db": [0]}}. The
 * cluster's backend fills it, since the cluster manager decides who is ready. report_part() hides
 * that. Its flag "moving" is true while an operator's action waits for resources to move.
 * "gateways" lists, for each virtual server with a bound address, the VRRP instances that are its
 * real servers' gateway (gateways.h).
 * "dead" has the virtual servers that could serve no client here, each with its VRRP instance or
 * "". "move" is the member's last planned move (move_record.h). "losses" has the warnings for a
 * move of each service, as of the last question (move_warnings.c). "evidence" has the member's
 * faults while a commit is watched (evidence.h). "ordered" has the bits of
 * readiness_set_ordered_entries(). 0.5.0 lacks it. "claim" is not 0 while the member waits for its
 * turn to decide a move, or has it (admission.c).
 *
 * Readers skip unknown fields. The functions are pure, and their results are borrowed from the
 * report. Any thread.
 */
#ifndef NORIA_READINESS_REPORT_H
#define NORIA_READINESS_REPORT_H

#include <jansson.h>

#include "agent/group/roster.h"
#include "agent/readiness/readiness.h"
#include "agent/readiness/service_evidence.h"

#define REPORT_FITNESS "fitness"
#define REPORT_BINDING "binding"
#define REPORT_CAUSES "causes"
#define REPORT_DEAD "dead"
#define REPORT_FAILING "failing"
#define REPORT_LOSSES "losses"
#define REPORT_ORDERED "ordered"
#define REPORT_ORDERS "orders"
#define REPORT_OUTAGES "outages"
#define REPORT_SERVING "serving"
#define REPORT_SIGHTS "sights"
#define REPORT_STARTS "starts"
#define REPORT_CLUSTER "cluster"
#define REPORT_MOVING "moving"
#define REPORT_GATEWAYS "gateways"
#define REPORT_REMAINING "remaining"
#define REPORT_CLAIM "claim"
#define REPORT_MOVE "move"
#define REPORT_EVIDENCE "evidence"

/**
 * Whether a member is in service, has handed its services over, or is in maintenance. The values
 * are stored on disk, and are part of the group's protocol.
 */
enum duty { DUTY_IN_SERVICE, DUTY_HANDED_OVER, DUTY_MAINTENANCE };

/**
 * The faults that keep a member from being ready for a VRRP instance. A readiness report encodes
 * them as the JSON array [count, bits, others, beside, binding]. 0.5.0 omits the last two fields.
 */
struct service_faults {
    json_int_t count; /**< The number of faulty virtual servers. */
    json_int_t bits;  /**< A Bloom filter of the faulty servers' names. */
    /**
     * True if there is also a fault other than these virtual servers, or if none of the instance's
     * virtual servers works.
     */
    int others;
    /** The faults other than virtual servers, as a mask. */
    enum { BESIDE_ANY = 1, BESIDE_BINDING = 2 } beside;
    json_int_t binding; /**< `bits` without the servers whose fault is advisory. */
};

/** A present member of the device group, with its readiness report. */
struct reporter {
    char name[GROUP_NAME_SIZE];
    json_t *report; /**< NULL if the member sends no report. */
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

/** Return the three of 63 bits that stand for a virtual server, or for a faulty object. */
json_int_t service_fault_bits(const char *server);

/**
 * Create a section of a readiness report, such as "fitness", with an empty JSON object for each
 * kind of service.
 */
json_t *report_new_part(void);

/**
 * Return report[part][kind], a JSON object keyed by service name, or NULL if it is absent. `part`
 * is a section such as "fitness".
 */
json_t *report_part(const json_t *report, const char *part, enum service_kind kind);

/**
 * Return whether the report's sender is in service, has handed its services over, or is in
 * maintenance.
 */
enum duty report_duty(const json_t *report);

/**
 * Whether a member in the given state (in service, handed over or in maintenance) is barred from
 * serving this kind of service.
 */
bool duty_withholds(enum duty duty, enum service_kind kind);

/**
 * Return a member's state for a service, ignoring operator overrides, hand-over and maintenance. It
 * is READINESS_UNKNOWN if the member does not have the service.
 */
struct service_state report_fitness(const json_t *report, enum service_kind kind, const char *name);

/**
 * Whether a report, which may be NULL, would say so if its sender served a service. A report of
 * 0.4.0 has no cluster resources, and a later one lacks those that do not move between members.
 */
bool report_tells(const json_t *report, enum service_kind kind, const char *name);

/** Like report_fitness(), but taking operator overrides, hand-over and maintenance into account. */
struct service_state report_state(const json_t *report, enum service_kind kind, const char *name);

/**
 * Return the name of the first VRRP instance that is a gateway for the real servers of the virtual
 * server `server`, or NULL.
 */
const char *report_gateway(const json_t *report, const char *server);

/**
 * Whether the report's sender is master of a VRRP instance that is a gateway for the real servers
 * of the virtual server `server`.
 */
bool report_has_gateway(const json_t *report, const char *server);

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
bool report_is_sound(const json_t *report, const char *instance);

/** Return service_faults.bits of the virtual servers of an instance that are down on a member. */
json_int_t report_down_bits(const json_t *report, const char *instance);

/**
 * Return the union of service_faults.bits over all members and VRRP instances, for the virtual
 * servers that are down.
 */
json_int_t reports_down_bits(const struct reports *reports);

/** Return what a member cannot serve of a service, as in answer.faults, or 0. */
uint64_t report_faults(const json_t *report, enum service_kind kind, const char *name);

/**
 * Return the answer of a member that serves. A fault that a start would explain is ANSWER_STARTING
 * with the deadline 0, which the caller sets from the service's settings.
 * @param excused The faults that do not count.
 */
struct answer report_answer(const json_t *report, enum service_kind kind, const char *name,
                            uint64_t excused);

/**
 * Return what a member could not serve if it got a service, as in answer.faults.
 * @param shared Advisory faults count, too. Otherwise they may come from being a standby.
 * @param spare The virtual servers that would work again, as by service_fault_bits().
 */
uint64_t report_prospect(const json_t *report, enum service_kind kind, const char *name,
                         bool shared, uint64_t spare);

/** Whether a virtual server serves no client on the master of its address, or on any member. */
bool reports_have_dead_server(const struct reports *reports, const char *server);

/** Return the other member that serves best, and has no order to leave, or NULL. */
const struct reporter *reports_find_taker(const struct reports *reports, enum service_kind kind,
                                          const char *name);

/** Call a function once for each service of a kind that any member has. */
void reports_each_service(const struct reports *reports, enum service_kind kind,
                          void (*visit)(void *arg, enum service_kind kind, const char *name),
                          void *arg);

/** Whether the report's sender has a planned move whose services have not arrived yet. */
bool report_is_moving(const json_t *report);

/**
 * Whether clients depend on this node for a service. That is so if the node serves. It is also so
 * if an operator has ordered another member away, and no third member has taken over yet. A VRRP
 * backup is also needed while no member is master, and a ready member while the server fails.
 */
bool reports_rely_on_node(const struct reports *reports, enum service_kind kind, const char *name);

#endif
