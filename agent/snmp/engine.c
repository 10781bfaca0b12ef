#include "agent/snmp/engine.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <errno.h>
#include <net-snmp/agent/net-snmp-agent-includes.h>
#include <net-snmp/library/large_fd_set.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "agent/snmp/access.h"
#include "agent/snmp/boots.h"
#include "agent/snmp/library/ahead.h"
#include "agent/snmp/library/host.h"
#include "agent/snmp/library/library_log.h"
#include "agent/snmp/library/reconnect.h"
#include "agent/snmp/start.h"
#include "agent/snmp/subagent.h"
#include "agent/snmp/system.h"
#include "agent/snmp/tables.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "base/log.h"
#include "base/path_name.h"
#include "base/state_folder.h"

#define APPLICATION "noriad"
/* As noria-snmp reads ahead (agent/snmp/noria-snmp/ahead.h); a manager gets fewer at once. */
#define VARIABLES_MAX 400
/* After an answer, so many requests are read ahead before anything else is looked at. */
#define AHEAD_MAX 64
/* Milliseconds that noria-snmp gets to do what it is told: to begin, too, and in passing. */
#define SETTLE 10000
#define SETTLE_SHORTLY 1000

/* --- Net-SNMP up and down --- */

static void use_own_file(bool use)
{
    netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_DONT_PERSIST_STATE, !use);
}

/* Net-SNMP would hang on a frozen disk, and empty its file on a full one. */
static bool can_store(void)
{
    return state_folder_answers() && !state_folder_check();
}

/* Into our own directory Net-SNMP writes the engine's boots (RFC 3414, 2.2.2), and reads them. */
static void configure(struct snmp_engine *engine, const struct snmp_settings *settings)
{
    snmp_library_log_register();
    use_own_file(true);
    snmp_library_configure(&engine->id, engine->directory);
    netsnmp_ds_set_boolean(NETSNMP_DS_APPLICATION_ID,
                           NETSNMP_DS_AGENT_DONT_LOG_TCPWRAPPERS_CONNECTS, 1);
    /* The host's modules store lines there, too, and begin after the file is read. */
    netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_NO_TOKEN_WARNINGS, 1);
    netsnmp_ds_set_boolean(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_ROLE,
                           settings->mode == SNMP_AGENTX);
    netsnmp_ds_set_int(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_MAX_GETBULKRESPONSES,
                       VARIABLES_MAX);
}

/* There is another noria-snmp. */
static void introduce(void *owner)
{
    struct snmp_engine *engine = owner;

    if (engine->served)
        snmp_child_set_managers(engine->child, engine->served);
    snmp_listeners_introduce(&engine->listeners);
}

/* What outlives Net-SNMP's own ups and downs. */
static enum outcome make_parts(struct snmp_engine *engine, struct error *err)
{
    if (!engine->directory)
        engine->directory = xformat("%s/snmp", engine->agent->options.state_dir);
    if (!engine->known)
        engine->known = snmp_tables_gather();
    if (!engine->cache && snmp_cache_new(engine->agent, engine->known, &engine->cache, err) != DONE)
        return FAILED;
    const struct snmp_set_context context = {.agent = engine->agent,
                                             .cache = engine->cache,
                                             .settings = &engine->settings,
                                             .begin_change = engine->begin_change,
                                             .end_change = engine->end_change,
                                             .owner = engine->owner};
    if (!engine->set)
        engine->set = snmp_set_new(&context);
    if (!engine->notifier)
        engine->notifier = snmp_notifier_new(engine->agent, engine->wake);
    if (!engine->child)
        engine->child = snmp_child_new(engine->health_child_socket, &engine->id,
                                       &engine->agent->precedence, introduce, engine);
    engine->listeners.child = engine->child;
    return DONE;
}

