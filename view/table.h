/*
 * Describe the tables of the node's state once, as data, for both the noria command and the status
 * page.
 *
 * A description refers to nodes by name alone, because the command reads replies without a schema.
 * The texts in a description are templates (template.h) with the placeholders below. A placeholder
 * can be "missing". The alternative or the [...] that contains a missing placeholder is skipped.
 *
 *   {a/b}       a leaf below the row's object; {a/b:FORMAT} uses a format of table.c, such as "age"
 *   {a/b?}      writes nothing; missing if the leaf is absent
 *   {a/b=VALUE} writes nothing; missing unless the leaf has the value; != is the opposite
 *   {#HEADING}  the text of the column with this heading
 *   {*}         the state that the row's fault or notice gives, or else the table's `state`
 *   {!}         writes nothing; missing if the row may have a fault that has not been read
 *
 * The functions read the clock, and are otherwise pure. Any thread.
 */
#ifndef NORIA_VIEW_TABLE_H
#define NORIA_VIEW_TABLE_H

#include <stdio.h>

#include "base/array.h"
#include "view/node_status.h"

/** What happens to a column's text if the terminal is too narrow for the table. */
enum shrink {
    SHRINK_NOT,  /**< The column keeps its width. */
    SHRINK_CUT,  /**< The text is truncated. */
    SHRINK_WRAP, /**< The text wraps to the next line. */
    /** Only for the last column: the text goes below the row, on one line for easy copying. */
    SHRINK_BELOW,
    SHRINK_WRAP_BELOW, /**< The same, but the text wraps there. */
    /** Such columns are narrowed first, and then left out, from the right. */
    SHRINK_SPARE,
    /** The text is truncated only after all other columns have reached their minimum width. */
    SHRINK_LATE,
};

/** The colour of a cell. */
enum ink {
    INK_PLAIN,
    INK_NAME,
    INK_STATE, /**< Colour by the severity of the row's object. */
    /** Colour by the status that the cell's text names, such as another node's status. */
    INK_STATUS,
};

/**
 * What a row's STATE text shows if the row's object has a fault or notice. There are then two
 * states: the engine reports one, and the fault or notice gives another.
 */
enum wording {
    WORD_REPLACES, /**< Show only the state from the fault or notice, as in "quorum lost". */
    /**
     * Show the engine's state, and then the state from the fault or notice, as in "backup, handed
     * over". Used where the engine's state is a role, such as backup, that matters during a fault.
     */
    WORD_FOLLOWS,
    /**
     * Like WORD_REPLACES, but the row also shows the faults of the object's descendants. Used where
     * the descendants have no rows of their own.
     */
    WORD_OF_PARTS,
    /** Like WORD_REPLACES, but without an operator's order, which has a column of its own. */
    WORD_BESIDE_ORDER,
};

struct view_row;

/** A column of a table in the terminal. */
struct view_column {
    const char *heading;
    const char *text; /**< The cell's template. */
    /** A function that writes the cell, as an alternative to `text`. */
    void (*cell)(FILE *out, const struct view_row *row);
    enum ink ink;
    enum shrink shrinks;
    bool right;
    /**
     * Several rows can show the same entry of the table's list `parts[0]`. If this is true, only
     * the first of those rows has text in this column.
     */
    bool once;
};

/** The description of a table. Each template in the struct may be NULL. */
struct view_table {
    /**
     * The path of the nodes that the table shows, with the keys of lists: "vrrp/instance[name]".
     */
    const char *objects;
    /**
     * The names of up to two lists inside each object. The object gets a row for each entry, or for
     * each pair of entries. A template reads an entry's leaves as in {volume/size}. The status page
     * has one row for each entry of the first list.
     */
    const char *parts[2];
    /**
     * A template used as a condition: an object gets rows only if no placeholder of this template
     * is missing.
     */
    const char *when;
    const char *state; /**< The template for an object's state as the engine reports it. */
    /**
     * A template used as a condition: a row without faults is displayed as healthy only if no
     * placeholder of this template is missing.
     */
    const char *well;
    /**
     * Templates used as conditions, for view_row_tone(): the object is turned off, and the object's
     * own data show a fault.
     */
    const char *off, *failed;
    enum wording wording;
    /**
     * If `more` is set, a long table may be truncated. The table then ends with a line such as "and
     * 3 more", followed by the text of `more`.
     */
    const char *more;
    bool detail; /**< 'noria status' leaves this table out. */

    /** The columns in the terminal, ending with a column without a heading. */
    const struct view_column *columns;
    /** The template of one text line for each row, as an alternative to `columns`. */
    const char *line;
    /** The templates for the status page. If `name` is NULL, the page leaves the table out. */
    const char *name, *about, *why;
};

/**
 * A template for the sentence that 'noria log' prints for an event. In an array of sentences, the
 * first one that matches the event is used.
 */
