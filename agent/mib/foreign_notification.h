/*
 * Foreign notifications are the notifications that MIBs other than NORIA-MIB define for the agent's
 * events. The agent sends them so that tools written for those MIBs keep working. They are declared
 * purely as data.
 *
 * They are sent in addition to those of NORIA-MIB, and each kind only if the settings enable it.
 * The objects of KEEPALIVED-MIB carry no index, because keepalived sends them without one. The
 * objects of the other MIBs carry the index of their row.
 */
#ifndef NORIA_SNMP_FOREIGN_NOTIFICATION_H
#define NORIA_SNMP_FOREIGN_NOTIFICATION_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/mib/value.h"

struct agent;

/** The MIBs whose notifications can be sent, as bit flags. */
enum snmp_foreign {
    SNMP_FOREIGN_KEEPALIVED = 1,
    SNMP_FOREIGN_VRRP = 2,
    SNMP_FOREIGN_PACEMAKER = 4
};

/** The most sub-identifiers in the OID of an object or notification, not counting the index. */
#define SNMP_FOREIGN_NAME_MAX 16

/** The most sub-identifiers in an object's index. */
#define SNMP_FOREIGN_INDEX_MAX 3

/** The most objects in one notification. */
#define SNMP_FOREIGN_OBJECTS_MAX 9

/** An object of a foreign notification. */
struct snmp_foreign_object {
    oid name[SNMP_FOREIGN_NAME_MAX];
    size_t length; /**< The length of `name`. 0 marks the end of the list. */
    bool scalar;   /**< The object never gets an index. */
    enum snmp_kind kind;
    const char *leaf; /**< The event's leaf that supplies the value, or NULL. */
    /** Compute the value if no leaf supplies it, and return whether there is one. May be NULL. */
    bool (*derive)(const struct lyd_node *event, struct snmp_value *value);
};

/** A foreign notification. */
struct snmp_foreign_notification {
    enum snmp_foreign kind;
    const char *module; /**< The event's YANG module. NULL ends the table. */
    const char *event;  /**< Name of the YANG notification. */
    /**
     * Return whether an event is to be sent as this notification. If the callback is NULL, every
     * event is sent.
     */
    bool (*fits)(const struct lyd_node *event);
    oid name[SNMP_FOREIGN_NAME_MAX]; /**< snmpTrapOID. */
    size_t length;
    /**
     * Write the index that is appended to the objects' OIDs, and return its length. The callback is
     * NULL if the objects have no index.
     * @param[out] index Has room for SNMP_FOREIGN_INDEX_MAX sub-identifiers.
     */
    size_t (*index)(const struct lyd_node *event, oid *index);
    struct snmp_foreign_object objects[SNMP_FOREIGN_OBJECTS_MAX + 1];
    /**
     * Build the whole notification, including its OID. This callback is for notifications that need
     * more data than the event has; the field `objects` is then empty. If `make` is NULL, the
     * notification is built from the fields above. Runs on the SNMP thread.
     * @return snmpTrapOID and the objects, to be freed, or NULL if there is nothing to send.
     */
    netsnmp_variable_list *(*make)(struct agent *agent, const struct lyd_node *event);
};

/**
 * Whether the notification matches the event, and belongs to one of the MIBs selected in `kinds` (a
 * mask of enum snmp_foreign).
 */
bool snmp_foreign_fits(const struct snmp_foreign_notification *notification, unsigned kinds,
                       const struct lyd_node *event);

/** Get an object's value from an event. It is 0 or empty if the event has none (RFC 2578, 8.1). */
void snmp_foreign_value(const struct snmp_foreign_object *object, const struct lyd_node *event,
                        struct snmp_value *value);

/**
 * Build the OID of an object's instance.
 * @param[out] name Has room for SNMP_FOREIGN_NAME_MAX + SNMP_FOREIGN_INDEX_MAX sub-identifiers.
 * @return The length of the OID.
 */
size_t snmp_foreign_name(const struct snmp_foreign_notification *notification,
                         const struct snmp_foreign_object *object, const struct lyd_node *event,
                         oid *name);

#endif
