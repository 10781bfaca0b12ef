/*
 * The notifier.
 */
#include "agent/snmp/notifier.h"

#include <net-snmp/agent/net-snmp-agent-includes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>

#include "agent/datastore/entry.h"
#include "agent/event/event.h"
#include "agent/mib/foreign_notification.h"
#include "agent/mib/keepalived.h"
#include "agent/mib/notification.h"
#include "agent/readiness/readiness.h"
#include "agent/snmp/notification_log.h"
#include "arc.h"
#include "base/log.h"

/* So many seconds' worth may be sent at once after a time of silence. */
#define BURST_SECONDS 5

/* Past events that are read for the log before requests have their turn again. */
#define REPLAYED_AT_ONCE 200

#define NANOSECONDS INT64_C(1000000000)

static const oid notifications[] = {NORIA_ARC, 1, 0};
static const oid objects[] = {NORIA_ARC, 1, 1, 8};
static const oid up_time[] = {1, 3, 6, 1, 2, 1, 1, 3, 0};
static const oid trap_oid[] = {1, 3, 6, 1, 6, 3, 1, 1, 4, 1, 0};
static const oid cold_start[] = {1, 3, 6, 1, 6, 3, 1, 1, 5, 1};

struct snmp_notifier {
    struct agent *agent;
    struct event_subscriber *subscriber;
    int wake; /* The caller's. */
    struct snmp_log *log;
    struct event_replay *replay; /* Past events that are not yet in the log; NULL: none. */
    struct snmp_child *child;    /* Who sends to targets; NULL: nobody. Borrowed. */
    size_t count;                /* Of targets. */
    bool subagent;               /* The master agent sends. */
    bool started;                /* The start was told. */
    unsigned rate;               /* A second. */
    unsigned kinds;              /* Of foreign notifications: enum snmp_foreign. */
    uint64_t filled; /* When there was last added to what may be sent, by uv_hrtime(). */
    int64_t credit;  /* What may be sent, in notifications times nanoseconds; below 0: a debt. */
    uint64_t suppressed;
};

struct snmp_notifier *snmp_notifier_new(struct agent *agent, int wake)
{
    struct snmp_notifier *notifier = xcalloc(1, sizeof(*notifier));

    notifier->agent = agent;
    notifier->wake = wake;
    notifier->log = snmp_log_new();
    notifier->subscriber = event_subscribe(agent, "SNMP", wake);
    notifier->replay = event_replay_new(notifier->subscriber);
    return notifier;
}

void snmp_notifier_register(struct snmp_notifier *notifier, const struct snmp_engine_id *id)
{
    snmp_log_register(notifier->log, id);
}

void snmp_notifier_close(struct snmp_notifier *notifier)
{
    if (!notifier)
        return;
    notifier->child = NULL;
    notifier->count = 0;
    notifier->subagent = false;
}

void snmp_notifier_free(struct snmp_notifier *notifier)
{
    if (!notifier)
        return;
    event_replay_free(notifier->replay);
    event_unsubscribe(notifier->subscriber);
    snmp_log_free(notifier->log);
    free(notifier);
}

/* Sending. */

/* Takes the variables, which begin with snmpTrapOID. */
static void send_all(struct snmp_notifier *notifier, netsnmp_variable_list *variables)
{
    long now = (long)(uint32_t)netsnmp_get_agent_uptime();
    netsnmp_variable_list *whole = NULL;
    if (notifier->subagent)
        send_v2trap(variables);
    snmp_varlist_add_variable(&whole, up_time, COUNT(up_time), ASN_TIMETICKS, &now, sizeof(now));
    if (whole) {
        whole->next_variable = variables;
        if (notifier->count)
            snmp_child_notify(notifier->child, whole);
        whole->next_variable = NULL;
    }
    snmp_free_varbind(whole);
    snmp_free_varbind(variables);
}

static netsnmp_variable_list *begin(const oid *name, size_t length)
{
    netsnmp_variable_list *variables = NULL;
    snmp_varlist_add_variable(&variables, trap_oid, COUNT(trap_oid), ASN_OBJECT_ID, name,
                              length * sizeof(oid));
    return variables;
}

static netsnmp_variable_list *begin_own(unsigned id)
{
    oid name[COUNT(notifications) + 1];
    memcpy(name, notifications, sizeof(notifications));
    name[COUNT(notifications)] = id;
    return begin(name, COUNT(name));
}