static enum outcome open_library(struct snmp_engine *engine, struct snmp_settings *settings,
                                 struct error *err)
{
    if (make_parts(engine, err) != DONE ||
        (settings->mode == SNMP_AGENTX && snmp_reconnect_check(err) != DONE))
        return FAILED;
    configure(engine, settings);
    engine->mode = settings->mode;
    if (init_agent(APPLICATION) != 0)
        log_warning(AREA_SNMP, "Net-SNMP's agent library reported a failed start");
    if (settings->mode == SNMP_MASTER) {
        snmp_access_register(&engine->settings);
        snmp_system_register(&engine->settings, snmp_child_clock(engine->child));
        snmp_notifier_register(engine->notifier, &engine->id);
    } else {
        snmp_subagent_configure(settings->agentx_socket);
    }
    snmp_system_register_mibs(settings->mode == SNMP_AGENTX);
    if (snmp_tables_register(engine->cache, engine->set, &engine->settings, engine->known,
                             &engine->tables, err) != DONE)
        return FAILED;
    init_snmp(APPLICATION);
    if (settings->mode == SNMP_MASTER) {
        snmp_access_registered();
        snmp_boots_keep(engine->directory);
        use_own_file(can_store());
        snmp_store(APPLICATION);
        return snmp_child_open(engine->child, engine->tables, err);
    }
    return DONE;
}

/* Stop answering and notifying as a master; the library stays up. */
static void fall_silent(struct snmp_engine *engine)
{
    snmp_notifier_close(engine->notifier);
    snmp_listeners_close(&engine->listeners);
    snmp_child_settle(engine->child, SETTLE_SHORTLY, NULL);
    engine->served = NULL;
}

static void close_library(struct snmp_engine *engine)
{
    if (engine->mode == SNMP_OFF)
        return;
    if (engine->mode == SNMP_AGENTX) {
        snmp_notifier_close(engine->notifier);
        snmp_subagent_forget();
    } else {
        fall_silent(engine);
        snmp_child_close(engine->child);
        snmp_access_forget(&engine->settings);
        snmp_system_forget();
    }
    use_own_file(can_store());
    snmp_shutdown(APPLICATION);
    shutdown_agent();
    snmp_subagent_end();
    snmp_ahead_forget();
    snmp_tables_free(engine->tables);
    engine->tables = NULL;
    engine->mode = SNMP_OFF;
    engine->host_mibs = false;
    engine->served = NULL;
}

void snmp_engine_close(struct snmp_engine *engine)
{
    close_library(engine);
    snmp_notifier_free(engine->notifier);
    snmp_child_free(engine->child);
    snmp_set_free(engine->set);
    snmp_cache_free(engine->cache);
    snmp_settings_free(engine->settings);
    free(engine->known);
    free(engine->directory);
    free(engine->polled);
    *engine = (struct snmp_engine){.agent = engine->agent};
}

/* --- settings --- */

/* A restart resets sysUpTime and the counters, and ends the host's MIBs for good. */
static bool needs_restart(const struct snmp_engine *engine, const struct snmp_settings *settings)
{
    if (engine->mode == SNMP_MASTER)
        return settings->mode == SNMP_AGENTX;
    if (engine->mode != settings->mode)
        return true;
    return settings->mode == SNMP_AGENTX && engine->settings &&
           strcmp(engine->settings->agentx_socket, settings->agentx_socket);
}

static bool is_wildcard(const struct snmp_address *address)
{
    return address->socket.any.sa_family == AF_INET6
               ? IN6_IS_ADDR_UNSPECIFIED(&address->socket.v6.sin6_addr)
               : !address->socket.v4.sin_addr.s_addr;
}

/* An address may be in use by another entry of the agent itself, which has all addresses. */
static void tell_overlap(const struct snmp_settings *settings, const struct snmp_address *address,
                         struct error *err)
{
    for (size_t i = 0; i < settings->address_count; i++) {
        const struct snmp_address *other = &settings->addresses[i];
        if (other->socktype != address->socktype ||
            other->socket.any.sa_family != address->socket.any.sa_family ||
            socket_address_port(&other->socket) != socket_address_port(&address->socket) ||
            is_wildcard(other) == is_wildcard(address))
            continue;
        const struct snmp_address *all = is_wildcard(other) ? other : address;
        const struct snmp_address *one = all == other ? address : other;
        AUTO_FREE char *wide = path_name(all->path, false);
        AUTO_FREE char *narrow = path_name(one->path, false);
        fail(err, TAG_OPERATION_FAILED, address->path,
             "listen %s (%s) overlaps listen %s (%s). Run: noria delete snmp-agent listen '%s'",
             wide, all->spec, narrow, one->spec, narrow);
    }
}

/*
 * Open what settings ask for, and go on behind an address that cannot be had. If strict, one that
 * a former master had as well is no failure: it could not be had before.
 */
