/*
 * The SNMP engine: starts, reconfigures and stops Net-SNMP's agent library.
 *
 * The library's state is global to the process, so only one engine can exist at a time. Call the
 * functions on the SNMP thread.
 */
#ifndef NORIA_SNMP_ENGINE_H
#define NORIA_SNMP_ENGINE_H

#include <poll.h>

#include "agent/core/agent.h"
#include "agent/snmp/child.h"
#include "agent/snmp/listener.h"
#include "agent/snmp/notifier.h"
#include "agent/snmp/table.h"
#include "agent/snmp/usm.h"

/**
 * The state of Net-SNMP's agent library in this process. Before use, set `agent` and the fields
 * that the caller supplies, such as `directory` and the callbacks, and zero the rest.
 */
struct snmp_engine {
    struct agent *agent;
    char *directory; /**< The folder that stores the boot count and the engine ID. Owned. */
    /** The current settings; NULL before the first are applied. Owned. */
    struct snmp_settings *settings;
    /** The mode that Net-SNMP runs in. A master agent keeps running when SNMP is disabled. */
    enum snmp_mode mode;
    bool host_mibs;                  /**< Whether Net-SNMP's MIB modules for the host are loaded. */
    struct snmp_cache *cache;        /**< Owned. */
    struct snmp_set *set;            /**< Owned. */
    const struct snmp_table **known; /**< All tables, NULL-terminated. Owned. */
    struct snmp_tables *tables;      /**< The tables as registered with Net-SNMP. Owned. */
    /**
     * The callbacks that run before and after a SET request changes the configuration, and their
     * argument. See struct snmp_set_context.
     */
    bool (*begin_change)(void *owner);
    void (*end_change)(void *owner);
    void *owner;
    struct snmp_child *child; /**< Owned. */
    int health_child_socket;  /**< The socket to noria-snmp. */
    struct snmp_listeners listeners;
    struct snmp_notifier *notifier; /**< Owned. */
    int wake;                       /**< The eventfd that wakes the SNMP thread. */
    struct pollfd *polled; /**< The descriptors to poll, starting with the eventfd. Owned. */
    size_t polled_count, polled_room;
    /**
     * How many descriptors in `polled` belong to `listeners`. They come directly after the eventfd.
     */
    size_t listening;
    int busy; /**< The socket that was read last. */
    /** How many more requests may be read from `busy` before all descriptors are polled again. */
    unsigned ahead;
    struct snmp_engine_id id;
    /** The settings whose users and targets have been sent to the child process noria-snmp. */
    const struct snmp_settings *served;
};

/**
 * Apply new settings.
 * @param settings The engine keeps them on success, and frees them on failure.
 * @param strict If true, a new address that cannot be opened is a failure, and the previous
 *     settings are restored. If false, the address is left for snmp_engine_retry().
 */
enum outcome snmp_engine_apply(struct snmp_engine *engine, struct snmp_settings *settings,
                               bool strict, struct error *err);

/**
 * Retry the parts of the settings that could not be applied, such as an address that could not be
 * opened.
 * @param[out] err Why a part still fails.
 * @return DONE if all settings are now in force.
 */
enum outcome snmp_engine_retry(struct snmp_engine *engine, struct error *err);

/**
 * Wait for requests and answer them. The wait also ends on a wake-up or a timeout.
 * @return true if all descriptors were polled, including the eventfd by which other threads wake
 *     this thread. The caller should then check for requests from those threads.
 */
bool snmp_engine_serve(struct snmp_engine *engine, unsigned milliseconds);

/** Shut Net-SNMP down, and free what the engine owns. */
void snmp_engine_close(struct snmp_engine *engine);

#endif
