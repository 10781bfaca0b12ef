/*
 * Parses the JSON state dump that keepalived writes on request.
 *
 * The dump contains the instances' counters and states. The states are needed because keepalived
 * may have sent its FIFO notifications of them to an earlier agent process.
 */
#ifndef NORIA_VRRP_DUMP_H
#define NORIA_VRRP_DUMP_H

#include <stddef.h>
#include <stdint.h>

#include "backends/vrrp/keepalived/notice.h"

/** The name of the dump file, which keepalived writes into its $TMPDIR. */
#define VRRP_DUMP "keepalived.json"

/** The counters of an instance (RFC 8347, statistics). */
struct vrrp_counters {
    unsigned long long advertisements_received;
    unsigned long long advertisements_sent;
    unsigned long long interval_errors;
    unsigned long long packet_length_errors;
    unsigned long long ttl_errors;
    unsigned long long address_list_errors;
    unsigned long long invalid_types;
    unsigned long long invalid_authentication_types;
    unsigned long long authentication_mismatches;
    unsigned long long authentication_failures;
    unsigned long long priority_zero_received;
    unsigned long long priority_zero_sent;
    unsigned long long became_master;
};

/** Why an instance is master. The values match yang/noria-vrrp.yang. */
enum vrrp_reason { VRRP_NOT_MASTER, VRRP_PRIORITY, VRRP_PREEMPTED, VRRP_NO_RESPONSE };

/** One instance in the dump. */
struct vrrp_dumped {
    const char *name; /**< Valid only during the callback. */
    enum vrrp_state state;
    enum vrrp_state wanted;     /**< The state that the instance is heading for. */
    int priority;               /**< The effective priority. */
    int master_priority;        /**< The priority of the master that was last heard. */
    int64_t master_interval_ms; /**< That master's time between advertisements. */
    bool placed;                /**< The instance's addresses are on their interfaces. */
    struct vrrp_counters counters;
};

/** The instances that were parsed last, in the order of the dump. It begins as zeros. */
struct vrrp_dump {
    struct vrrp_dump_entry *entries; /**< Owned. */
    size_t count, room;
};

/** Return the name of a reason, such as "preempted". The string is static. */
const char *vrrp_reason_name(enum vrrp_reason reason);

/**
 * Work out why an instance has changed from backup to master.
 * @param before The instance's counters while it was backup, or NULL if they are unknown.
 */
enum vrrp_reason vrrp_reason_of(const struct vrrp_dumped *dumped,
                                const struct vrrp_counters *before);

/**
 * Parse a dump.
 * @param dump The result of the last call, which is updated. Unchanged text is not parsed again.
 * @param text Has a NUL after its `length`. It may be overwritten, since it holds passwords.
 * @param take Called for each instance.
 * @return false if the text is incomplete, which may mean that keepalived is still writing it.
 */
bool vrrp_dump_read(struct vrrp_dump *dump, char *text, size_t length,
                    void (*take)(const struct vrrp_dumped *dumped, void *arg), void *arg);

/** Free what a dump holds. */
void vrrp_dump_clear(struct vrrp_dump *dump);

#endif
