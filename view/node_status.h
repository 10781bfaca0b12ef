/*
 * The agent's status as the command and the page read it, and what it says of one object.
 *
 * Nothing is judged here: all comes from the agent's conditions. Plain values of one thread, which
 * borrow from the trees that they were made of.
 */
#ifndef NORIA_VIEW_NODE_STATUS_H
#define NORIA_VIEW_NODE_STATUS_H

#include <libyang/libyang.h>
#include <stdbool.h>

/** Separates the names and keys of a view's path. No value of YANG has it. */
#define VIEW_STEP "\1"

/** How something is drawn, the lightest first. */
enum tone {
    TONE_NONE, /**< The status does not tell. */
    TONE_WELL,
    TONE_NOTED, /**< Ordered or pending: no fault. */
    TONE_WARNING,
    TONE_CRITICAL,
};

/** A reason or a note. Texts are borrowed, and never NULL. */
struct view_condition {
    enum tone tone;
    bool alarm;
    const char *resource, *area, *kind, *nature, *text;
    char state[48]; /**< Its word; the kind in words, if the agent names none. */
    bool worded;    /**< The agent has named the word. */
    char *path;     /**< The resource as view_path() gives it. Owned. */
};

/** A status. End it with view_status_free(). */
struct view_status {
    const struct lyd_node *node;       /**< /noria-alarms:verdict, or NULL. */
    bool whole;                        /**< No condition is cut off or hidden. */
    struct view_condition *conditions; /**< The heaviest first. */
    struct view_condition **by_path;
    size_t count, room;
};

/** What a status says of one object. */
struct view_standing {
    enum tone tone; /**< Also by faults below it, and by what is unknown or pending above it. */
    bool known;     /**< The object has no fault that the conditions at hand do not name. */
    const struct view_condition *own;   /**< What is unknown above, else its heaviest; or NULL. */
    const struct view_condition *cause; /**< What gives the tone; or NULL. */
};

/**
 * Read a status. Each of the containers may be NULL.
 * @param conditions /noria-alarms:conditions, which then stands for the status's own lists.
 * @param alarms /ietf-alarms:alarms, whose active alarms stand in if there is no status.
 * @return false for want of memory.
 */
bool view_status_read(struct view_status *node_status, const struct lyd_node *node,
                      const struct lyd_node *conditions, const struct lyd_node *alarms);

/** Free what a status owns, and empty it. */
void view_status_free(struct view_status *node_status);

/** Whether the lists of /noria-alarms:verdict are cut, and /noria-alarms:conditions has more. */
bool view_status_is_cut(const struct lyd_node *node);

/** The tone of "well", "warning" or "critical"; TONE_NONE for any other text. */
enum tone view_tone(const char *status);

/**
 * How an area is. Without a status, that is TONE_NONE unless an alarm says worse.
 * @param area The name of a top-level container, or a view's path below it. NULL: the node.
 */
enum tone view_area_tone(const struct view_status *node_status, const char *area);

/** How the node is for the reader, who is not told that all is well if alarms are hidden. */
enum tone view_node_tone(const struct view_status *node_status, const struct lyd_node *alarms);

/** The status in one line. Borrowed or static. @param tone As view_node_tone() gives it. */
const char *view_headline(const struct view_status *node_status, enum tone tone);

/**
 * An instance path as its names and keys, each followed by VIEW_STEP. Containers named "status" are
 * left out, so that an object has one path in the configuration and in the state.
 * @return To be freed; NULL for want of memory.
 */
char *view_path(const char *resource);

/** Whether a view's path is another one, or lies below it. */
bool view_path_is_within(const char *path, const char *above);

/** Look an object up. @param path As view_path() gives it. */
struct view_standing view_standing_of(const struct view_status *node_status, const char *path);

#endif
