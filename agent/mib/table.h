/*
 * Declares MIB tables as data: which leaf of the YANG data supplies each column.
 *
 * The backend that owns the data declares its tables and lists them in its struct backend_ops.
 * agent/snmp serves them. A new column or table needs its definition in a MIB file, but no code.
 */
#ifndef NORIA_MIB_TABLE_H
#define NORIA_MIB_TABLE_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/datastore/snapshot.h"
#include "agent/mib/value.h"
#include "base/array.h"

/** What managers may do with a column (MAX-ACCESS). */
enum snmp_access {
    READ_ONLY,
    READ_WRITE, /**< In a device group, a SET of a leaf changes all members. */
    /** In a device group, a SET changes this member alone. The index must have one part. */
    READ_WRITE_MEMBER,
    READ_CREATE
};

/** One column of a table, or one scalar of a group. */
struct snmp_column {
    unsigned id; /**< Sub-identifier. */
    enum snmp_access access;
    enum snmp_kind kind;
    /**
     * The leaf that supplies the value, relative to the row: "weight", "statistics/in-bytes",
     * "../name" or ".". May be NULL.
     */
    const char *leaf;
    /**
     * The leaf to use if `leaf` is absent, or NULL. For KIND_ACTION the field has another meaning,
     * which is described there.
     */
    const char *other;
    /** Compute the value if no leaf supplies it, and return whether there is one. May be NULL. */
    bool (*derive)(const struct lyd_node *row, struct snmp_value *value);
};

/**
 * The maximum number of components in a table's index. The index of a real server's health check
 * has that many.
 */
#define SNMP_INDEX_MAX 3

/**
 * The maximum number of sub-identifiers in an index that a table builds itself. It allows for an
 * IPv6 address and the components before it.
 */
#define SNMP_INDEX_LONGEST 20

/** The most YANG lists that the rows of one table can come from. */
#define SNMP_LISTS_MAX 3

/** The declaration of a table, or of a group of scalars. */
struct snmp_table {
    const char *name;
    const oid *root;       /**< The OID prefix that precedes `oid`. NULL means noriaMIB. */
    size_t root_length;    /**< The length of `root`. */
    unsigned oid[4];       /**< The OID of the table or group, below `root`. */
    size_t oid_length;     /**< The length of `oid`. */
    size_t index_count;    /**< How many parts the index has. 0 means a group of scalars. */
    bool bare;             /**< The scalars' OIDs lack the instance suffix .0. */
    const char *row;       /**< The schema path of the nodes that become rows. */
    const char *other_row; /**< A second list whose instances are rows, or NULL. */
    const char *third_row; /**< A third list whose instances are rows, or NULL. */
    /** The ids of the columns that rows from other_row and third_row lack, terminated by 0. */
    const unsigned *other_lacks;
    /** Return whether a node is a row of the table. NULL accepts every node. */
    bool (*has)(const struct lyd_node *row);
    /**
     * Return the last component of a row's index, or 0 if the node is not a row. If the callback is
     * NULL, the number that the agent has assigned to the list instance is used.
     */
    uint32_t (*number)(const struct entry *entry, const struct lyd_node *row);
    /**
     * Build a row's index, for tables that are not indexed by plain row numbers. May be NULL.
     * @param numbers The index_count row numbers that would otherwise form the index.
     * @param[out] index Has room for SNMP_INDEX_LONGEST sub-identifiers.
     * @return The length of the index, or 0 if the row does not exist at present.
     */
    size_t (*index)(const struct lyd_node *row, const uint32_t *numbers, uint32_t *index);
    /**
     * Called with the running configuration before the rows are filled, and with running = NULL
     * afterwards. May be NULL if the columns need nothing but their row's node.
     */
    void (*look)(const struct schema *schema, const struct snapshot *running);
    const struct snmp_column *columns; /**< Sorted by id. */
    size_t column_count;
};

#endif
