/*
 * Reads, plans, applies and rolls back the kernel settings of an active director: sysctls, timeouts
 * and sync daemons. Core thread, except for reading the state.
 */
#ifndef NORIA_IPVS_TUNING_H
#define NORIA_IPVS_TUNING_H

#include "agent/datastore/entry.h"
#include "backends/ipvs/model/settings.h"

struct ipvs_directors;
struct ipvs_engine;
struct ipvs_socket;

/** The parameter that makes persistent clients leave a real server with weight 0. */
#define IPVS_UNTIE_PARAMETER "expire-quiescent-template"

/** A planned change of an engine's settings. {0} changes nothing. */
struct ipvs_tuning {
    struct director_setup setup; /**< The configuration after the change. */
    bool planned;                /**< `held` and `target` are valid. */
    struct ipvs_settings held;   /**< The kernel's settings before the change. */
    struct ipvs_settings target; /**< The settings after the change. */
};

/**
 * Read the kernel's current settings. Any thread.
 * @param path The path of the socket's namespace, or NULL for the agent's own.
 * @param[out] settings To be freed with ipvs_settings_clear(), even after an error.
 * @return 0 or an errno.
 */
int ipvs_tuning_read(struct ipvs_socket *sock, const char *path, struct ipvs_settings *settings);

/**
 * Plan a change of the settings from the director's old and new configuration.
 * @return REFUSED if the kernel lacks a setting, though the others can still be applied. FAILED if
 *     the kernel's settings cannot be read.
 */
enum outcome ipvs_tuning_plan(struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                              const struct director_setup *before,
                              const struct director_setup *after, struct error *err);

/** Refuse a plan that would start a sync daemon on a missing interface. */
enum outcome ipvs_tuning_check(const struct ipvs_tuning *tuning, const struct ipvs_engine *engine,
                               struct error *err);

/** Apply the settings that differ, and roll them back on failure. Return DONE or FAILED. */
enum outcome ipvs_tuning_apply(const struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                               struct error *err);

/** Roll back the applied settings. Return DONE or FAILED. */
enum outcome ipvs_tuning_take_back(const struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                                   struct error *err);

/**
 * Get a director's settings from the running configuration.
 * @param[out] settings To be freed with ipvs_settings_clear().
 */
void ipvs_tuning_configured(const struct ipvs_engine *engine, struct ipvs_settings *settings);

/** Reread the sysctls that engine->unties and engine->reschedules cache. */
void ipvs_tuning_look(struct ipvs_engine *engine);

/** Free the contents of a plan, and leave it empty. */
void ipvs_tuning_clear(struct ipvs_tuning *tuning);

/**
 * Apply the settings of the running configuration when an engine comes up. A setting that the
 * kernel rejects is logged.
 * @return The number of rejected settings: 0 or 1, since the first failure ends the attempt.
 */
size_t ipvs_tuning_reconcile(struct ipvs_engine *engine, bool silent);

/** Restart the master daemon, if it runs, because its interface has a new address. */
void ipvs_tuning_rebind(struct ipvs_engine *engine);

/** Switch the sync daemons of the directors that follow a VRRP instance, after its role changed. */
void ipvs_tuning_follow(struct ipvs_directors *directors, const char *instance);

/**
 * Find the kernel's settings that differ from the running configuration.
 * @param repair Whether to restore them.
 * @param tell Called for each difference with a description, and whether it has been restored.
 */
void ipvs_tuning_compare(struct ipvs_engine *engine, bool repair,
                         void (*tell)(void *arg, const char *difference, bool repaired), void *arg);

/**
 * Add the kernel's current settings to a director's node in the data tree that is being built for a
 * client. Any thread.
 * @param sock A socket of the engine's pool.
 * @return The socket's errno, or 0.
 */
int ipvs_tuning_state(struct ipvs_engine *engine, struct ipvs_socket *sock,
                      const struct snapshot *running, struct lyd_node *node);

#endif
