/*
 * The path of the top-level container of the YANG module noria-cluster.
 */
#ifndef NORIA_CLUSTER_MODEL_PATHS_H
#define NORIA_CLUSTER_MODEL_PATHS_H

#define CLUSTER_TOP "/noria-cluster:cluster"

#endif