static void add_named(netsnmp_variable_list **variables, const oid *name, size_t length,
                      enum snmp_kind kind, const struct snmp_value *value)
{
    long number = (long)(value->number > UINT32_MAX ? UINT32_MAX : value->number);
    if (snmp_kind_is_text(kind))
        snmp_varlist_add_variable(variables, name, length, snmp_kind_type(kind), value->text,
                                  value->length);
    else
        snmp_varlist_add_variable(variables, name, length, snmp_kind_type(kind), &number,
                                  sizeof(number));
}

static void add(netsnmp_variable_list **variables, unsigned id, enum snmp_kind kind,
                const struct snmp_value *value)
{
    size_t length = COUNT(objects);
    oid name[COUNT(objects) + 2];
    memcpy(name, objects, sizeof(objects));
    name[length++] = id;
    name[length++] = 0;
    add_named(variables, name, length, kind, value);
}

/* lyd_find_path() compiles its path at each call, and most paths are plain names. */
static const struct lyd_node *find_leaf(const struct lyd_node *event, const char *path)
{
    struct lyd_node *leaf = NULL;
    if (!strpbrk(path, "/:["))
        return child_node(event, path);
    return lyd_find_path(event, path, 0, &leaf) == LY_SUCCESS ? leaf : NULL;
}

static bool value_of(const struct snmp_notified *object, const struct lyd_node *event,
                     struct snmp_value *value)
{
    const char *const paths[] = {object->leaf, object->other};
    for (size_t i = 0; i < 2 && paths[i]; i++) {
        const struct lyd_node *leaf = find_leaf(event, paths[i]);
        if (leaf)
            return snmp_value_of(object->kind, leaf, value);
    }
    return false;
}

/* All objects of a notification must be there (RFC 2578, 8.1): what is not known is 0 or empty. */
static netsnmp_variable_list *make(const struct snmp_notification *notification,
                                   const struct lyd_node *event)
{
    netsnmp_variable_list *variables = begin_own(notification->id);
    struct snmp_value value;
    for (const struct snmp_notified *object = notification->objects; variables && object->id;
         object++) {
        if (!value_of(object, event, &value))
            value = (struct snmp_value){0};
        add(&variables, object->id, object->kind, &value);
    }
    ly_err_clean((struct ly_ctx *)LYD_CTX(event), NULL);
    return variables;
}

/* What is past is told to nobody: it is for those who read the log. */
static void remember(struct snmp_notifier *notifier, const struct event *event, bool past)
{
    const struct snmp_notification *notification = snmp_notification_of(event->node);
    netsnmp_variable_list *variables = notification ? make(notification, event->node) : NULL;
    uint32_t uptime = past ? 0 : (uint32_t)netsnmp_get_agent_uptime();
    if (variables)
        snmp_log_add(notifier->log, event->number, event->time, uptime, variables);
    snmp_free_varbind(variables);
}

/* @return Whether there is nothing left of the past. */
static bool replay(struct snmp_notifier *notifier)
{
    for (int i = 0; notifier->replay && i < REPLAYED_AT_ONCE; i++) {
        struct event *event;
        uint64_t lost;
        if (event_replay_next(notifier->replay, &event, &lost)) {
            if (event)
                remember(notifier, event, true);
            else
                log_error(AREA_SNMP, "the notification log lacks %llu past events",
                          (unsigned long long)lost);
            event_unref(event);
        } else {
            event_replay_free(notifier->replay);
            notifier->replay = NULL;
        }
    }
    if (notifier->replay)
        eventfd_write(notifier->wake, 1);
    return !notifier->replay;
}

static netsnmp_variable_list *make_foreign(const struct snmp_foreign_notification *notification,
                                           const struct lyd_node *event)
{
    netsnmp_variable_list *variables = begin(notification->name, notification->length);
    oid name[SNMP_FOREIGN_NAME_MAX + SNMP_FOREIGN_INDEX_MAX];
    struct snmp_value value;
    for (const struct snmp_foreign_object *object = notification->objects;
         variables && object->length; object++) {
        snmp_foreign_value(object, event, &value);
        add_named(&variables, name, snmp_foreign_name(notification, object, event, name),
                  object->kind, &value);
    }
    return variables;
}

/* The limit. */

static int64_t burst_of(const struct snmp_notifier *notifier)
{
    return (int64_t)notifier->rate * BURST_SECONDS * NANOSECONDS;
}