static enum outcome open_addresses(struct snmp_engine *engine, const struct snmp_settings *settings,
                                   const struct snmp_settings *former, bool strict,
                                   struct error *err)
{
    enum outcome outcome = DONE;

    if (settings->mode != SNMP_MASTER)
        return DONE;
    snmp_listeners_close_others(&engine->listeners, settings);
    /* What noria-snmp has not closed is not free. */
    bool again = engine->settings == settings;
    if (snmp_child_settle(engine->child, again ? SETTLE_SHORTLY : SETTLE, again ? err : NULL) !=
            DONE &&
        again)
        return FAILED;
    for (size_t i = 0; i < settings->address_count; i++) {
        const struct snmp_address *address = &settings->addresses[i];
        bool spared = strict && former && former->mode == SNMP_MASTER &&
                      snmp_settings_have(former, address->spec);
        CLEANUP(error_clear) struct error cause = {0};
        if (snmp_listeners_open(&engine->listeners, address, &cause) != DONE && !spared) {
            tell_overlap(settings, address, err);
            outcome = fail(err, cause.tag, cause.path, "%s", error_message(&cause));
        }
    }
    return outcome;
}

static enum outcome set(struct snmp_engine *engine, struct snmp_settings *settings,
                        const struct snmp_settings *former, bool strict, struct error *err)
{
    if (needs_restart(engine, settings)) {
        close_library(engine);
        if (settings->mode != SNMP_OFF && open_library(engine, settings, err) != DONE) {
            close_library(engine);
            return FAILED;
        }
    }
    if (settings->mode == SNMP_OFF && engine->mode == SNMP_MASTER)
        fall_silent(engine);
    if (settings->mode == SNMP_MASTER && settings->host_mibs && !engine->host_mibs) {
        engine->host_mibs = true;
        snmp_host_register();
    }
    if (settings->mode != SNMP_OFF && engine->served != settings) {
        engine->served = settings;
        if (settings->mode == SNMP_MASTER)
            snmp_child_set_managers(engine->child, settings);
        snmp_notifier_open(engine->notifier, settings, engine->child);
    }
    return open_addresses(engine, settings, former, strict, err);
}

enum outcome snmp_engine_apply(struct snmp_engine *engine, struct snmp_settings *settings,
                               bool strict, struct error *err)
{
    struct snmp_settings *former = engine->settings;
    CLEANUP(error_clear) struct error ignored = {0};

    if (set(engine, settings, former, strict, strict ? err : NULL) == DONE || !strict) {
        engine->settings = settings;
        snmp_settings_free(former);
        return DONE;
    }
    if (former && set(engine, former, former, false, &ignored) != DONE)
        log_error(AREA_SNMP, "SNMP is not served as before: %s", error_message(&ignored));
    if (engine->served == settings)
        engine->served = NULL;
    snmp_settings_free(settings);
    return FAILED;
}

enum outcome snmp_engine_retry(struct snmp_engine *engine, struct error *err)
{
    snmp_library_log_tell();
    if (!engine->settings)
        return DONE;
    if (set(engine, engine->settings, NULL, false, err) != DONE)
        return FAILED;
    return engine->mode == SNMP_AGENTX ? snmp_subagent_check(engine->settings->agentx_socket, err)
                                       : DONE;
}

/* --- requests --- */

static void add_polled(struct snmp_engine *engine, int fd)
{
    ARRAY_APPEND(engine->polled, engine->polled_count, engine->polled_room,
                 (struct pollfd){.fd = fd, .events = POLLIN});
}

/* What to wait for: the wake-up, the listeners, and what Net-SNMP has now, of which one is
 * noria-snmp. @return Milliseconds to wait. */
