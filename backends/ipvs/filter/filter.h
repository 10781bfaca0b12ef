/*
 * The backend's interface to nftables, which provides source NAT, allowed clients, limits and marks
 * for virtual servers. No library or socket is opened unless these settings are used. Core thread.
 */
#ifndef NORIA_IPVS_FILTER_FILTER_H
#define NORIA_IPVS_FILTER_FILTER_H

#include "agent/core/backend.h"

struct ipvs_directors;

/**
 * Load the rules of the running configuration into the kernel, before IPVS gets its services.
 * Failures raise an alarm. Sets directors->filter.
 */
void ipvs_filter_begin(struct ipvs_directors *directors);

/** Stop the filter, and leave the kernel's rules in place. */
void ipvs_filter_end(struct ipvs_directors *directors);

/** Update the tables after network namespaces may have appeared or gone. */
void ipvs_filter_follow_namespaces(struct ipvs_directors *directors);

/** Reconcile the tables after the module ip_vs has been loaded, which resets its parameters. */
void ipvs_filter_follow_module(struct ipvs_directors *directors);

/**
 * Reject a transaction's settings that cannot work, or that this node's nftables do not support.
 */
enum outcome ipvs_filter_prepare(struct ipvs_directors *directors, struct backend_step *step);

/**
 * Change the nftables rules. Call it before the IPVS services are changed. Whatever the outcome,
 * call ipvs_filter_settle() or ipvs_filter_take_back() afterwards.
 * @return FAILED, with the step's error set, if the rules cannot be written. A write failure still
 *     gives DONE during a rollback, or if it only affects rules that were already missing.
 */
enum outcome ipvs_filter_apply(struct ipvs_directors *directors, struct backend_step *step);

/** Finish a commit, after the services and the directors' parameters have also been changed. */
void ipvs_filter_settle(struct ipvs_directors *directors, const struct change_set *changes);

/**
 * Roll back the nftables rules. Call it after the IPVS services have been rolled back.
 * @return FAILED, with TAG_ROLLBACK_FAILED, if the rules cannot be restored.
 */
enum outcome ipvs_filter_take_back(struct ipvs_directors *directors,
                                   const struct change_set *changes, struct error *err);

#endif
