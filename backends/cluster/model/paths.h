/*
 * The paths of the top-level containers of the cluster, and of the volume groups that depend on it.
 */
#ifndef NORIA_CLUSTER_MODEL_PATHS_H
#define NORIA_CLUSTER_MODEL_PATHS_H

#define CLUSTER_TOP "/noria-cluster:cluster"
#define CLUSTER_STORAGE "/noria-storage:storage"

/** The last option of a shared GFS2. Its superblock may say lock_nolock, which destroys files. */
#define CLUSTER_STORAGE_LOCKS "lockproto=lock_dlm"

#endif
