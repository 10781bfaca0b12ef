/*
 * Tables of the node's state, described once as data, for the command and for the status page.
 *
 * A description reads nodes by name alone, as the command has replies without a schema. Its texts
 * are templates (template.h) with these leaves:
 *
 *   {a/b}       a leaf below the row's object; {a/b:FORMAT} in a format of table.c, such as "age"
 *   {a/b?}      writes nothing, and is missing if the leaf is
 *   {a/b=VALUE} writes nothing, and is missing unless the leaf has the value; != is the opposite
 *   {#HEADING}  the text of a column
 *   {*}         the row's state: the word of its condition, else the table's `state`
 *   {!}         writes nothing, and is missing unless the status would name a fault of the row
 *
 * Pure functions, apart from the clock; any thread.
 */
#ifndef NORIA_VIEW_TABLE_H
#define NORIA_VIEW_TABLE_H

#include <stdio.h>

#include "view/node_status.h"

/** What becomes of a text for which a narrow terminal has no room. */
enum shrink {
    SHRINK_NOT,   /**< The column keeps its width. */
    SHRINK_CUT,   /**< It is cut. */
    SHRINK_WRAP,  /**< It goes on in the next line. */
    SHRINK_BELOW, /**< Of the last column: it stands below the row, whole, and can be copied. */
    SHRINK_SPARE, /**< It is cut before all others, and then left out. */
    SHRINK_LATE,  /**< It is cut when the others are as narrow as they can be. */
};

/** The colour of a cell. */
enum ink {
    INK_PLAIN,
    INK_NAME,
    INK_STATE,  /**< The row's tone. */
    INK_STATUS, /**< The tone that its text names: another node's status. */
};

/** How a condition's word and the engine's own state make a row's state. */
enum wording {
    WORD_REPLACES, /**< "quorum lost" */
    WORD_FOLLOWS,  /**< "backup, handed over": the engine's state is a role, and still matters. */
    WORD_OF_PARTS, /**< As WORD_REPLACES, also by a fault below: the parts have no rows. */
};

struct view_row;

/** A column in the terminal. */
struct view_column {
    const char *heading;
    const char *text;                                    /**< A template... */
    void (*cell)(FILE *out, const struct view_row *row); /**< ... or a function. */
    enum ink ink;
    enum shrink shrinks;
    bool right;
    bool once; /**< It is empty in the further rows of one entry of parts[0]. */
};

/** A table. Each template may be NULL. */
struct view_table {
    /** The nodes that are its objects, with the keys of lists: "vrrp/instance[name]". */
    const char *objects;
    /**
     * Up to two lists in an object. It gets a row for each entry, or pair of entries, which a
     * template reads as {volume/size}. The page has one row for each entry of the first list.
     */
    const char *parts[2];
    const char *when;  /**< An object has rows only if this template has its leaves. */
    const char *state; /**< The engine's own state. */
    const char *well;  /**< A row has the tone "well" only if this template has its leaves. */
    enum wording wording;
    const char *more; /**< The table can be long. These words follow "and 3 more". */
    bool detail;      /**< 'noria status' leaves it out. */

    const struct view_column *columns; /**< In the terminal, ended by one without a heading... */
    const char *line;                  /**< ... or one line for each row. */
    const char *name, *about, *why;    /**< On the page, which leaves out a table without a name. */
};

/** The sentence for an event in 'noria log'. In a table, the first row that fits counts. */
struct event_sentence {
    const char *event;        /**< The notification's name; NULL ends a table. */
    const char *leaf, *value; /**< The row fits if the leaf has the value ("*": any); or NULL. */
    const char *text;         /**< A template; {@} is the address with its port. */
};

/** All that is shown of an engine, which defines it in backends/NAME/status/view.c. */
struct view_section {
    const char *container; /**< The path of its top-level container. */
    const char *areas[2];  /**< Of the status, which give its status. The second may be NULL. */
    const char *filter;    /**< A subtree filter for what its tables read. */
    const struct view_table *tables; /**< Ended by one without objects. */
    const char *id, *title;          /**< On the page. */
    const char *command, *summary;   /**< Its command and the line of --help; or NULL. */
    const char *nothing;             /**< What the command says if there is no row. */
    const char *witness; /**< A leaf without which `nothing` is not known to be true; or NULL. */
    const struct event_sentence *sentences; /**< May be NULL. */
};

/** The engines' sections in their order, ended by NULL (backends/registry.cmake). */
extern const struct view_section *const view_registry[];

/** The sections that are no single engine's: servers.c and group.c. */
extern const struct view_section view_servers, view_group;

/** The real servers of virtual servers. */
extern const struct view_table view_real_servers;

/** The view's path of a virtual server, up to its name. */
#define SERVERS_PATH "virtual-servers" VIEW_STEP "virtual-server" VIEW_STEP

/**
 * Find the virtual servers that need a look, where there are too many to read them all.
 * @param[out] names Those of the heaviest faults, each to be freed.
 * @return How many there are.
 */
size_t view_faulty_servers(const struct view_status *node_status, char **names, size_t most);

/** What the table of virtual servers reads of one, behind its name. */
#define FILTER_SERVER                                                                              \
    "<description/><enabled/><order/><address/><port/><protocol/><firewall-mark/><member/>"        \
    "<oper-status/><statistics/><health xmlns=\"urn:noria:yang:noria-health\"><status/></health>"  \
    "<announce xmlns=\"urn:noria:yang:noria-announce\"><oper-status/></announce>"                  \
    "<extra-port/><packet-filter><oper-status/></packet-filter>"
#define FILTER_SERVERS_BEGIN "<virtual-servers xmlns=\"urn:noria:yang:noria-virtual-server\">"
#define FILTER_SERVERS_END "</virtual-servers>"

/** A row. It borrows all that it points to. */
struct view_row {
    const struct view_table *table;
    const struct lyd_node *object, *parts[2];
    bool further; /**< An earlier row has the same parts[0]. */
    struct view_standing standing;
    size_t place;
};

/** Rows. Begin with {0}; free the list. */
struct view_rows {
    struct view_row *list;
    size_t count, room;
    bool failed; /**< Memory has run out. */
};

/** Add the rows that a table has in a tree. @param top A top-level node; may be NULL. */
void view_rows_add(struct view_rows *rows, const struct view_table *table,
                   const struct lyd_node *top, const struct view_status *node_status);

/** Put the rows that need a look first, and those without a fault in their former order. */
void view_rows_sort(struct view_rows *rows);

/** Fill a template in. @param template NULL is "". @return To be freed; NULL: no memory. */
char *view_text(const struct view_row *row, const char *template);

/** The text of a cell. @return As view_text(). */
char *view_cell(const struct view_row *row, const struct view_column *column);

#endif
