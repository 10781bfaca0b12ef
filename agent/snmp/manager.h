/*
 * SNMPv3 users and views, as configured in /noria-agent:snmp-agent.
 *
 * They are part of the SNMP settings, which are created on the core thread and never change
 * afterwards.
 */
#ifndef NORIA_SNMP_MANAGER_H
#define NORIA_SNMP_MANAGER_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/datastore/snapshot.h"

/** The maximum length of a localised key in bytes, which is the length for SHA-512. */
#define SNMP_KEY_MAX 64

/** A localised key (RFC 3414, 2.6). It is a secret. */
struct snmp_key {
    size_t length; /**< 0 means that there is no key. */
    unsigned char octets[SNMP_KEY_MAX];
};

/**
 * A subtree of OIDs in a view. An OID with wildcards at some positions stands for a family of
 * subtrees.
 */
struct snmp_subtree {
    oid name[MAX_OID_LEN]; /**< 0 at the wildcard positions. */
    /** True at the wildcard positions. This is the inverse of the mask of RFC 3415, 5. */
    bool any[MAX_OID_LEN];
    size_t length;
    bool excluded;
};

/** A view, which defines the OIDs that a manager can see (RFC 3415). */
struct snmp_view {
    char *name; /**< Owned. */
    size_t count;
    struct snmp_subtree *subtrees; /**< Owned. */
};

/** A user of SNMPv3 (RFC 3414). */
struct snmp_user {
    char *name; /**< Owned. */
    char *hash; /**< The authentication hash, such as "sha256", or NULL for none. Owned. */
    struct snmp_key auth, privacy;
    int level; /**< The minimum SNMP_SEC_LEVEL_* of the user's requests. */
    /** The name of the user's view. NULL means that the user sees everything. Owned. */
    char *view;
    /** The login name under which the user writes, or NULL if the user may only read. Owned. */
    char *writer;
};

/** The maximum length of an SNMP engine ID in bytes (RFC 3411). */
#define SNMP_ENGINE_ID_MAX 32

/** An SNMP engine ID. */
struct snmp_engine_id {
    size_t length; /**< 0 means that there is no key. */
    unsigned char octets[SNMP_ENGINE_ID_MAX];
};

/** Parse an engine ID such as "80:00:...". If `text` is NULL, the ID gets length 0. */
void snmp_engine_id_read(const char *text, struct snmp_engine_id *id);

/** Return whether two engine IDs are equal. */
bool snmp_engine_id_is(const struct snmp_engine_id *a, const struct snmp_engine_id *b);

/** Read a user from its configuration node. Free it with snmp_user_clear(). */
void snmp_user_read(struct snmp_user *user, const struct lyd_node *node);

/** Free what a user owns. */
void snmp_user_clear(struct snmp_user *user);

/** Read a view from its configuration node. Free it with snmp_view_clear(). */
void snmp_view_read(struct snmp_view *view, const struct lyd_node *node);

/** Free what a view owns. */
void snmp_view_clear(struct snmp_view *view);

/** How much of the subtree below an OID a view includes. */
enum snmp_sight {
    SIGHT_NONE, /**< Nothing of the subtree is visible. */
    SIGHT_PART, /**< The view treats some parts of the subtree differently from the rest. */
    SIGHT_ALL,
};

/**
 * Return how much of the subtree below an OID a view includes. The longest matching subtree of the
 * view decides, and among equally long ones the last in OID order. A NULL view includes everything.
 */
enum snmp_sight snmp_view_sight(const struct snmp_view *view, const oid *name, size_t length);

/** Return whether a view includes the OID itself, regardless of the OIDs below it. */
bool snmp_view_sees(const struct snmp_view *view, const oid *name, size_t length);

#endif
