/*
 * Foresees elections from the settings of all members, to find settings that cannot act, such as a
 * weight that cannot move the addresses. Any thread.
 */
#ifndef NORIA_VRRP_ELECTIONS_H
#define NORIA_VRRP_ELECTIONS_H

#include "agent/preview/preview.h"

/** Return a member's version of the instance with a name, as preview_node() does. */
const struct lyd_node *vrrp_instance_on(struct preview *preview, const struct snapshot *snapshot,
                                        const char *name, size_t member);

/**
 * Return the index of the member that would take an instance from preview->member while nothing
 * fails. That is preview->member itself if no other member preempts it.
 */
size_t vrrp_foresee_master(struct preview *preview, const struct snapshot *snapshot,
                           const struct lyd_node *instance);

/** Add the settings of an instance and of its sync group that cannot act. */
void vrrp_review_elections(struct preview *preview, const struct snapshot *snapshot,
                           const struct lyd_node *instance);

#endif
