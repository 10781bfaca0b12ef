/*
 * Heartbeat's files out of the configuration: ha.cf, haresources, authkeys, and a script for each
 * resource in resource.d.
 *
 * Heartbeat gives scripts arguments by their place, and knows neither OCF agents nor units of
 * systemd well. So each resource has a script of its own name, which calls its agent.
 * Core thread: a few files and the node's interfaces are looked at.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_FILES_H
#define NORIA_CLUSTER_HEARTBEAT_FILES_H

#include "agent/datastore/snapshot.h"

/** The beginning of each file that the agent writes; a script has a line before it. */
#define HEARTBEAT_MARK "# Written by noriad: the next commit writes it anew.\n"

/** The script of a resource. */
struct heartbeat_script {
    char *name, *text;
};

/** The files. Zeroed: none is to be written. All is owned. */
struct heartbeat_files {
    char *ha_cf, *haresources, *authkeys;
    struct heartbeat_script *scripts;
    size_t script_count, script_room;
};

/**
 * Make them.
 * @param[out] files To be freed in any case.
 * @return REFUSED: the files cannot be made. Settings that they do not carry are passed over;
 *         settings.h refuses those in new commits.
 */
enum outcome heartbeat_files_make(const struct schema *schema, const struct snapshot *snapshot,
                                  struct heartbeat_files *files, struct error *err);

/** Free what it owns, and empty it. */
void heartbeat_files_free(struct heartbeat_files *files);

/** Make ha.cf. @param[out] text To be freed. ha_cf.c */
enum outcome heartbeat_make_ha_cf(const struct schema *schema, const struct snapshot *snapshot,
                                  char **text, struct error *err);

/** Make authkeys. @param[out] text To be freed. ha_cf.c */
enum outcome heartbeat_make_authkeys(const struct lyd_node *top, char **text, struct error *err);

/** Make the script of a resource, and add it. scripts.c */
enum outcome heartbeat_add_script(const struct lyd_node *resource, struct heartbeat_files *files,
                                  struct error *err);

#endif