struct event_sentence {
    const char *event; /**< The notification's name; NULL ends a table. */
    /**
     * The template applies only if the event's leaf `leaf` has the value `value`, where "*" matches
     * any value. If `leaf` is NULL, the template always applies.
     */
    const char *leaf, *value;
    const char *text; /**< A template, in which {@} stands for the address and port. */
};

/**
 * Everything that the command and the status page show of one engine. Each engine defines its
 * section in backends/NAME/status/view.c.
 */
struct view_section {
    const char *container; /**< The path of the engine's top-level container. */
    /**
     * The areas of the node's status, named after top-level containers, that determine this
     * section's status. The second may be NULL.
     */
    const char *areas[2];
    const char *filter; /**< A subtree filter that selects the data for the tables. */
    /** A narrower filter for the text of 'noria status', or NULL. */
    const char *brief_filter;
    /** An array that ends with a table whose field `objects` is NULL. */
    const struct view_table *tables;
    const char *id, *title; /**< The section's ID and title on the status page. */
    /** The section's noria command, and the command's line in --help. Both may be NULL. */
    const char *command, *summary;
    const char *nothing; /**< The message that the command prints if there are no rows. */
    /**
     * The path of a leaf whose presence proves that the data were readable, or NULL. If the leaf is
     * absent, the message `nothing` is not printed: access control may hide the rows, or the engine
     * may not be monitored.
     */
    const char *witness;
    /** The templates for the engine's events in 'noria log'. May be NULL. */
    const struct event_sentence *sentences;
};

/**
 * The sections of all engines in display order, ending with NULL. The list comes from
 * backends/registry.cmake.
 */
extern const struct view_section *const view_registry[];

/** The sections that belong to no single engine. They are defined in servers.c and group.c. */
extern const struct view_section view_servers, view_group;

/** The table of the real servers of virtual servers. */
extern const struct view_table view_real_servers;

/** Return the error of a real or sorry server's first failed check, or "". It is borrowed. */
const char *view_find_check_error(const struct lyd_node *server);

/**
 * Return what follows a sorry server's address in a sentence, such as " is up (3 min)". The text is
 * empty for an idle sorry server without checks. The caller frees it.
 */
char *view_describe_sorry(const struct lyd_node *sorry);

/** The prefix of a virtual server's path in the form of view_path(), up to the server's name. */
#define SERVERS_PATH "virtual-servers" VIEW_STEP "virtual-server" VIEW_STEP

/**
 * Find the virtual servers that have faults, for use when there are too many virtual servers to
 * read them all.
 * @param[out] names The names of the virtual servers with the most severe faults. The caller frees
 *     each name.
 * @return The number of names, which is at most `most`.
 */
size_t view_faulty_servers(const struct view_status *node_status, char **names, size_t most);

/**
 * The part of a subtree filter that selects what the table shows of a virtual server. The
 * server's name is not included.
 */
#define FILTER_SERVER                                                                              \
    "<description/><enabled/><order/><address/><port/><protocol/><firewall-mark/><member/>"        \
    "<oper-status/><statistics/><health xmlns=\"urn:noria:yang:noria-health\"><status/></health>"  \
    "<announce xmlns=\"urn:noria:yang:noria-announce\"><oper-status/><exported/></announce>"       \
    "<extra-port/><packet-filter><oper-status/></packet-filter>"
#define FILTER_SERVERS_BEGIN "<virtual-servers xmlns=\"urn:noria:yang:noria-virtual-server\">"
#define FILTER_SERVERS_END "</virtual-servers>"

/** One row of a table. All pointers are borrowed. */
struct view_row {
    const struct view_table *table;
    const struct lyd_node *object, *parts[2];
    bool further; /**< An earlier row shows the same list entry `parts[0]`. */
    struct view_standing standing;
    size_t place;
};

/** A list of rows. Initialise the struct with {0}, and free the field `list` with free(). */
struct view_rows {
    struct view_row *list;
    size_t count, room;
};

/**
 * Append the rows that a table description produces from a data tree.
 * @param top A top-level node of the tree. May be NULL.
 */
void view_rows_add(struct view_rows *rows, const struct view_table *table,
                   const struct lyd_node *top, const struct view_status *node_status);

/**
 * Return the severity by which a row is coloured and sorted. It is that of the node's status, but
 * an object that is turned off is not green. If the status is hidden, the row's data show a fault.
 */
enum tone view_row_tone(const struct view_row *row);

/**
 * Sort the rows with faults to the front, the most severe first. The other rows keep their order.
 */
void view_rows_sort(struct view_rows *rows);

/**
 * Expand a template for a row. A NULL template gives an empty string.
 * @return The text, which the caller frees.
 */
char *view_text(const struct view_row *row, const char *template);

/** Return the text of a cell, which the caller frees. */
char *view_cell(const struct view_row *row, const struct view_column *column);

#endif
