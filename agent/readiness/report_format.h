/*
 * The JSON of a readiness report, as the members send it:
 *
 *     {"fitness": {"vrrp-instance": {"web": [0], "mail": [2, "No real server is up."]}},
 *      "names": {"vrrp-instance": {"mail": {"smtp": 7}}},
 *      "serving": {"vrrp-instance": {"web": true}},
 *      "gateways": {"shop": ["web"]},
 *      "duty": 2, "owner": "root", "reason": "new kernel", "since": NANOSECONDS,
 *      "remaining": {"compute": "2 jobs"}, "claim": 4}
 *
 * A section has an object for each kind of service, with an entry for each service:
 *
 * "fitness"   [enum readiness, reason], without the orders. A VRRP instance may continue with two
 *             arrays [count, bits, others, beside, binding], for `down` and `unready`.
 * "binding"   the readiness without the advisory conditions, where that differs
 * "causes"    a hash of the kind and the resource of the fault that the reason names
 * "orders"    the text of an operator's order
 * "outages"   the text of the first critical fault that is not inferred from traffic
 * "sorry"     true if each of those faults leaves the clients a sorry page
 * "fragile"   true if the service would not outlive the loss of a node
 * "failing"   the bits of the critical faults that do not affect readiness
 * "starts"    [text, bits] of the checks that have not passed since the start
 * "names"     an enum fault_mark for the name of each fault
 * "down-real-servers"   the names of the real servers that the member finds down
 * "serving", "sights", "notes", "losses"   as in struct reported_service
 *
 * Bits are a union of faults_hash(). They count only for a service whose "names" have found no
 * room. The sections of the cluster resources stand in "cluster", as in {"fitness": {"db": [0]}},
 * apart from their "sights". The other fields are those of struct report. Readers skip unknown
 * fields.
 *
 * report_format.c is the only reader of this format. A report belongs to one thread at a time.
 */
#ifndef NORIA_READINESS_REPORT_FORMAT_H
#define NORIA_READINESS_REPORT_FORMAT_H

#include <jansson.h>

#include "agent/readiness/report.h"

#define REPORT_BINDING "binding"
#define REPORT_CAUSES "causes"
#define REPORT_DOWN_REAL_SERVERS "down-real-servers"
#define REPORT_FAILING "failing"
#define REPORT_FITNESS "fitness"
#define REPORT_FRAGILE "fragile"
#define REPORT_LOSSES "losses"
#define REPORT_NAMES "names"
#define REPORT_NOTES "notes"
#define REPORT_ORDERS "orders"
#define REPORT_OUTAGES "outages"
#define REPORT_SERVING "serving"
#define REPORT_SIGHTS "sights"
#define REPORT_SORRY "sorry"
#define REPORT_STARTS "starts"

#define REPORT_ANSWERS "answers"
#define REPORT_CLAIM "claim"
#define REPORT_CLAIMED "claimed"
#define REPORT_CLUSTER "cluster"
#define REPORT_DEAD "dead"
#define REPORT_ENGINE_EVIDENCE "engine-evidence"
#define REPORT_EVIDENCE "evidence"
#define REPORT_GATEWAYS "gateways"
#define REPORT_HASTE "haste"
#define REPORT_MOVE "move"
#define REPORT_MOVING "moving"
#define REPORT_ORDERED "ordered"
#define REPORT_QUESTION "question"
#define REPORT_REMAINING "remaining"
#define REPORT_UNCONFIRMED "unconfirmed"
#define REPORT_WATCH "watch"

/** What a fault means for a service. The values are part of the group's protocol. */
enum fault_mark {
    MARK_UNREADY = 1,   /**< A virtual server is not ready, or not ready yet. */
    MARK_DOWN = 2,      /**< It is not ready. */
    MARK_BINDING = 4,   /**< That fault is not advisory. */
    MARK_REMOTE = 8,    /**< It has no real server on this member. */
    MARK_FAILING = 16,  /**< An object has a critical fault that does not affect readiness. */
    MARK_STARTING = 32, /**< An object's check has not passed since its start. */
};

/** Return a new section, with an empty object for each kind of service. */
json_t *report_new_section(void);

/** Decode a report, and take the reference. Return NULL unless the JSON is an object. */
struct report *report_new(json_t *json);

/**
 * Decode another member's message. Return NULL unless it is a report with the section "fragile",
 * which no release before GROUP_OLDEST_VERSION sends. So a member that is too old for the group
 * counts as one that sends no report.
 * @param[out] question See exchange.c. Even such a member needs the answer before it yields.
 */
struct report *report_receive(const void *data, size_t size, int64_t *question);

/** Return a new report with only the duty and the findings of another, which may be NULL. */
struct report *report_copy_findings(const struct report *report);

/** Free a report, which may be NULL. */
void report_free(struct report *report);

/** Where a value stands in a report. The keys that are not needed are NULL. */
struct report_place {
    const char *keys[3];
};

#define REPORT_AT(...) ((struct report_place){{__VA_ARGS__}})

/**
 * Change a report, and return whether the value is new. Pointers to its services may then be void.
 * @param value The function takes the reference. NULL removes the value.
 */
bool report_put(struct report *report, struct report_place place, json_t *value);

/** Replace those fields of a report that the object `fields` has. */
void report_put_all(struct report *report, json_t *fields);

/** Return a new shallow copy of a report's JSON, to be sent. */
json_t *report_encode(const struct report *report);

#endif
