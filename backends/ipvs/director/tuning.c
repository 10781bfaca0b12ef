#include "backends/ipvs/director/tuning.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/standing.h"
#include "backends/ipvs/director/daemon.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/sysctl.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/kernel/rtnetlink.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "base/milliseconds.h"

/* Three times the sync-refresh-period of keep-connections. */
#define LEARNING_MS 12000

int ipvs_tuning_read(struct ipvs_socket *sock, const char *path, struct ipvs_settings *settings)
{
    *settings = (struct ipvs_settings){0};
    int error = ipvs_read_timeouts(sock, settings);
    if (!error)
        error = ipvs_read_daemons(sock, settings);
    return error ? error : ipvs_sysctl_read(path, settings);
}

/* Note what others need to know of the parameters that the kernel has. */
static void note_parameters(struct ipvs_engine *engine, const struct ipvs_settings *settings)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        const char *name = ipvs_parameters[i].name, *value = settings->parameters[i];
        if (value && !strcmp(name, IPVS_UNTIE_PARAMETER))
            atomic_store(&engine->unties, strcmp(value, "0") != 0);
        if (value && !strcmp(name, "expire-nodest-conn"))
            atomic_store(&engine->reschedules, strcmp(value, "0") != 0);
    }
}

static int read_settings(struct ipvs_engine *engine, struct ipvs_socket *sock,
                         struct ipvs_settings *settings)
{
    int error = ipvs_tuning_read(sock, engine->path, settings);
    if (!error)
        note_parameters(engine, settings);
    return error;
}

void ipvs_tuning_look(struct ipvs_engine *engine)
{
    struct ipvs_settings settings = {0};
    if (ipvs_sysctl_read(engine->path, &settings) == 0)
        note_parameters(engine, &settings);
    ipvs_settings_clear(&settings);
}

/* -- Errors ----------------------------------------------------------------------------------- */

static enum outcome fail_at(const struct lyd_node *node, const char *below, enum error_tag tag,
                            struct error *err, const char *what, const char *why)
{
    AUTO_FREE char *path = node ? ipvs_path(node, below) : NULL;
    return fail(err, tag, path, "IPVS could not %s: %s.", what, why);
}

static enum outcome fail_parameter(const struct lyd_node *node, size_t parameter, int error,
                                   struct error *err)
{
    char below[64], what[64];
    const char *name = ipvs_parameters[parameter].name;
    const char *why = strerrordesc_np(error);
    enum error_tag tag = TAG_OPERATION_FAILED;
    snprintf(below, sizeof below, "/parameters/%s", name);
    snprintf(what, sizeof what, "set the parameter %s", name);
    if (error == EROFS || error == EACCES || error == EPERM)
        why = "/proc/sys may not be written: run noriad as root, and its service without "
              "ProtectKernelTunables";
    if (error == EINVAL) {
        why = "the kernel does not take this value: choose another";
        tag = TAG_INVALID_VALUE;
    }
    return fail_at(node, below, tag, err, what, why);
}

static bool has_own_daemon(const struct lyd_node *director, enum ipvs_role role)
{
    return child_node(child_node(director, "sync-daemon"), ipvs_role_names[role]);
}

static enum outcome fail_daemon(const struct director_setup *setup, enum ipvs_role role,
                                const struct ipvs_daemon *daemon, int error, struct error *err)
{
    char below[64], what[96], why[160];
    enum error_tag tag = TAG_INVALID_VALUE;
    snprintf(below, sizeof below, "/sync-daemon/%s", ipvs_role_names[role]);
    snprintf(what, sizeof what, "start the %s synchronisation daemon", ipvs_role_names[role]);
    switch (error) {
    case ENODEV:
        snprintf(below, sizeof below, "/sync-daemon/%s/interface", ipvs_role_names[role]);
        snprintf(why, sizeof why, "there is no interface %s: create it, or name another",
                 daemon->interface);
        break;
    case EADDRNOTAVAIL:
        snprintf(why, sizeof why, "the interface %s is down or has no address: see to it",
                 daemon->interface);
        break;
    case EINVAL:
        snprintf(why, sizeof why,
                 "the kernel does not take these settings: no daemon runs where families are "
                 "mixed, and the interface must be able to multicast");
        break;
    default:
        tag = TAG_OPERATION_FAILED;
        snprintf(why, sizeof why, "%s", strerrordesc_np(error));
    }
    if (setup->keeper && !has_own_daemon(setup->director, role))
        return fail_at(setup->keeper, "/keep-connections", tag, err, what, why);
    return fail_at(setup->director, below, tag, err, what, why);
}

