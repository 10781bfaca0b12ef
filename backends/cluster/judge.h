/*
 * The judge of a cluster: from the configuration and an engine's state to conditions.
 *
 * Pure functions; any thread. Conditions of nodes and resources have their path below
 * /cluster/status, also if the cluster lacks the configured object.
 */
#ifndef NORIA_CLUSTER_JUDGE_H
#define NORIA_CLUSTER_JUDGE_H

#include "agent/datastore/snapshot.h"
#include "agent/event/judgement.h"
#include "backends/cluster/model/gaps.h"
#include "backends/cluster/model/state.h"

/** The rows of cluster_conditions. */
enum cluster_kind {
    KIND_NOT_WATCHED,
    KIND_UNFINISHED,
    KIND_NOT_RUNNING,
    KIND_NO_ANSWER,
    KIND_ENGINES_COMPETE,
    KIND_KEY_EXPOSED,
    KIND_FILES_DIFFER,
    KIND_QUORUM_LOST,
    KIND_DEVICE_DOWN,
    /* From here to KIND_DRIFT, the kinds need an answer of the resource manager. */
    KIND_MANAGER_DOWN,
    KIND_MANAGER_STUCK,
    KIND_NODES_DIFFER,
    KIND_NODE_OFFLINE,
    KIND_NODE_STOPPED,
    KIND_NODE_UNCLEAN,
    KIND_NODE_STUCK,
    KIND_NODE_UNFIT,
    KIND_NODE_INACTIVE,
    KIND_STANDBY,
    KIND_MAINTENANCE,
    KIND_LINK_DOWN,
    KIND_FENCING_FAILED,
    /* From here to KIND_DRIFT, they also need a coordinator. */
    KIND_FENCING_UNAVAILABLE,
    KIND_RESOURCE_MISSING,
    KIND_RESOURCE_BLOCKED,
    KIND_RESOURCE_FAILED,
    KIND_RESOURCE_STOPPED,
    KIND_RESOURCE_STUCK,
    KIND_RESOURCE_TWICE,
    KIND_RESOURCE_ORPHANED,
    KIND_RESOURCE_UNKNOWN,
    KIND_RESOURCE_UNMANAGED,
    KIND_PRIMARY_MISSING,
    KIND_INSTANCE_MISSING,
    KIND_VOLUME_UNMANAGED,
    KIND_STOP_ORDERED,
    KIND_DEMOTION_ORDERED,
    KIND_UNMANAGED_ORDERED,
    /* The topic of drift.c. */
    KIND_DRIFT,
    KIND_NOT_COMPARED,
    KIND_WRONG_PARAMETER,
    KIND_NO_MONITOR,
    KIND_SHORT_TIMEOUT,
};

/** All kinds of conditions of a cluster. */
extern const struct condition_table cluster_conditions;

/** The lists whose entries cluster_judge() covers: backend_ops.objects. */
extern const char *const cluster_objects[];

/** What the judge is given. All pointers are borrowed. */
struct cluster_facts {
    const struct schema *schema;
    const struct snapshot *configuration;
    const struct cluster_state *state; /**< NULL: the cluster is not watched. */
    const char *rival;                 /**< Another engine that runs here, too; or NULL. */
    const char *exposed_key;           /**< The key's file, if others can read it; or NULL. */
    const char *standby;               /**< A node whose standby the engine does not report. */
    bool elects;                       /**< The engine needs a coordinator. */
    bool had_quorum;                   /**< The node has had quorum since the engine's start. */
    bool is_new;                       /**< The agent has just started a new cluster. */
    bool unfinished;                   /**< An agent has ended during the first commit. */
    bool committing;                   /**< The cluster may be ahead of the configuration. */
};

/** Whether a configuration has nodes or resources, so that a cluster has to run. */
bool cluster_is_configured(const struct schema *schema, const struct snapshot *configuration);

/** Judge the whole cluster. @param judgement Has the table cluster_conditions. */
void cluster_judge(const struct cluster_facts *facts, struct judgement *judgement);

/**
 * Judge a comparison of the cluster with the configuration. Sets the judgement's topic.
 * @param differences Their names; "": there are none.
 * @param failure Why there was no comparison, or NULL.
 */
void cluster_judge_drift(const char *differences, const char *failure, struct judgement *judgement);

/** Add what resources lack to the judgement of a comparison. */
void cluster_judge_gaps(const struct cluster_gaps *gaps, struct judgement *judgement);

#endif
