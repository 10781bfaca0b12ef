/*
 * The SNMP thread, on which Net-SNMP runs.
 *
 * The core thread submits settings, and learns the result through its event loop. Neither thread
 * waits for the other, except in snmp_thread_stop().
 */
#ifndef NORIA_SNMP_THREAD_H
#define NORIA_SNMP_THREAD_H

#include "agent/core/agent.h"
#include "agent/snmp/settings.h"

struct snmp_thread;

/** What the SNMP thread reports to the core thread. */
struct snmp_report {
    bool finished; /**< Whether submitted settings have been processed since the last report. */
    enum outcome outcome; /**< The result of applying the settings. */
    struct error error;   /**< Why the settings were not applied. The receiver clears it. */
    bool up;              /**< Whether the SNMP service is running fully as configured. */
    char *reason;         /**< Why `up` is false, or NULL. The receiver frees it. */
};

/**
 * Start the SNMP thread. Core thread.
 * @param settings The initial settings. The function takes ownership, also on failure.
 * @param child The socket to noria-snmp. Borrowed.
 * @param wake_up Is signalled whenever the thread has something to report.
 * @param[out] thread Stop it with snmp_thread_stop().
 */
enum outcome snmp_thread_start(struct agent *agent, const struct snmp_engine_id *id,
                               struct snmp_settings *settings, int child, uv_async_t *wake_up,
                               struct snmp_thread **thread, struct error *err);

/**
 * Submit new settings to the SNMP thread. The result of the previous settings must have been
 * reported. Core thread.
 *
 * If the SNMP thread is blocked in the transaction of a SET, waiting for that thread would
 * deadlock. In that case the settings are applied after the transaction, and a failure shows only
 * in the SNMP agent's status.
 * @param settings The function takes ownership.
 * @param strict As in snmp_engine_apply().
 * @return true if the caller may wait for a report with `finished` set for these settings.
 */
bool snmp_thread_submit(struct snmp_thread *thread, struct snmp_settings *settings, bool strict);

/** Fetch the SNMP thread's report. Core thread. */
void snmp_thread_collect(struct snmp_thread *thread, struct snmp_report *report);

/** Stop and free the SNMP thread. `thread` may be NULL. Core thread. */
void snmp_thread_stop(struct snmp_thread *thread);

#endif
