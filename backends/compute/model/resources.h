/*
 * Lists of a node's generic resources (Gres): "gpu:tesla:4,bandwidth:no_consume:4G".
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_RESOURCES_H
#define NORIA_COMPUTE_MODEL_RESOURCES_H

#include <stdbool.h>

/**
 * Whether two lists have the same number of each kind. Types do not count: slurmd adds those of
 * its gres.conf.
 * @param kinds The value of GresTypes; Slurm ignores other kinds.
 */
bool conf_resources_equal(const char *kinds, const char *one, const char *other);

/** Whether a value of GresTypes names all kinds of a list. */
bool conf_resources_known(const char *kinds, const char *list);

/** Remove the sockets that scontrol prints, in place: "gpu:4(S:0,1)" becomes "gpu:4". */
void conf_resources_drop_sockets(char *list);

#endif
