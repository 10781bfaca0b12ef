/*
 * Detect conflicts between instances with the same interface, address family and VRID. The rules
 * are those of keepalived's check_vrid_conflicts(). `keepalived -t` misses these conflicts on
 * virtual interfaces.
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_VRRP_ID_SPACE_H
#define NORIA_VRRP_ID_SPACE_H

#include "agent/datastore/snapshot.h"

/** Whether two instances have the same interface, address family and VRID. */
bool vrrp_share_id(const struct lyd_node *one, const struct lyd_node *other);

/**
 * Return whether two instances with the same interface, address family and VRID would receive each
 * other's advertisements.
 * @param top The container "vrrp". May be NULL.
 */
bool vrrp_hear_each_other(const struct lyd_node *top, const struct lyd_node *one,
                          const struct lyd_node *other);

/**
 * Return REFUSED if two instances with the same interface and VRID would receive the same
 * advertisements, so that only the setting id-space distinguishes them.
 */
enum outcome vrrp_id_spaces_check(const struct schema *schema, const struct snapshot *snapshot,
                                  struct error *err);

#endif
