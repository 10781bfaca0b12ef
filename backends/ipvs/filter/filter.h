/*
 * Source NAT, allowed clients, limits and marks of virtual servers, by nftables: what the rest of
 * the backend calls. Without these settings it opens no library and no socket. Core thread.
 */
#ifndef NORIA_IPVS_FILTER_FILTER_H
#define NORIA_IPVS_FILTER_FILTER_H

#include "agent/core/backend.h"

struct ipvs_directors;

/**
 * Give the kernel the rules of running, before IPVS gets its services. What fails is an alarm.
 * Sets directors->filter, which is to be ended also after a failure.
 * @return Whether there was memory.
 */
bool ipvs_filter_begin(struct ipvs_directors *directors);

/** End work; the kernel's rules stay. Legal if it has not begun. */
void ipvs_filter_end(struct ipvs_directors *directors);

/** Network namespaces may have come or gone. */
void ipvs_filter_follow_namespaces(struct ipvs_directors *directors);

/** The module ip_vs has come, with the defaults of its parameters. */
void ipvs_filter_follow_module(struct ipvs_directors *directors);

/** Refuse settings of a transaction that cannot work, or that this node has no nftables for. */
enum outcome ipvs_filter_prepare(struct ipvs_directors *directors, struct backend_step *step);

/**
 * Change the rules, before the services. Whatever the outcome, ipvs_filter_settle() or
 * ipvs_filter_take_back() follows.
 * @return FAILED, with the step's error. A rollback, and a transaction that only meets rules which
 *         were missing before, are DONE all the same.
 */
enum outcome ipvs_filter_apply(struct ipvs_directors *directors, struct backend_step *step);

/** The services and the directors' parameters have been changed, too. */
void ipvs_filter_settle(struct ipvs_directors *directors, const struct change_set *changes);

/** Put the rules back, after the services. @return FAILED with TAG_ROLLBACK_FAILED. */
enum outcome ipvs_filter_take_back(struct ipvs_directors *directors,
                                   const struct change_set *changes, struct error *err);

#endif
