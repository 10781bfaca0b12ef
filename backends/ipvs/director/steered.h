/*
 * Adjusts the desired IPVS table for health check results and operators' overrides (together called
 * steering, see agent/steering). who_serves() gives each server its place and weight.
 * This file also writes changes of steering to the kernel.
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_STEERED_H
#define NORIA_IPVS_STEERED_H

#include "agent/steering/who_serves.h"
#include "backends/ipvs/kernel/service.h"

struct agent;
struct entry;
struct ipvs_directors;
struct ipvs_engine;
struct ipvs_operations;
struct ipvs_steered;

/**
 * Adjust an engine's desired table for health check results and operators' overrides. Any thread.
 * @param desired The table from ipvs_desired(). It is changed in place.
 * @param held The kernel's state of these services. Its destinations get sorted.
 * @param sweeps `held` has the counts of connections. A server that would stay only for its
 *     clients is then left out if no member has clients for that server.
 */
void ipvs_steer(const struct ipvs_engine *engine, struct ipvs_table *desired,
                struct ipvs_table *held, bool sweeps);

/** Do what is left after a table from ipvs_steer() has been written by these operations. */
void ipvs_steered_settle(struct ipvs_engine *engine, const struct ipvs_table *desired,
                         const struct ipvs_operations *operations);

/** Return ipvs_service_reschedules() for the director's present parameters. Any thread. */
bool ipvs_weight_0_suffices(const struct ipvs_engine *engine, const struct ipvs_service *service);

/**
 * If the director is configured only to report changes by others, and not to repair them, drop the
 * operations that would undo such changes. Such a change stays until a commit touches it. Core
 * thread.
 */
void ipvs_leave_to_others(const struct ipvs_engine *engine, struct ipvs_operations *operations);

/** Return the entry of a virtual server in directors->running (borrowed), or NULL. */
const struct entry *ipvs_steered_entry(const struct ipvs_directors *directors, const char *name);

/**
 * Start applying changes of check results and operators' overrides (agent/steering) to the kernel.
 * Each change reconciles only the virtual servers that it concerns, and large numbers of them are
 * spread over several event loop iterations. Changing a director's table increments
 * engine->generation, so that a pending transaction plans its operations again.
 * @return To be ended with ipvs_steered_end().
 */
struct ipvs_steered *ipvs_steered_begin(struct ipvs_directors *directors);

/** Stop applying changes from agent/steering. */
void ipvs_steered_end(struct ipvs_steered *steered);

/**
 * Make the kernel match the running configuration, the check results and the operators' overrides,
 * for some virtual servers.
 * @param names Virtual servers that are not configured, or not served, are skipped.
 * @return The number of failed operations, which are logged and retried soon. -1 if the table of
 *     any of the directors could not be read.
 */
int ipvs_steered_pass(struct ipvs_directors *directors, const char *const *names, size_t count);

/** Schedule ipvs_steered_pass() for the next event loop iterations. The names are copied. */
void ipvs_steered_soon(struct ipvs_steered *steered, const char *const *names, size_t count);

#endif
