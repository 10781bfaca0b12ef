/*
 * The generator's internal interface, shared by the files that write parts of keepalived.conf(5).
 * Any thread.
 */
#ifndef NORIA_VRRP_GENERATION_H
#define NORIA_VRRP_GENERATION_H

#include <stdio.h>

#include "backends/vrrp/model/generate.h"

/** The state of one run of the generator. */
struct generation {
    const struct schema *schema;
    const struct snapshot *snapshot;
    const char *folder;
    /** The instances to write, or NULL for the whole configuration. */
    const struct vrrp_slice *slice;
    const struct vrrp_memo *memo; /**< The cache from the previous run, or NULL. */
    struct vrrp_memo next;        /**< The cache that this run builds. */
    struct vrrp_host host;
    /**
     * The text is for `keepalived -t`, so hooks are written without the wrapper noria-hook, and
     * keepalived checks the operator's programs themselves.
     */
    bool tried;
    struct vrrp_members members;
    FILE *out;
    size_t instances;
    bool agent_tracked; /**< An instance or group tracks the agent. */
};

/** Maps a YANG leaf to its keyword in keepalived.conf. */
struct vrrp_keyword {
    const char *leaf;
    const char *keyword;
};

/** Return whether a node's schema name is `name`. */
bool vrrp_is_child(const struct lyd_node *node, const char *name);

/** The buffer size for an interface name. */
#define VRRP_INTERFACE_ROOM 16

/**
 * Write the name of an instance's ipvlan interface into `name`. The agent always gives keepalived a
 * name, because without one keepalived puts the addresses on the underlying interface.
 * @return `name`, or NULL if the instance has no ipvlan.
 */
const char *vrrp_ipvlan_of(const struct lyd_node *instance, char name[VRRP_INTERFACE_ROOM]);

/**
 * Find the instances of the YANG list at `path` in the snapshot, where they are contiguous. Return
 * the index of the first, and store their number in *count.
 */
size_t vrrp_range_of(const struct generation *generation, const char *path, size_t *count);

/**
 * In a text for `keepalived -t`, write a comment that names the setting of the next line, such as
 * "# instance web preempt hold-time". A complaint about the line then finds the setting. The
 * functions below mark their lines. Another line needs a mark, unless its keyword is the name of a
 * leaf in its block.
 * @param leaf A path below `node`, or NULL for the node itself.
 */
void vrrp_mark(const struct generation *generation, const struct lyd_node *node, const char *leaf);

/** Write a line for a setting: its mark, four spaces, the formatted text, and a newline. */
void vrrp_write_line(const struct generation *generation, const struct lyd_node *node,
                     const char *leaf, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/** Write the line 'keyword seconds' for a time of vrrp_microseconds(), unless the time is 0. */
void vrrp_write_time(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf);

/** Write the line 'keyword value' if the leaf exists. */
void vrrp_write_word(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf);

/** Like vrrp_write_word(), for a number of seconds. Nothing is written for 0. */
void vrrp_write_seconds(const struct generation *generation, const char *keyword,
                        const struct lyd_node *node, const char *leaf);

/** Like vrrp_write_word(), but quote the value. */
void vrrp_write_quoted(const struct generation *generation, const char *keyword,
                       const struct lyd_node *node, const char *leaf);

/** Write the command and the user of a tracked script. The helper noria-hook runs the command. */
void vrrp_write_script(const struct generation *generation, const struct lyd_node *node);

/**
 * Like vrrp_write_quoted(), but for a notify command, whose exit status keepalived ignores. The
 * command is wrapped in the helper noria-hook, which runs it and reports the result.
 */
void vrrp_write_hook(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf);

/** Write the line 'keyword' if the leaf is true. */
void vrrp_write_flag(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf);

/**
 * Write the line 'keyword value' for each entry of `words` whose leaf exists. The table ends with
 * {0}.
 */
void vrrp_write_words(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *words);

/** Append ' keyword value' to the current line for each entry of `parts` whose leaf exists. */
void vrrp_write_parts(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *parts);

/** Append ' keyword' to the current line for each entry of `flags` whose leaf is true. */
void vrrp_write_flags(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *flags);

/**
 * Write a block named `block`, and call `write` inside it for each entry of the list `list` below
 * `node`. If the list is empty, nothing is written.
 */
void vrrp_write_each(const struct generation *generation, const struct lyd_node *node,
                     const char *list, const char *block,
                     void (*write)(const struct generation *, const struct lyd_node *));

/** Call `write` for each entry of the list at `path`. */
void vrrp_write_list(const struct generation *generation, const char *path,
                     void (*write)(const struct generation *, const struct lyd_node *));

/** Like vrrp_write_list(), but within a top-level block. An empty list gives no block. */
void vrrp_write_block(const struct generation *generation, const char *path, const char *block,
                      void (*write)(const struct generation *, const struct lyd_node *));

/* generate_tracked.c: the tracked objects, and the references to them in instances and groups. */

/**
 * Write the definitions of the tracked scripts, files, processes and BFD sessions, and of the
 * agent's own files.
 */
void vrrp_write_tracked(const struct generation *generation);

/**
 * Write the blocks that list what an instance or a group tracks.
 * @param order The kind of the tracked file through which the agent changes the priority:
 *     VRRP_ORDER or VRRP_GROUP_ORDER (files.h).
 * @param weighted Whether that file's value is added to the priority. If not, the file gets weight
 *     0.
 */
void vrrp_write_tracking(const struct generation *generation, const struct lyd_node *node,
                         const char *order, bool weighted);

/** Write the definition of a tracked file through which the agent passes a value to keepalived. */
void vrrp_write_own_file(const struct generation *generation, const char *kind, const char *name);

/*
 * generate_placed.c: addresses, routes and rules, both those that an instance installs as master
 * and static ones.
 */

/** Write the addresses, routes and rules of an instance. */
void vrrp_write_placed(const struct generation *generation, const struct lyd_node *node);

/** Write the static addresses, routes and rules, and the groups that track them. */
void vrrp_write_static(const struct generation *generation);

/* generate_globals.c */

/** Write the global settings, which belong to no instance or group. */
void vrrp_write_globals(const struct generation *generation);

#endif
