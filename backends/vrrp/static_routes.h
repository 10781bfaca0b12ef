/*
 * Deletes the static routes that keepalived would leave behind. Since version 2.3.2, keepalived
 * removes a route only if it monitors the kernel's routes, which it does not do for a static route
 * without a track group. Core thread.
 */
#ifndef NORIA_VRRP_STATIC_ROUTES_H
#define NORIA_VRRP_STATIC_ROUTES_H

struct snapshot;
struct vrrp;

/**
 * Delete the static routes of vrrp->running that the next configuration changes or lacks. Call it
 * just before keepalived reloads or ends. A failure is logged.
 * @param next NULL if keepalived is to end.
 */
void vrrp_static_routes_withdraw(const struct vrrp *vrrp, const struct snapshot *next);

#endif