/* -- Setting ---------------------------------------------------------------------------------- */

/* The sockets of the daemons are made when they start. */
static bool needs_restart(const struct ipvs_settings *from, const struct ipvs_settings *to)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        const char *name = ipvs_parameters[i].name;
        if ((strcmp(name, "sync-ports") == 0 || strcmp(name, "sync-sock-size") == 0) &&
            !ipvs_parameter_same(i, from->parameters[i], to->parameters[i]))
            return true;
    }
    return false;
}

/*
 * Whether a daemon runs on an interface that is gone, and another has its name: the kernel keeps
 * the number, so the daemon neither sends nor hears. One that is not configured is another
 * program's.
 */
static bool is_stranded(struct ipvs_engine *engine, enum ipvs_role role,
                        const struct ipvs_daemon *held, const struct director_setup *setup)
{
    int *known = &engine->daemon_interfaces[role];
    int now = held->on ? ipvs_interface_index(engine->sock->fd, held->interface) : 0;
    if (!now || (!setup->keeper && !has_own_daemon(setup->director, role)))
        return false;
    if (!*known)
        *known = now;
    return now != *known;
}

static enum outcome set_daemon(struct ipvs_engine *engine, enum ipvs_role role, bool restart,
                               const struct ipvs_settings *from, const struct ipvs_settings *to,
                               const struct director_setup *setup, struct error *err)
{
    const struct ipvs_daemon *held = &from->daemons[role], *target = &to->daemons[role];
    bool stranded = is_stranded(engine, role, held, setup);
    if (ipvs_daemon_same(held, target, role) && !((restart || stranded) && target->on))
        return DONE;
    if (stranded)
        log_notice(AREA_IPVS,
                   "director %s: the %s synchronisation daemon is restarted, as %s is a new "
                   "interface or has a new address",
                   engine->name, ipvs_role_names[role], held->interface);
    int error = held->on ? ipvs_stop_daemon(engine->sock, role) : 0;
    if (!error && target->on)
        error = ipvs_start_daemon(engine->sock, role, target);
    if (role == IPVS_BACKUP && held->on != target->on)
        engine->learnt_at = target->on ? milliseconds_now() + LEARNING_MS : 0;
    engine->daemon_interfaces[role] =
        !error && target->on ? ipvs_interface_index(engine->sock->fd, target->interface) : 0;
    log_debug(AREA_IPVS, "director %s: %s synchronisation daemon %s: %s", engine->name,
              ipvs_role_names[role], target->on ? "started" : "stopped",
              error ? strerrorname_np(error) : "done");
    return error ? fail_daemon(setup, role, target, error, err) : DONE;
}

/* Set all that differs; with go_on after a failure, too. The first error stays. */
static enum outcome set(struct ipvs_engine *engine, const struct ipvs_settings *from,
                        const struct ipvs_settings *to, const struct director_setup *setup,
                        bool go_on, struct error *err)
{
    const struct lyd_node *node = setup->director;
    enum outcome outcome = DONE;
    size_t failed;
    if (!engine->sock)
        return ipvs_engine_fail(engine, err);
    int error = ipvs_sysctl_write(engine->path, from, to, go_on, &failed);
    if (error)
        outcome = fail_parameter(node, failed, error, err);
    else
        note_parameters(engine, to);
    if ((outcome == DONE || go_on) &&
        memcmp(from->timeouts, to->timeouts, sizeof from->timeouts) != 0) {
        error = ipvs_set_timeouts(engine->sock, to->timeouts);
        if (error)
            outcome = fail_at(node, "/timeouts", TAG_INVALID_VALUE, err, "set the time-outs",
                              error == EINVAL ? "the kernel does not take these values: lower them"
                                              : strerrordesc_np(error));
    }
    bool restart = needs_restart(from, to);
    for (enum ipvs_role role = 0; role < IPVS_ROLES && (outcome == DONE || go_on); role++)
        if (set_daemon(engine, role, restart, from, to, setup, err) != DONE)
            outcome = FAILED;
    return outcome;
}

/* -- The steps -------------------------------------------------------------------------------- */

void ipvs_tuning_clear(struct ipvs_tuning *tuning)
{
    ipvs_settings_clear(&tuning->held);
    ipvs_settings_clear(&tuning->target);
    *tuning = (struct ipvs_tuning){0};
}

