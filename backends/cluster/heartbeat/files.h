/*
 * Generates Heartbeat's files from the configuration: ha.cf, haresources, authkeys, and a script in
 * resource.d for each resource.
 *
 * Heartbeat passes only positional arguments to scripts, and has poor support for OCF agents and
 * systemd units. Each resource therefore gets a script with the resource's name, which calls its
 * resource agent.
 *
 * Core thread. The functions read a few files and the node's interfaces.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_FILES_H
#define NORIA_CLUSTER_HEARTBEAT_FILES_H

#include "agent/datastore/snapshot.h"

/** The first line of each file that the agent writes. In a script it is the second line. */
#define HEARTBEAT_MARK "# Written by noriad: the next commit writes it anew.\n"

/** The script of a resource. */
struct heartbeat_script {
    char *name, *text;
};

/**
 * The texts of Heartbeat's generated files, all owned. A zeroed struct means that no file is to be
 * written.
 */
struct heartbeat_files {
    char *ha_cf, *haresources, *authkeys;
    struct heartbeat_script *scripts;
    size_t script_count, script_room;
};

/**
 * Generate Heartbeat's files from a snapshot. Settings that the files cannot express are ignored
 * here, and settings.h refuses them in new commits.
 * @param[out] files Free it with heartbeat_files_free(), also after a failure.
 * @return REFUSED if the files cannot be generated.
 */
enum outcome heartbeat_files_make(const struct schema *schema, const struct snapshot *snapshot,
                                  struct heartbeat_files *files, struct error *err);

/** Free the generated files, and zero the struct. */
void heartbeat_files_free(struct heartbeat_files *files);

/** Generate ha.cf. The caller frees *text. Defined in ha_cf.c. */
enum outcome heartbeat_make_ha_cf(const struct schema *schema, const struct snapshot *snapshot,
                                  char **text, struct error *err);

/** Generate authkeys. The caller frees *text. Defined in ha_cf.c. */
enum outcome heartbeat_make_authkeys(const struct lyd_node *top, char **text, struct error *err);

/**
 * Return whether a generated script gets its status from an OCF agent or from systemd. An init
 * script may lack that action. Defined in scripts.c.
 */
bool heartbeat_script_is_standard(const char *text);

/** Generate the script of a resource, and add it to `files`. Defined in scripts.c. */
enum outcome heartbeat_add_script(const struct lyd_node *resource, struct heartbeat_files *files,
                                  struct error *err);

#endif
