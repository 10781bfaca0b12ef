/*
 * Parse the node's status, as the agent reports it, for the noria command and the status page. Also
 * look up the status of single objects in it.
 *
 * This code does not decide what is a fault: everything comes from the agent's conditions, which
 * are its faults and notices. The structs are plain values for use by one thread, and point into
 * the data trees that they were made from.
 */
#ifndef NORIA_VIEW_NODE_STATUS_H
#define NORIA_VIEW_NODE_STATUS_H

#include <libyang/libyang.h>

/**
 * The separator between the names and keys in a path from view_path(). No YANG value can contain
 * this character.
 */
#define VIEW_STEP "\1"

/** The severity that decides how something is displayed, from the least to the most severe. */
enum tone {
    TONE_NONE, /**< The status is unknown. */
    TONE_WELL,
    TONE_NOTED, /**< Not a fault: an operator's order, such as a drain, or a change in progress. */
    TONE_WARNING,
    TONE_CRITICAL,
};

/**
 * One condition in the node's status: either a fault, which the YANG model calls a "reason", or a
 * notice that is not a fault. The const strings point into the data tree or are static, and are
 * never NULL.
 */
struct view_condition {
    enum tone tone;
    bool alarm;
    const char *resource, *area, *kind, *nature, *text;
    /** The state to display. For an entry of the alarm list, it is `kind` without hyphens. */
    char state[48];
    bool worded; /**< `state` came from the agent, and was not derived from `kind`. */
    char *path;  /**< The field `resource`, converted by view_path(). Owned by this struct. */
};

/** The node's status and its conditions (faults and notices). Free it with view_status_free(). */
struct view_status {
    /** The container /noria-alarms:verdict, which holds the node's status, or NULL. */
    const struct lyd_node *node;
    /**
     * `conditions` is complete: the agent has not truncated it, and access control has hidden
     * nothing.
     */
    bool whole;
    struct view_condition *conditions; /**< Ordered with the most severe first. */
    struct view_condition **by_path;
    size_t count, room;
};

/**
 * The status of one object, such as a virtual server, as derived from the node's faults and
 * notices.
 */
struct view_standing {
    /**
     * The object's severity. It includes the faults of the object's descendants, and any ancestor
     * whose state is unknown or is changing.
     */
    enum tone tone;
    /** True if the conditions that were read are certain to include every fault of the object. */
    bool known;
    /**
     * The condition that gives the object's displayed state, or NULL. It is an ancestor's "unknown"
     * condition if there is one, and otherwise the object's most severe condition.
     */
    const struct view_condition *own;
    const struct view_condition *cause; /**< The condition that determines `tone`, or NULL. */
};

/**
 * Fill in a view_status from the agent's data. Each of the three containers may be NULL.
 * @param conditions /noria-alarms:conditions. If given, it replaces the lists in `node`, which may
 *     be truncated.
 * @param alarms /ietf-alarms:alarms. Its active alarms serve as the conditions if `node` has no
 *     status.
 */
void view_status_read(struct view_status *node_status, const struct lyd_node *node,
                      const struct lyd_node *conditions, const struct lyd_node *alarms);

/** Free what a view_status owns, and leave it empty. */
void view_status_free(struct view_status *node_status);

/**
 * Return whether the lists of faults and notices in /noria-alarms:verdict are truncated, and the
 * full lists can be read from /noria-alarms:conditions.
 */
bool view_status_is_cut(const struct lyd_node *node);

/**
 * Convert the status "well", "warning" or "critical" to its severity. Return TONE_NONE for any
 * other text.
 */
enum tone view_tone(const char *status);

/**
 * Return the severity of one area of the node, such as "vrrp". If the agent gives no status, return
 * the severity of the area's worst alarm, or else TONE_NONE.
 * @param area The name of a top-level container, or a path from view_path() below such a container.
 *     NULL means the whole node.
 */
enum tone view_area_tone(const struct view_status *node_status, const char *area);

/**
 * Return the severity of the whole node. If access control hides the alarms from the reader, return
 * TONE_NONE rather than TONE_WELL.
 */
enum tone view_node_tone(const struct view_status *node_status, const struct lyd_node *alarms);

/**
 * Return a one-line summary of the status. The string points into the data tree, or is static.
 * @param tone The result of view_node_tone().
 */
const char *view_headline(const struct view_status *node_status, enum tone tone);

/** Return whether a condition is an operator's order for a tag. */
[[nodiscard]] bool view_is_tag_order(const struct view_condition *condition);

/**
 * Convert a YANG instance path into its node names and key values, each followed by VIEW_STEP.
 * Containers named "status" are left out, so that an object has the same path in the configuration
 * and in the state.
 * @return The path, which the caller frees.
 */
char *view_path(const char *resource);

/**
 * Return whether `path` equals `above` or is a descendant of it. Both are paths from view_path().
 */
bool view_path_is_within(const char *path, const char *above);

/** Return the status of the object with this path, which must be in the form of view_path(). */
struct view_standing view_standing_of(const struct view_status *node_status, const char *path);

#endif