/* With backup-only, the kernel forwards nothing while its backup daemon runs. */
static enum ipvs_follow follow_of(const struct ipvs_engine *engine, const char *instance,
                                  const struct ipvs_settings *held)
{
    if (!instance || (engine->overlaps && !ipvs_settings_number(held, "backup-only")))
        return IPVS_FOLLOW_NONE;
    switch (standing_get(engine->backend->agent, STANDING_INSTANCE, instance, STANDING_UNKNOWN)) {
    case STANDING_MASTER:
        return IPVS_FOLLOW_MASTER;
    case STANDING_BACKUP:
        return IPVS_FOLLOW_BACKUP;
    default:
        return IPVS_FOLLOW_HELD;
    }
}

enum outcome ipvs_tuning_plan(struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                              const struct director_setup *before,
                              const struct director_setup *after, struct error *err)
{
    ipvs_tuning_clear(tuning);
    tuning->setup = *after;
    if (!engine->sock)
        return ipvs_engine_fail(engine, err);
    int error = read_settings(engine, engine->sock, &tuning->held);
    if (error)
        return fail(err, TAG_RESOURCE_DENIED, NULL,
                    "The settings of the director %s cannot be read: %s", engine->name,
                    ipvs_explain_down(error));
    enum outcome outcome = ipvs_settings_target(&tuning->held, before, after,
                                                follow_of(engine, after->followed, &tuning->held),
                                                &tuning->target, err);
    tuning->planned = outcome == DONE;
    return outcome;
}

enum outcome ipvs_tuning_check(const struct ipvs_tuning *tuning, const struct ipvs_engine *engine,
                               struct error *err)
{
    for (enum ipvs_role role = 0; role < IPVS_ROLES; role++) {
        const struct ipvs_daemon *target = &tuning->target.daemons[role];
        if (target->on && !ipvs_daemon_same(&tuning->held.daemons[role], target, role) &&
            !ipvs_interface_index(engine->sock->fd, target->interface)) {
            CLEANUP(error_clear) struct error reason = {0};
            fail_daemon(&tuning->setup, role, target, ENODEV, &reason);
            return refuse(err, reason.tag, reason.path, "%s", error_message(&reason));
        }
    }
    return DONE;
}

enum outcome ipvs_tuning_apply(const struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                               struct error *err)
{
    if (!tuning->planned)
        return DONE;
    CLEANUP(error_clear) struct error back = {0};
    enum outcome outcome = set(engine, &tuning->held, &tuning->target, &tuning->setup, false, err);
    if (outcome != DONE)
        ipvs_tuning_take_back(tuning, engine, &back);
    return outcome;
}

enum outcome ipvs_tuning_take_back(const struct ipvs_tuning *tuning, struct ipvs_engine *engine,
                                   struct error *err)
{
    struct ipvs_settings now = {0};
    if (!tuning->planned || (!engine->sock && engine->absent))
        return DONE;
    /* What is there now need not be the target: setting it may have failed half-way. */
    bool known = engine->sock && read_settings(engine, engine->sock, &now) == 0;
    enum outcome outcome = known ? set(engine, &now, &tuning->held, &tuning->setup, true, err)
                                 : ipvs_engine_fail(engine, err);
    if (outcome != DONE)
        log_error(AREA_IPVS, "director %s: settings could not be taken back: %s", engine->name,
                  error_message(err));
    ipvs_settings_clear(&now);
    return outcome;
}

static struct director_setup setup_of(const struct ipvs_engine *engine)
{
    return connection_sync_setup(engine->backend->schema, engine->directors->running, engine->name);
}

void ipvs_tuning_configured(const struct ipvs_engine *engine, struct ipvs_settings *settings)
{
    const struct director_setup setup = setup_of(engine);
    ipvs_settings_desired(&setup, settings);
}

size_t ipvs_tuning_reconcile(struct ipvs_engine *engine, bool silent)
{
    CLEANUP(ipvs_tuning_clear) struct ipvs_tuning tuning = {0};
    CLEANUP(error_clear) struct error err = {0};
    const struct director_setup none = {0}, setup = setup_of(engine);
    if (!setup.director && !setup.keeper)
        return 0;
    enum outcome planned = ipvs_tuning_plan(&tuning, engine, &none, &setup, &err), made = DONE;
    if (planned != DONE && !silent)
        log_error(AREA_IPVS, "%s: %s", err.path ? err.path : engine->name, error_message(&err));
    error_clear(&err);
    if (planned != FAILED)
        made = set(engine, &tuning.held, &tuning.target, &tuning.setup, true, &err);
    if (made != DONE && !silent)
        log_error(AREA_IPVS, "%s: %s", err.path ? err.path : engine->name, error_message(&err));
    return (planned != DONE) + (made != DONE);
}

