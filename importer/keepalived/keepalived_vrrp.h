/*
 * Declarations shared by the source files that import keepalived's VRRP settings.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_VRRP_H
#define NORIA_IMPORT_KEEPALIVED_VRRP_H

#include "importer/keepalived/keepalived.h"

/**
 * Create an entry in the list `list` of the container `vrrp`, for a named block such as a
 * vrrp_instance. The block's name is converted into a name that Noria accepts.
 */
struct lyd_node *keepalived_vrrp_entry(struct import *import, const struct statement *statement,
                                       struct lyd_node *vrrp, const char *list);

/**
 * Return the account under which VRRP hooks run, as the setting script-user names it.
 * @param node The container vrrp, or a node inside it.
 */
struct account keepalived_vrrp_runner(const struct lyd_node *node);

/**
 * Import a hook's command into a leaf. If necessary, the command is wrapped so that it runs as the
 * user that the hook names.
 */
void keepalived_vrrp_command(const struct reading *reading, const struct statement *statement,
                             const char *leaf);

/**
 * Import a decimal number into a leaf that holds a whole number of smaller units.
 * @param scale The factor from keepalived's unit to the leaf's unit.
 */
void keepalived_vrrp_scaled(const struct reading *reading, const struct statement *statement,
                            const char *leaf, double scale);

/** Import a time that keepalived allows as a decimal, but Noria only as a whole number. */
void keepalived_vrrp_whole(const struct reading *reading, const struct statement *statement);

/** Import a track_* block of a VRRP instance or sync group. */
void keepalived_vrrp_track(const struct reading *reading, const struct statement *statement);

/**
 * If a statement defines something that can be tracked, such as a vrrp_script, import it.
 * @param vrrp The container /noria-vrrp:vrrp.
 */
void keepalived_vrrp_tracked(struct import *import, const struct statement *all,
                             const struct statement *statement, struct lyd_node *vrrp);

/** Import preempt_delay or vrrp_startup_delay as whole seconds and their fraction. */
void keepalived_vrrp_delay(const struct reading *reading, const struct statement *statement);

#endif
