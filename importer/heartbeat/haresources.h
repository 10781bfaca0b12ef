/*
 * Import haresources, the file with Heartbeat's resource groups.
 */
#ifndef NORIA_IMPORT_HARESOURCES_H
#define NORIA_IMPORT_HARESOURCES_H

#include "importer/cluster.h"

/**
 * Import each line of a haresources file as a resource group.
 * @param stickiness The resource-stickiness of the groups, "0" or "INFINITY". It is used only when
 *     importing for pacemaker, since Heartbeat's groups have no options.
 * @param nodes The nodes from ha.cf, whose names may differ in case from those in haresources. NULL
 *     if they are unknown.
 */
void haresources_take(struct import *import, const char *text, const char *file,
                      const char *stickiness, const struct cluster_nodes *nodes);

#endif