void ipvs_tuning_rebind(struct ipvs_engine *engine)
{
    engine->daemon_interfaces[IPVS_MASTER] = -1; /* No interface has this index. */
    ipvs_tuning_reconcile(engine, false);
}

void ipvs_tuning_follow(struct ipvs_directors *directors, const char *instance)
{
    for (size_t i = 0; i < directors->count; i++) {
        struct ipvs_engine *engine = directors->engines[i];
        const char *followed = setup_of(engine).followed;
        if (!followed || strcmp(followed, instance) != 0 || !engine->sock)
            continue;
        log_info(AREA_IPVS, "director %s: its synchronisation daemons follow %s", engine->name,
                 instance);
        ipvs_tuning_reconcile(engine, false);
        engine->generation++;
    }
}

/* -- Drift ------------------------------------------------------------------------------------ */

/* Put each difference into words. */
static void name_differences(const struct ipvs_tuning *tuning, bool repaired,
                             void (*tell)(void *arg, const char *difference, bool repaired),
                             void *arg)
{
    const struct ipvs_settings *held = &tuning->held, *target = &tuning->target;
    char text[160];
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        const char *has = held->parameters[i], *wants = target->parameters[i];
        if (!wants || ipvs_parameter_same(i, has, wants))
            continue;
        snprintf(text, sizeof text, "the parameter %s is %s, configured is %s",
                 ipvs_parameters[i].name, has ? has : "missing", wants);
        tell(arg, text, repaired);
    }
    for (size_t i = 0; i < IPVS_TIMEOUTS; i++) {
        if (held->timeouts[i] == target->timeouts[i])
            continue;
        snprintf(text, sizeof text, "the time-out %s is %u s, configured is %u s",
                 ipvs_timeout_names[i], held->timeouts[i], target->timeouts[i]);
        tell(arg, text, repaired);
    }
    for (enum ipvs_role role = 0; role < IPVS_ROLES; role++) {
        if (ipvs_daemon_same(&held->daemons[role], &target->daemons[role], role))
            continue;
        snprintf(text, sizeof text, "the %s synchronisation daemon is not as configured",
                 ipvs_role_names[role]);
        tell(arg, text, repaired);
    }
}

void ipvs_tuning_compare(struct ipvs_engine *engine, bool repair,
                         void (*tell)(void *arg, const char *difference, bool repaired), void *arg)
{
    CLEANUP(ipvs_tuning_clear) struct ipvs_tuning tuning = {0};
    CLEANUP(error_clear) struct error err = {0};
    const struct director_setup none = {0}, setup = setup_of(engine);
    if (!setup.director && !setup.keeper) {
        ipvs_tuning_look(engine);
        return;
    }
    enum outcome outcome = ipvs_tuning_plan(&tuning, engine, &none, &setup, &err);
    if (outcome == REFUSED) { /* the rest may differ, too */
        log_warning(AREA_IPVS, "%s: %s", err.path ? err.path : engine->name, error_message(&err));
        error_clear(&err);
    }
    bool repaired = outcome != FAILED && repair &&
                    set(engine, &tuning.held, &tuning.target, &tuning.setup, true, &err) == DONE;
    if (outcome != FAILED)
        name_differences(&tuning, repaired, tell, arg);
    if (err.outcome != DONE)
        log_warning(AREA_IPVS, "%s: %s", err.path ? err.path : engine->name, error_message(&err));
}

/* -- State ------------------------------------------------------------------------------------ */

static void add_parameters(const struct ipvs_settings *settings, struct lyd_node *node)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        char path[96];
        const char *value = settings->parameters[i];
        snprintf(path, sizeof path, "effective-parameters/%s", ipvs_parameters[i].name);
        if (!value)
            continue;
        const struct lysc_node *leaf = lys_find_child(node->schema, node->schema->module,
                                                      "effective-parameters", 0, LYS_CONTAINER, 0);
        leaf = leaf ? lys_find_child(leaf, node->schema->module, ipvs_parameters[i].name, 0,
                                     LYS_LEAF, 0)
                    : NULL;
        if (leaf && ((const struct lysc_node_leaf *)leaf)->type->basetype == LY_TYPE_BOOL)
            value = strcmp(value, "0") == 0 ? "false" : "true";
        /* Another program may have set what no leaf takes; that is not shown. */
        if (leaf && !lyd_value_validate(NULL, leaf, value, strlen(value), NULL, NULL, NULL))
            state_add(node, path, value);
    }
}

