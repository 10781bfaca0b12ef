/*
 * The part that other members of a device group have in a change of the cluster.
 */
#ifndef NORIA_CLUSTER_MODEL_PEERS_H
#define NORIA_CLUSTER_MODEL_PEERS_H

#include <stdbool.h>

/** A plain value. Zeroed: the node is in no group. */
struct cluster_peers {
    bool grouped;
    bool together;       /**< All nodes of the cluster run, and get the change for good. */
    bool spares_manager; /**< This node leaves the resource manager's part to other members. */
    bool founds;         /**< The change starts a new cluster with resources (founding.h). */
    bool spares_nodes;   /**< Only the resource manager's part is to be made now. */
    bool catches_up;     /**< Other members have had the change, perhaps long ago. */
    bool before, after;  /**< As peer_before and peer_after of the step. */
};

#endif