static int collect_descriptors(struct snmp_engine *engine, unsigned milliseconds)
{
    struct timeval timeout = {.tv_sec = milliseconds / 1000,
                              .tv_usec = milliseconds % 1000 * 1000L};
    netsnmp_large_fd_set all;
    int count = 0, block = 0;

    netsnmp_large_fd_set_init(&all, FD_SETSIZE);
    NETSNMP_LARGE_FD_ZERO(&all);
    if (engine->mode != SNMP_OFF)
        snmp_select_info2(&count, &all, &timeout, &block);
    engine->polled_count = 0;
    engine->listening =
        engine->mode == SNMP_MASTER ? snmp_listeners_poll_count(&engine->listeners) : 0;
    add_polled(engine, engine->wake);
    for (size_t i = 0; i < engine->listening; i++)
        add_polled(engine, -1);
    if (engine->listening)
        snmp_listeners_poll(&engine->listeners, engine->polled + 1);
    for (int fd = 0; fd < count; fd++) {
        if (NETSNMP_LARGE_FD_ISSET(fd, &all))
            add_polled(engine, fd);
    }
    netsnmp_large_fd_set_cleanup(&all);
    return (int)(timeout.tv_sec * 1000 + (timeout.tv_usec + 999) / 1000);
}

/* Read what has come. @return Whether anything has. */
static bool read_requests(struct snmp_engine *engine)
{
    netsnmp_large_fd_set readable;
    bool any = false, others = false;

    netsnmp_large_fd_set_init(&readable, FD_SETSIZE);
    NETSNMP_LARGE_FD_ZERO(&readable);
    if (engine->listening)
        snmp_listeners_look(&engine->listeners, engine->polled + 1);
    for (size_t i = 1 + engine->listening; i < engine->polled_count; i++) {
        if (!engine->polled[i].revents)
            continue;
        if (engine->mode == SNMP_MASTER && engine->polled[i].fd == engine->health_child_socket) {
            any = snmp_child_read(engine->child) || any;
            continue;
        }
        netsnmp_large_fd_setfd(engine->polled[i].fd, &readable);
        engine->busy = engine->polled[i].fd;
        any = others = true;
    }
    if (others)
        snmp_read2(&readable);
    netsnmp_large_fd_set_cleanup(&readable);
    return any;
}

/* The transport of a master agent that was read last, if it is to be read ahead. */
static netsnmp_transport *busy_transport(const struct snmp_engine *engine)
{
    netsnmp_transport *transport = snmp_subagent_answered() ? snmp_subagent_transport() : NULL;

    return transport && snmp_ahead_has(transport) && transport->sock == engine->busy ? transport
                                                                                     : NULL;
}

/* @return Whether something has come. */
static bool read_ahead(struct snmp_engine *engine)
{
    netsnmp_large_fd_set readable;

    if (engine->mode == SNMP_MASTER)
        return snmp_child_read(engine->child);
    netsnmp_transport *transport = busy_transport(engine);
    if (!transport || !snmp_ahead_wait(transport))
        return false;
    precedence_yield(&engine->agent->precedence);
    netsnmp_large_fd_set_init(&readable, FD_SETSIZE);
    NETSNMP_LARGE_FD_ZERO(&readable);
    netsnmp_large_fd_setfd(transport->sock, &readable);
    snmp_read2(&readable);
    netsnmp_large_fd_set_cleanup(&readable);
    return true;
}

static void serve_ahead(struct snmp_engine *engine)
{
    engine->ahead--;
    if (!read_ahead(engine))
        engine->ahead = 0;
    netsnmp_check_outstanding_agent_requests();
}

static void serve_all(struct snmp_engine *engine, unsigned milliseconds)
{
    if (engine->mode == SNMP_AGENTX)
        snmp_subagent_adopt(engine->tables);
    int timeout = collect_descriptors(engine, milliseconds);
    int ready = poll(engine->polled, engine->polled_count, timeout);
    bool answered = false;

    if (engine->mode != SNMP_OFF) {
        if (ready > 0 && !engine->polled[0].revents && engine->mode == SNMP_AGENTX)
            precedence_yield(&engine->agent->precedence);
        answered = ready > 0 && read_requests(engine);
        snmp_timeout();
        run_alarms();
        netsnmp_check_outstanding_agent_requests();
    }
    engine->ahead = answered ? AHEAD_MAX : 0;
    if (engine->notifier)
        snmp_notifier_run(engine->notifier);
}

/* A manager that walks sends its next request at once. So after an answer, the thread waits for a
 * moment for another one from the same place, without a look at timers and other connections. */
bool snmp_engine_serve(struct snmp_engine *engine, unsigned milliseconds)
{
    bool ahead = engine->ahead && engine->mode != SNMP_OFF;

    if (ahead)
        serve_ahead(engine);
    else
        serve_all(engine, milliseconds);
    return !ahead;
}
