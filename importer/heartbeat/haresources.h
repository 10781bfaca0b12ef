/*
 * haresources: the resource groups of Heartbeat.
 */
#ifndef NORIA_IMPORT_HARESOURCES_H
#define NORIA_IMPORT_HARESOURCES_H

#include "importer/cluster.h"

/**
 * Make a group of each line.
 * @param stickiness What keeps a group of pacemaker where it is: "0" or "INFINITY"; a group of
 * Heartbeat has no options.
 * @param nodes Those of ha.cf, which may spell a name with other capitals; NULL: they are unknown.
 */
void haresources_take(struct import *import, const char *text, const char *file,
                      const char *stickiness, const struct cluster_nodes *nodes);

#endif
