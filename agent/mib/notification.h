/*
 * Declares, purely as data, which events of the agent become SNMP notifications and which objects
 * those carry.
 *
 * A notification can require that a leaf of the event has a certain value. This makes "up" and
 * "down" two notifications, instead of one that carries a state (see RFC 4181, 4.9).
 */
#ifndef NORIA_SNMP_NOTIFICATION_H
#define NORIA_SNMP_NOTIFICATION_H

#include "agent/mib/value.h"

/** The most objects in one notification. */
#define SNMP_NOTIFIED_MAX 8

/** An object of a notification. */
struct snmp_notified {
    unsigned id; /**< The sub-identifier below noriaNotificationObjects. 0 ends the list. */
    enum snmp_kind kind;
    /** The event's leaf that supplies the value, such as "changed-by/username". */
    const char *leaf;
    const char *other; /**< The leaf to use if `leaf` is absent, or NULL. */
};

/** A notification. */
struct snmp_notification {
    unsigned id;        /**< The sub-identifier below noriaNotifications. */
    const char *module; /**< The module of the event's YANG notification. NULL ends the table. */
    const char *name;   /**< The name of the YANG notification. */
    const char *leaf;   /**< A leaf of the event that must match `value`, or NULL. */
    const char *value;  /**< The value that the leaf must have. A leading "!" negates the match. */
    struct snmp_notified objects[SNMP_NOTIFIED_MAX + 1];
};

/**
 * The objects that notifications carry, numbered as in NORIA-MIB below noriaNotificationObjects. An
 * optional engine defines its numbers, from 40 on, in its own folder.
 */
enum noria_object {
    NORIA_VIRTUAL_SERVER = 2,
    NORIA_ADDRESS_TYPE,
    NORIA_ADDRESS,
    NORIA_PORT,
    NORIA_REASON,
    NORIA_USER,
    NORIA_HOST,
    NORIA_BACKEND,
    NORIA_ALARM_RESOURCE,
    NORIA_ALARM_TYPE,
    NORIA_ALARM_QUALIFIER,
    NORIA_ALARM_SEVERITY,
    NORIA_WEIGHT_UP,
    NORIA_QUORUM,
    NORIA_VRRP_NAME,
    NORIA_VRRP_STATE,
    NORIA_ORDER_RESOURCE,
    NORIA_ORDER_KIND,
    NORIA_ORDER_UNTIL,
    NORIA_REAL_SERVER,
    NORIA_RESOURCE_NAME,
    NORIA_STATUS,
    NORIA_FORMER_STATUS,
    NORIA_MOVE_STATE,
    NORIA_VRRP_MASTER = 30,
    NORIA_VRRP_REASON,
};

/**
 * The sub-identifiers of the notification noriaEventsSuppressed and of its one object. No YANG
 * event corresponds to this notification.
 */
#define SNMP_SUPPRESSED 1
#define SNMP_SUPPRESSED_COUNT 1

/** Return the notification that reports an event, or NULL if there is none. */
const struct snmp_notification *snmp_notification_of(const struct lyd_node *event);

#endif
