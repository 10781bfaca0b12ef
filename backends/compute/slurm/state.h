/*
 * The state of a pool: what scontrol prints of its nodes and partitions, as values.
 *
 * A state is immutable once it is parsed, and counted by reference: readers of all threads share
 * it. Its texts point into the answer of scontrol.
 */
#ifndef NORIA_COMPUTE_SLURM_STATE_H
#define NORIA_COMPUTE_SLURM_STATE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** What holds for a node beside its state. */
enum compute_flag {
    COMPUTE_DRAIN = 1,    /**< It gets no new jobs: it is drained, or expected to fail. */
    COMPUTE_SILENT = 2,   /**< Its slurmd does not answer. */
    COMPUTE_OFF = 4,      /**< It is switched off, or on its way. */
    COMPUTE_REBOOT = 8,   /**< A reboot is ordered. */
    COMPUTE_UNFIT = 16,   /**< Its hardware is less than what is configured. */
    COMPUTE_BARRED = 32,  /**< It takes no jobs for another reason, such as maintenance. */
    COMPUTE_STRANGE = 64, /**< It has a flag that the agent does not know. */
};

/** What a node does, apart from its flags. */
enum compute_base { COMPUTE_OTHER, COMPUTE_DOWN, COMPUTE_IDLE, COMPUTE_MIXED, COMPUTE_ALLOCATED };

/** A node. Texts are NULL where Slurm says nothing. */
struct compute_node {
    uint32_t number; /**< Of its row in a MIB. */
    const char *name, *address;
    const char *state; /**< "idle+drain": the state, then flags. */
    enum compute_base base;
    unsigned flags;                                 /**< Those of enum compute_flag. */
    const char *reason, *reason_user, *reason_time; /**< The time is in UTC, without a zone. */
    uint32_t cpus, cpus_allocated;
    const char *load;
    const char *memory, *memory_allocated, *memory_free;
    const char *boot_time;
    const char *partitions, *features, *active_features;
    const char *host_name, *weight, *binding;
    const char *resources; /**< Its Gres, without sockets. */
};

/** Settings of a partition. */
enum compute_rule {
    COMPUTE_ALLOW_ACCOUNTS,
    COMPUTE_ALLOW_GROUPS,
    COMPUTE_ALLOW_QOS,
    COMPUTE_DENY_ACCOUNTS,
    COMPUTE_DEFAULT,
    COMPUTE_HIDDEN,
    COMPUTE_ROOT_ONLY,
    COMPUTE_MAX_TIME,
    COMPUTE_DEFAULT_TIME,
    COMPUTE_MAX_NODES,
    COMPUTE_PRIORITY,
    COMPUTE_DENY_QOS,
    COMPUTE_ALLOC_NODES,
    COMPUTE_NO_ROOT,
    COMPUTE_RESERVED_ONLY,
    COMPUTE_MIN_NODES,
    COMPUTE_JOB_FACTOR,
    COMPUTE_SHARING,
    COMPUTE_EXCLUSIVE_USER,
    COMPUTE_LEAST_LOADED,
    COMPUTE_GRACE_TIME,
    COMPUTE_OVER_TIME,
    COMPUTE_PREEMPTION,
    COMPUTE_NODE_CPUS,
    COMPUTE_SOCKET_CPUS,
    COMPUTE_CPU_MEMORY,
    COMPUTE_NODE_MEMORY,
    COMPUTE_MAX_CPU_MEMORY,
    COMPUTE_MAX_NODE_MEMORY,
    COMPUTE_ALTERNATE,
    COMPUTE_QOS,
    COMPUTE_BILLING,
    COMPUTE_JOB_DEFAULTS,
    COMPUTE_BINDING,
    COMPUTE_RULES
};

/** A partition. CPUs are the sums of its nodes. */
struct compute_partition {
    uint32_t number;
    const char *name, *state;
    const char *members;              /**< Its nodes, as a list with ranges; or NULL. */
    const char *rules[COMPUTE_RULES]; /**< As scontrol prints them; or NULL. */
    uint32_t nodes, cpus, cpus_allocated, cpus_idle;
};

/** A state of the pool. */
struct compute_state {
    atomic_uint references;
    char *node_text, *partition_text; /**< Owned. */
    struct compute_node *nodes;       /**< As Slurm orders them. Owned. */
    size_t node_count;
    size_t leaving_count;                   /**< Nodes that go off, or shall go off or on. */
    const struct compute_node **by_address; /**< Those with an address, in its order. Owned. */
    size_t address_count;
    struct compute_partition *partitions; /**< Owned. */
    size_t partition_count;
    int64_t read;      /**< When, in nanoseconds since 1970 UTC. */
    uint32_t duration; /**< How long it took, in microseconds. */
};

/**
 * Make a state of the answers to "show node" and "show partition".
 * @param nodes, partitions Taken. No partitions are asked for if they are NULL.
 * @param before The state before, whose rows keep their numbers; or NULL.
 * @return With one reference; NULL for want of memory.
 */
struct compute_state *compute_state_parse(char *nodes, char *partitions,
                                          const struct compute_state *before);

/** One reference more. Any thread. */
struct compute_state *compute_state_ref(struct compute_state *state);

/** Give a reference back; NULL is legal. Any thread. */
void compute_state_unref(struct compute_state *state);

/** The node with a name, or NULL; state may be NULL. Borrowed. */
const struct compute_node *compute_node_find(const struct compute_state *state, const char *name);

/** A node by its address as Slurm has it, or NULL; state may be NULL. Borrowed. */
const struct compute_node *compute_node_at(const struct compute_state *state, const char *address);

/** The partition with a name, or NULL; state may be NULL. Borrowed. */
const struct compute_partition *compute_partition_find(const struct compute_state *state,
                                                       const char *name);

/** Whether a node can take jobs. */
bool compute_node_serves(const struct compute_node *node);

#endif
