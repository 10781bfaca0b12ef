/*
 * The values of one MIB table at one moment, in OID order.
 *
 * The rows are filled from the operational data, sorted once, and then only searched. A binary
 * search finds any instance, or the instance after any OID. This code does not call Net-SNMP's
 * agent library. Only one thread may use a set of rows.
 */
#ifndef NORIA_SNMP_ROWS_H
#define NORIA_SNMP_ROWS_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include "agent/core/operational.h"
#include "agent/mib/table.h"

/** The number of bits in one word of snmp_rows.present. */
#define SNMP_WORD_BITS 64

/** One value of a row: either the number itself, or the position of a string in snmp_rows.texts. */
typedef uint64_t snmp_cell;

/** The rows of a table; zero-initialise before use. */
struct snmp_rows {
    const struct snmp_table *table;
    const struct lysc_node *schema; /**< The schema node of table->row. */
    const struct lysc_node *other;  /**< The schema node of table->other_row, or NULL. */
    const struct lysc_node *third;  /**< The schema node of table->third_row, or NULL. */
    /**
     * A manager has requested the rows since they were last filled. The caller that fills the rows
     * maintains this flag.
     */
    bool asked;
    bool filled; /**< The rows have been filled from operational state. */
    /** Maps the schema's leaves to the columns that they supply. Owned. */
    struct snmp_leaf *leaves;
    size_t leaf_count;
    size_t count;          /**< The number of rows. */
    size_t capacity;       /**< The number of rows that fit in the arrays. */
    struct snmp_row *rows; /**< Sorted by index. Owned. */
    /** The values, column by column, with `capacity` cells for each column. Owned. */
    snmp_cell *cells;
    size_t word_count; /**< The number of words that one column takes in `present`. */
    /** For each column, one bit per row that says whether the row has a value. Owned. */
    uint64_t *present;
    /** The string values, packed one after another, each as its length and its bytes. Owned. */
    unsigned char *texts;
    size_t text_size, text_capacity;
    /** The row indexes from the table's `index` callback, packed one after another. Owned. */
    uint32_t *indexes;
    size_t index_size, index_capacity;
};

/** The index of a row and where its values are. */
struct snmp_row {
    /**
     * The row's index. If the table has an `index` callback, this holds instead the offset and
     * length of the index in snmp_rows.indexes.
     */
    uint32_t index[SNMP_INDEX_MAX];
    uint32_t cell; /**< The row's position in each column's cells. */
};

/** The position of an object instance in a table's rows. */
struct snmp_instance {
    size_t column; /**< An index into table->columns. */
    size_t row;    /**< An index into rows->rows. */
};

/** The result of looking up an exact OID (RFC 3416, 4.2.1). */
enum snmp_found { FOUND, NO_SUCH_OBJECT, NO_SUCH_INSTANCE };

/**
 * Initialise empty rows for a table.
 * @return FAILED if the YANG module lacks a node that the table names, which is a bug in the
 *     table's definition.
 */
enum outcome snmp_rows_init(struct snmp_rows *rows, const struct snmp_table *table,
                            const struct ly_ctx *ctx, struct error *err);

/**
 * Return whether a configuration node might yield table rows once its state is read. The result is
 * false only if the rows stand for configuration nodes, and `node` contains no such node.
 */
bool snmp_rows_may_have(const struct snmp_rows *rows, const struct lyd_node *node);

/** Remove all rows. */
void snmp_rows_empty(struct snmp_rows *rows);

/** Free the memory that `rows` owns, and leave it empty. */
void snmp_rows_free(struct snmp_rows *rows);

/** Replace the rows with those built from operational state. */
void snmp_rows_fill(struct snmp_rows *rows, const struct operational *state);

/**
 * Find the instance with exactly the given OID.
 * @param suffix The part of the OID after the OID of the table or group.
 * @param[in,out] at On entry, a hint where to search first, such as the previous result; any value
 *     is safe. If FOUND is returned, it holds the instance.
 */
enum snmp_found snmp_rows_find(const struct snmp_rows *rows, const oid *suffix, size_t length,
                               struct snmp_instance *at);

/**
 * Find the first instance after an OID (RFC 3416, 4.2.2).
 * @param inclusive Whether the OID itself counts as a match (RFC 2741, 7.2.3.2).
 * @param[in,out] at A hint and the result, as in snmp_rows_find(). The hint lets a walk continue
 *     where it was.
 * @return Whether there is such an instance.
 */
bool snmp_rows_next(const struct snmp_rows *rows, const oid *suffix, size_t length, bool inclusive,
                    struct snmp_instance *at);

/**
 * Write the part of an instance's OID that follows the OID of the table or group.
 * @param[out] suffix Must have room for the table's longest index plus 2 sub-identifiers.
 * @return The number of sub-identifiers written.
 */
size_t snmp_rows_suffix(const struct snmp_rows *rows, const struct snmp_instance *at, oid *suffix);

/** Return the index of a row. @param[out] length The number of sub-identifiers in the index. */
const uint32_t *snmp_rows_index(const struct snmp_rows *rows, const struct snmp_row *row,
                                size_t *length);

/** Return the YANG leaf that supplies a column's values, or NULL. */
const struct lysc_node *snmp_rows_leaf(const struct snmp_rows *rows, size_t column);

/** Whether the row of an instance has a value in the instance's column. */
bool snmp_rows_has(const struct snmp_rows *rows, const struct snmp_instance *at);

/** Get the value of an instance that a search has found. */
void snmp_rows_value(const struct snmp_rows *rows, const struct snmp_instance *at,
                     struct snmp_value *value);

#endif