/* Where the value of a parameter comes from, as the YANG module names it. */
static const char *source_of(struct ipvs_engine *engine, const struct ipvs_settings *wanted,
                             size_t parameter, const char *value)
{
    const struct ipvs_parameter *one = &ipvs_parameters[parameter];
    if (wanted->parameters[parameter])
        return "configuration";
    if (atomic_load(&engine->unties_for_drain) && !strcmp(one->name, IPVS_UNTIE_PARAMETER))
        return "agent";
    if (atomic_load(&engine->presets) & 1U << parameter && strcmp(value, one->preset) == 0)
        return "agent";
    return !one->standard || ipvs_parameter_same(parameter, value, one->standard) ? "kernel"
                                                                                  : "other";
}

static void add_sources(struct ipvs_engine *engine, const struct ipvs_settings *settings,
                        const struct ipvs_settings *wanted, struct lyd_node *node)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++) {
        const struct ipvs_parameter *one = &ipvs_parameters[i];
        if (!settings->parameters[i])
            continue;
        const char *source = source_of(engine, wanted, i, settings->parameters[i]);
        struct lyd_node *row = state_add_row(node, "parameter-source", one->name, NULL);
        state_add(row, "source", source);
        if (strcmp(source, "agent") == 0)
            state_add(row, "reason", one->without);
    }
}

/* Show a daemon that keep-connections stands for as if it were configured (RFC 8342, 5.3). */
static void add_implied_daemon(const struct ipvs_daemon *daemon, enum ipvs_role role,
                               struct lyd_node *node)
{
    const struct {
        const char *leaf;
        unsigned number;
    } numbers[] = {{"sync-id", daemon->sync_id}, {"port", daemon->port}, {"ttl", daemon->ttl}};
    char path[96], group[INET6_ADDRSTRLEN] = "";
    inet_ntop(daemon->family, daemon->group, group, sizeof group);
    snprintf(path, sizeof path, "sync-daemon/%s/interface", ipvs_role_names[role]);
    state_add(node, path, daemon->interface);
    snprintf(path, sizeof path, "sync-daemon/%s/multicast-group", ipvs_role_names[role]);
    state_add(node, path, group);
    for (size_t i = 0; i < COUNT(numbers); i++) {
        snprintf(path, sizeof path, "sync-daemon/%s/%s", ipvs_role_names[role], numbers[i].leaf);
        state_add_number(node, path, numbers[i].number);
    }
}

static void add_daemon(const struct ipvs_daemon *daemon, enum ipvs_role role, struct lyd_node *node)
{
    char path[96];
    snprintf(path, sizeof path, "sync-daemon/%s/running", ipvs_role_names[role]);
    state_add_flag(node, path, daemon->on);
    snprintf(path, sizeof path, "sync-daemon/%s/effective-max-length", ipvs_role_names[role]);
    if (daemon->on && daemon->max_length)
        state_add_number(node, path, daemon->max_length);
}

int ipvs_tuning_state(struct ipvs_engine *engine, struct ipvs_socket *sock,
                      const struct snapshot *running, struct lyd_node *node)
{
    const struct director_setup setup =
        connection_sync_setup(engine->backend->schema, running, engine->name);
    CLEANUP(ipvs_settings_clear) struct ipvs_settings settings = {0}, wanted = {0};
    const int error = read_settings(engine, sock, &settings);
    if (error)
        return error;
    ipvs_settings_desired(&setup, &wanted);
    for (size_t i = 0; i < IPVS_TIMEOUTS; i++) {
        char path[64];
        snprintf(path, sizeof path, "effective-timeouts/%s", ipvs_timeout_names[i]);
        if (settings.timeouts[i])
            state_add_number(node, path, settings.timeouts[i]);
    }
    add_parameters(&settings, node);
    add_sources(engine, &settings, &wanted, node);
    for (enum ipvs_role role = 0; role < IPVS_ROLES; role++) {
        if (!wanted.daemons[role].on)
            continue;
        if (!has_own_daemon(setup.director, role))
            add_implied_daemon(&wanted.daemons[role], role, node);
        add_daemon(&settings.daemons[role], role, node);
    }
    if (!engine->path && (setup.keeper || setup.followed))
        state_add_flag(node, "sync-daemon/peer-answers", milliseconds_now() < engine->peer_until);
    return 0;
}
