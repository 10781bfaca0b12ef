/*
 * Describe the tables of the node's state once, as data, for both the noria command and the status
 * page.
 *
 * A description refers to nodes by name alone, because the command reads replies without a schema.
 * Its texts are templates (template.h) with the placeholders below. A placeholder can be "missing",
 * which makes the template skip the alternative or the [...] around it.
 *
 *   {a/b}       a leaf below the row's object; {a/b:FORMAT} uses a format of table.c, such as "age"
 *   {a/b?}      writes nothing; missing if the leaf is absent
 *   {a/b=VALUE} writes nothing; missing unless the leaf has the value; != is the opposite
 *   {#HEADING}  the text of the column with this heading
 *   {*}         the row's state: that of its condition, or else the table's `state`
 *   {!}         writes nothing; missing unless the status is sure to list any fault of the row
 *
 * The functions are pure, except that they read the clock. Any thread.
 */
#ifndef NORIA_VIEW_TABLE_H
#define NORIA_VIEW_TABLE_H

#include <stdio.h>

#include "view/node_status.h"

/** What happens to a column's text if the terminal is too narrow for the table. */
enum shrink {
    SHRINK_NOT,  /**< The column keeps its width. */
    SHRINK_CUT,  /**< The text is truncated. */
    SHRINK_WRAP, /**< The text wraps to the next line. */
    /** Only for the last column: the text goes below the row, unbroken so that it can be copied. */
    SHRINK_BELOW,
    SHRINK_SPARE, /**< The column is truncated before all others, and then left out. */
    /** The text is truncated only after all other columns have reached their minimum. */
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

/** How a row's state is built from the state of its condition and from the engine's own state. */
enum wording {
    WORD_REPLACES, /**< The condition's state replaces the engine's, as in "quorum lost". */
    /**
     * The condition's state follows the engine's, as in "backup, handed over". The engine's state
     * is a role, which still matters.
     */
    WORD_FOLLOWS,
    /**
     * Like WORD_REPLACES, but a fault of a part of the object counts too, since the parts have no
     * rows.
     */
    WORD_OF_PARTS,
};

struct view_row;

/** A column of a table in the terminal. */
struct view_column {
    const char *heading;
    const char *text; /**< The cell's template. */
    /** Alternatively, a function that writes the cell. */
    void (*cell)(FILE *out, const struct view_row *row);
    enum ink ink;
    enum shrink shrinks;
    bool right;
    bool once; /**< Fill the cell only in the first row of each entry of the table's parts[0]. */
};

/** The description of a table. Each of its templates may be NULL. */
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
    /** An object gets rows only if no placeholder of this template is missing. */
    const char *when;
    const char *state; /**< The template for the engine's own state of an object. */
    /** A row is shown as well only if no placeholder of this template is missing. */
    const char *well;
    enum wording wording;
    /** If set, a long table may be truncated. This text then follows "and 3 more". */
    const char *more;
    bool detail; /**< 'noria status' leaves this table out. */

    /** The columns in the terminal, ending with one that has no heading. */
    const struct view_column *columns;
    const char *line; /**< Alternatively, the template of one line for each row. */
    /** The templates for the status page, which leaves the table out if name is NULL. */
    const char *name, *about, *why;
};

/**
 * The sentence that 'noria log' prints for an event. In a table of these, the first matching row is
 * used.
 */
struct event_sentence {
    const char *event; /**< The notification's name; NULL ends a table. */
    /**
     * The row matches only if this leaf has this value; "*" matches any value. A NULL leaf always
     * matches.
     */
    const char *leaf, *value;
    const char *text; /**< A template, in which {@} stands for the address and port. */
};

/**
 * Everything that the command and the status page show of one engine. The engine defines it in
 * backends/NAME/status/view.c.
 */
struct view_section {
    const char *container; /**< The path of the engine's top-level container. */
    /**
     * The areas of the node's status that determine this section's status. The second may be NULL.
     */
    const char *areas[2];
    const char *filter;              /**< A subtree filter that selects the data for the tables. */
    const struct view_table *tables; /**< An array that ends with a table whose objects is NULL. */
    const char *id, *title;          /**< The section's ID and title on the status page. */
    /** The section's noria command and its line in --help. May be NULL. */
    const char *command, *summary;
    const char *nothing; /**< The message that the command prints if there are no rows. */
    /**
     * A leaf that must be in the data before the text `nothing` is printed. If the leaf is absent,
     * the rows may only be hidden or not watched. May be NULL.
     */
    const char *witness;
    const struct event_sentence *sentences; /**< May be NULL. */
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

/** The prefix of a virtual server's path in the form of view_path(). The name follows it. */
#define SERVERS_PATH "virtual-servers" VIEW_STEP "virtual-server" VIEW_STEP

/**
 * Find the virtual servers that have faults, for use when there are too many virtual servers to
 * read them all.
 * @param[out] names The names of those with the most severe faults. The caller frees each name.
 * @return The number of names, no more than most.
 */
size_t view_faulty_servers(const struct view_status *node_status, char **names, size_t most);

/**
 * The part of a subtree filter that selects what the table shows of a virtual server, apart from
 * its name.
 */
#define FILTER_SERVER                                                                              \
    "<description/><enabled/><order/><address/><port/><protocol/><firewall-mark/><member/>"        \
    "<oper-status/><statistics/><health xmlns=\"urn:noria:yang:noria-health\"><status/></health>"  \
    "<announce xmlns=\"urn:noria:yang:noria-announce\"><oper-status/></announce>"                  \
    "<extra-port/><packet-filter><oper-status/></packet-filter>"
#define FILTER_SERVERS_BEGIN "<virtual-servers xmlns=\"urn:noria:yang:noria-virtual-server\">"
#define FILTER_SERVERS_END "</virtual-servers>"

/** One row of a table. It owns nothing that it points to. */
struct view_row {
    const struct view_table *table;
    const struct lyd_node *object, *parts[2];
    bool further; /**< An earlier row has the same parts[0]. */
    struct view_standing standing;
    size_t place;
};

/** A list of rows. Initialise it with {0}, and free its member list with free(). */
struct view_rows {
    struct view_row *list;
    size_t count, room;
    bool failed; /**< Memory has run out. */
};

/**
 * Append the rows that a table has for a data tree.
 * @param top A top-level node of the tree. May be NULL.
 */
void view_rows_add(struct view_rows *rows, const struct view_table *table,
                   const struct lyd_node *top, const struct view_status *node_status);

/**
 * Sort the rows with faults to the front, the most severe first. The other rows keep their order.
 */
void view_rows_sort(struct view_rows *rows);

/**
 * Expand a template for a row. A NULL template gives an empty string.
 * @return The text, which the caller frees, or NULL if out of memory.
 */
char *view_text(const struct view_row *row, const char *template);

/** Return the text of a cell, which the caller frees, or NULL if out of memory. */
char *view_cell(const struct view_row *row, const struct view_column *column);

#endif
