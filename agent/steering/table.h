/*
 * The run-time state of the load balancer's servers: check results, and operators' orders such as
 * drains. It is kept in hash tables of virtual servers, of real servers, and of tags and hosts.
 *
 * The functions do no locking. The owner of a table must do it.
 */
#ifndef NORIA_STEERING_TABLE_H
#define NORIA_STEERING_TABLE_H

#include "agent/steering/steering.h"
#include "base/hash_table.h"

struct steering_service;

/** The orders that are stored under one real server. */
enum steering_slot : uint8_t {
    /** An operator's drain, force-down or force-up. Release 0.8.0 also has its weight here. */
    SLOT_SERVICE,
    SLOT_WEIGHT,
    SLOT_POOL,
    SLOTS,
};

/**
 * The run-time state of a real server: its check result, and an operator's order such as a drain.
 */
struct steering_record {
    struct hash_link link;
    /** The virtual server. With `address` and `port`, it forms the key. */
    struct steering_service *service;
    char *address; /**< Owned. */
    uint16_t port;
    bool sorry;         /**< As in struct steering_key. Such a record has no order. */
    bool unconfirmed;   /**< The record has changed during a transaction. */
    bool is_of_release; /**< At the start, `order` has come from release 0.8.0's file. */
    enum steering_stay stay;
    struct steering_record *next_of_service;
    /** Points to the link that points to this record in its virtual server's list. */
    struct steering_record **at_service;
    struct steering_verdict verdict;
    bool recalled;                     /**< The check result was loaded from before a restart. */
    struct steering_order *own[SLOTS]; /**< Each is owned, or NULL. */
    /** The order in force with its progress, or NULL. Only cover.c derives it. Owned. */
    struct steering_order *order;
    /** While there is an order in force, the links of the list steering_table.ordered. */
    struct steering_record *next_ordered, **at_ordered;
    /** During a drain or a stay, the remaining connections; -1 until they are counted. */
    int64_t connections;
    int64_t question; /**< The drain's question to the other members (progress_ask()). */
    uint64_t told;    /**< When the drain's progress was last reported, from uv_hrtime(). */
};

/** Return whether a check result says nothing, and so needs no record. */
static inline bool steering_verdict_is_empty(const struct steering_verdict *verdict)
{
    return verdict->health == STEERING_UNCHECKED && !verdict->is_new && !verdict->ramp_step;
}

/**
 * The run-time state of a virtual server: whether its quorum is lost, and the records of its real
 * servers.
 */
struct steering_service {
    struct hash_link link;
    char *name;       /**< Owned. */
    bool unconfirmed; /**< `quorum_lost` was last set during a transaction. */
    bool quorum_lost;
    bool otherwise; /**< `quorum_lost` does not come from configured checks. */
    bool recalled;  /**< `quorum_lost` was loaded from before a restart. */
    bool changed;   /**< The subscribers must be notified of a change. */
    struct steering_service *next_changed;
    struct steering_record *records;
};

/** The orders of a tag or a host: the wide ones, or a team's in one virtual server. */
struct steering_selector {
    struct hash_link link;
    enum steering_source source;           /**< STEERING_OF_TAG or STEERING_OF_HOST. */
    char *word;                            /**< The tag or the address. Owned. */
    char *virtual_server;                  /**< Owned. NULL for the wide orders. */
    struct steering_order *drain, *weight; /**< Each is owned, or NULL. */
    struct steering_loss loss; /**< What the drain has lost on deleted servers that are gone. */
    /* The other fields are for the wide drain of a host. */
    int64_t question; /**< The drain's question to the other members (progress_ask()). */
    bool told;        /**< It has been reported that the host has drained. */
};

/**
 * The run-time state of all virtual and real servers, in hash tables. {0} is empty. Iterate
 * with hash_table_next(), but change the tables only with the functions below.
 */
struct steering_table {
    struct hash_table services;      /**< Holds struct steering_service. */
    struct hash_table records;       /**< Holds struct steering_record. */
    struct hash_table wide, teams;   /**< Hold struct steering_selector. */
    struct steering_record *ordered; /**< The records with an order in force. */
};

/** Loop over the records that have an order in force. The loop must not end any of these orders. */
#define EACH_ORDERED(table, record)                                                                \
    for (const struct steering_record *record = (table)->ordered; record;                          \
         record = record->next_ordered)

/** Return the virtual server with the given name, or NULL. */
struct steering_service *steering_table_service(const struct steering_table *table,
                                                const char *name);

/** Return the virtual server with the given name, adding it if it is missing. */
struct steering_service *steering_table_add_service(struct steering_table *table, const char *name);

/** Return the record of a real server, or NULL. The key must have an address. */
struct steering_record *steering_table_find(const struct steering_table *table,
                                            const struct steering_key *key);

/** Return the record of a real server, adding it if it is missing. */
struct steering_record *steering_table_add(struct steering_table *table,
                                           const struct steering_key *key);

/** Remove a real server. */
void steering_table_remove(struct steering_table *table, struct steering_record *record);

/** Remove a virtual server that has no records. */
void steering_table_remove_service(struct steering_table *table, struct steering_service *service);

/** Return the key of a record. Its strings are borrowed from the record. */
struct steering_key steering_record_key(const struct steering_record *record);

/**
 * Copy a record's state to `server`. A NULL record gives the state of a server about which nothing
 * is known.
 */
void steering_record_read(const struct steering_record *record, struct steering_server *server);

/** Put a copy of an order into an owned pointer. The kind STEERING_ORDER_NONE empties it. */
void steering_order_assign(struct steering_order **place, const struct steering_order *order);

/** Set the order in force in a record, or remove it by the kind STEERING_ORDER_NONE. */
void steering_record_order(struct steering_table *table, struct steering_record *record,
                           const struct steering_order *order);

/** Return whether an order is stored under a record's server, or is in force on it. */
bool steering_record_has_orders(const struct steering_record *record);

/**
 * Return the orders of a tag or a host, or NULL.
 * @param virtual_server That of a team's orders, or NULL for the wide ones.
 */
struct steering_selector *steering_table_selector(const struct steering_table *table,
                                                  enum steering_source source, const char *word,
                                                  const char *virtual_server);

/** Likewise, but add the selector if it is missing. */
struct steering_selector *steering_table_add_selector(struct steering_table *table,
                                                      enum steering_source source, const char *word,
                                                      const char *virtual_server);

/** Remove a selector with its orders. */
void steering_table_remove_selector(struct steering_table *table,
                                    struct steering_selector *selector);

/** Return whether a record holds no information, so that it can be removed. */
bool steering_record_is_empty(const struct steering_record *record);

/** Free what a table owns, and empty it. */
void steering_table_clear(struct steering_table *table);

#endif
