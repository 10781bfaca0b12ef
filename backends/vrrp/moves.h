/*
 * VRRP's part in a planned move. Core thread.
 */
#ifndef NORIA_VRRP_MOVES_H
#define NORIA_VRRP_MOVES_H

#include "agent/readiness/move.h"
#include "backends/vrrp/vrrp.h"

/** Return after how much silence a backup takes its master for dead (RFC 5798, 6.1). Any thread. */
int64_t vrrp_down_ms(const struct lyd_node *node);

/** The callback move_engine.watch for instances. `arg` is the struct vrrp. */
struct answer vrrp_watch_move(void *arg, const struct move_query *query, struct text *what);

/** The callback move_engine.start_ms for instances. It is 0 without a notify command or a FIFO. */
int64_t vrrp_start_ms(void *arg, const char *name);

/** The callback move_engine.election_ms. */
int64_t vrrp_election_ms(void *arg, const char *name);

/** The callback move_engine.would_fail. */
bool vrrp_would_fail(void *arg, const char *name, bool is_served);

/** Whether an instance in the fault state has heard no master for as long as an election takes. */
bool vrrp_hears_no_master(struct vrrp *vrrp, const char *name);

/** Whether another member is master, and this instance has joined the election without hearing it.
 */
bool vrrp_is_cut_off(const struct vrrp *vrrp, const struct vrrp_item *item);

/** Whether a volume follows an instance, or another of its sync group. The instance may be NULL. */
bool vrrp_leads_volume(struct vrrp *vrrp, const struct vrrp_item *instance);

/** Whether an instance tracks a script or a process. */
bool vrrp_tracks_program(void *arg, const char *name);

#endif
