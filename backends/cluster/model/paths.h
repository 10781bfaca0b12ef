/*
 * The paths of the top-level containers of the cluster, and of the volume groups that depend on it.
 */
#ifndef NORIA_CLUSTER_MODEL_PATHS_H
#define NORIA_CLUSTER_MODEL_PATHS_H

#define CLUSTER_TOP "/noria-cluster:cluster"
#define CLUSTER_STORAGE "/noria-storage:storage"

#endif