static void fill(struct snmp_notifier *notifier)
{
    const uint64_t now = uv_hrtime(), longest = NANOSECONDS * 2 * BURST_SECONDS;
    const uint64_t elapsed = now - notifier->filled;
    notifier->credit += (int64_t)(elapsed < longest ? elapsed : longest) * notifier->rate;
    if (notifier->credit > burst_of(notifier))
        notifier->credit = burst_of(notifier);
    notifier->filled = now;
}

/* @param debt How far the credit may fall below 0. */
static bool spend(struct snmp_notifier *notifier, int64_t debt)
{
    if (notifier->credit + debt < NANOSECONDS)
        return false;
    notifier->credit -= NANOSECONDS;
    return true;
}

/* The sum is worth a place only when others have one, too: else it would be one of many. */
static void tell_suppressed(struct snmp_notifier *notifier)
{
    struct snmp_value value = {.number = notifier->suppressed};
    if (!notifier->suppressed || notifier->credit < 2 * NANOSECONDS || !spend(notifier, 0))
        return;
    netsnmp_variable_list *variables = begin_own(SNMP_SUPPRESSED);
    if (!variables)
        return;
    add(&variables, SNMP_SUPPRESSED_COUNT, KIND_UNSIGNED, &value);
    send_all(notifier, variables);
    log_notice(AREA_SNMP, "%llu notifications were not sent: more than the rate limit allows",
               (unsigned long long)notifier->suppressed);
    notifier->suppressed = 0;
}

/*
 * A critical alarm or a new status mostly comes behind the burst that has caused it, so it may
 * borrow a second one.
 * @return Whether a notification may be sent; else it is counted.
 */
static bool may_send(struct snmp_notifier *notifier, bool critical)
{
    if (critical ? spend(notifier, burst_of(notifier))
                 : !notifier->suppressed && spend(notifier, 0))
        return true;
    notifier->suppressed++;
    return false;
}

static void send_within_limit(struct snmp_notifier *notifier, netsnmp_variable_list *variables,
                              bool critical)
{
    if (!variables)
        return;
    if (may_send(notifier, critical))
        send_all(notifier, variables);
    else
        snmp_free_varbind(variables);
}

static void tell_foreign(struct snmp_notifier *notifier,
                         const struct snmp_foreign_notification *notification,
                         const struct lyd_node *event)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(notifier->agent);
    keepalived_router_look(notifier->agent->schema, running);
    if (notification->make)
        send_within_limit(notifier, notification->make(notifier->agent, event), false);
    else
        send_within_limit(notifier, make_foreign(notification, event), false);
}

static void tell(struct snmp_notifier *notifier, const struct event *event)
{
    const struct snmp_notification *own = snmp_notification_of(event->node);
    const struct backend_ops *ops;
    remember(notifier, event, false);
    if (event->planned || (!notifier->count && !notifier->subagent))
        return;
    if (own)
        send_within_limit(notifier, make(own, event->node),
                          leaf_is(event->node, "perceived-severity", "critical") ||
                              child_node(event->node, "former-status"));
    for (size_t i = 0; notifier->kinds && (ops = backend_known(i)); i++)
        for (const struct snmp_foreign_notification *foreign = ops->foreign_notifications;
             foreign && foreign->module; foreign++)
            if (snmp_foreign_fits(foreign, notifier->kinds, event->node))
                tell_foreign(notifier, foreign, event->node);
}

void snmp_notifier_run(struct snmp_notifier *notifier)
{
    struct event *event;
    uint64_t lost;
    fill(notifier);
    tell_suppressed(notifier);
    if (!replay(notifier))
        return;
    while (event_take(notifier->subscriber, &event, &lost)) {
        notifier->suppressed += notifier->count || notifier->subagent ? lost : 0;
        if (event)
            tell(notifier, event);
        event_unref(event);
    }
}

/* Settings. */

void snmp_notifier_open(struct snmp_notifier *notifier, const struct snmp_settings *settings,
                        struct snmp_child *child)
{
    notifier->subagent = settings->mode == SNMP_AGENTX;
    notifier->rate = settings->rate;
    notifier->kinds = settings->foreign;
    notifier->child = settings->mode == SNMP_MASTER ? child : NULL;
    notifier->count = notifier->child ? settings->destination_count : 0;
    if (notifier->started || !notifier->count)
        return;
    notifier->started = true;
    if (readiness_in_maintenance(notifier->agent))
        return;
    netsnmp_variable_list *variables = begin(cold_start, COUNT(cold_start));
    if (variables)
        send_all(notifier, variables);
}
