/*
 * Collects what a change of the configuration would do to clients, on each member of the device
 * group. A preview belongs to the thread that begins it. No function here fails.
 */
#ifndef NORIA_PREVIEW_PREVIEW_H
#define NORIA_PREVIEW_PREVIEW_H

#include <jansson.h>

#include "agent/core/agent.h"
#include "agent/group/group.h"
#include "agent/node/addresses.h"

/** The kinds of effects, as yang/noria-preview.yang describes them. */
enum effect_kind {
    EFFECT_UNSERVED,
    EFFECT_RESTART,
    EFFECT_MOVE,
    EFFECT_FORWARDING,
    EFFECT_IN_USE,
    EFFECT_NO_INTERFACE,
    EFFECT_NONE,
    EFFECT_OTHER,
    EFFECT_CUT,
    EFFECT_REFUSED,
    EFFECT_NOT_REDUNDANT,
};

/** One effect of the change. */
struct effect {
    enum effect_kind kind;
    bool loss;
    const struct lyd_node *setting; /**< Valid until preview_end(). */
    char *text;                     /**< Owned. */
    unsigned members;               /**< Where it happens: a bit for each index of a member. */
};

/** An entry before and after the change, on one member. NULL means absent or disabled. */
struct preview_change {
    const struct lyd_node *before, *after;
};

/** The working state of a preview. Engines only read its fields. */
struct preview {
    struct agent *agent;
    const struct snapshot *before, *after; /**< With the settings of all members. Borrowed. */
    struct group_member members[GROUP_MEMBERS_MAX]; /**< Outside a group, this node alone. */
    size_t member_count;
    size_t self;   /**< The index of this node. */
    size_t member; /**< The index of the member for which an engine is asked. */
    struct effect *effects;
    size_t count, room;
    /* The other fields are private to agent/preview, and owned. */
    struct change *changes; /**< The entries that change, themselves or by a member's row. */
    size_t change_count, change_room;
    struct hash_table versions;    /**< Keeps the results of preview_node(). */
    struct new_address *addresses; /**< The addresses to probe. */
    size_t address_count, address_room;
    struct node_addresses links; /**< The node's addresses, read on first use. */
    json_t *known;    /**< Maps a text to its effect's index, or to null if it is no news. */
    uint64_t ordered; /**< See readiness_ordered_entries(). */
    unsigned alike;   /**< Further members that get the effects on `member`, a bit each. */
    bool recalls;     /**< Effects are those of the old configuration, and so no news. */
};

/** What an engine adds to a preview. Each field but `path` may be NULL. */
struct preview_part {
    const char *path; /**< The engine's list; with `operation`, its top-level container. */
    /** Add the effects of the list's changes on preview->member. Core thread. */
    void (*compare)(struct preview *preview, const struct preview_change *changes, size_t count);
    /** Add the settings of an enabled entry that cannot act on preview->member. Any thread. */
    void (*review)(struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *node);
    /** Neither function depends on the member, so members with the same entries share one call. */
    bool is_uniform;
    /** A list whose entries apply to those of `path` that their leaf-list "member" names. */
    const char *groups;
    /** The path of the engine's own rpc for previews, and an input of it to set to true. */
    const char *operation, *flag;
    /** Add the effects that the rpc's reply tells. `top` is the container. Core thread. */
    void (*translate)(struct preview *preview, const struct lyd_node *top,
                      const struct lyd_node *reply);
    const struct preview_part *next; /**< The part for another list of the same engine. */
};

/** Find the effects of a change between valid configurations, without waiting. Core thread. */
void preview_begin(struct preview *preview, struct agent *agent, const struct snapshot *before,
                   const struct snapshot *after);

/**
 * Find all settings that cannot act on this node. Any thread.
 * @param snapshot In a group, the result of agent_configured(); otherwise that of agent_intended().
 */
void preview_begin_review(struct preview *preview, struct agent *agent,
                          const struct snapshot *snapshot);

/** Free what a preview owns. It may be all zero. */
void preview_end(struct preview *preview);

/**
 * Return a member's version of a snapshot's entry, which is valid until preview_end(). Return NULL
 * if `entry` is NULL or absent on that member, or is disabled and has no order.
 */
const struct lyd_node *preview_node(struct preview *preview, const struct snapshot *snapshot,
                                    const struct entry *entry, size_t member);

/**
 * Add an effect on preview->member. Effects with equal texts are one effect.
 * @param loss It is dropped if the setting's service serves nobody now. Core thread, if true.
 * @param setting A node in an entry's tree. Whoever may read that entry gets the text.
 */
void preview_add(struct preview *preview, enum effect_kind kind, bool loss,
                 const struct lyd_node *setting, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/** Return a node's child as the setting of an effect, or the node if its tree lacks that child. */
const struct lyd_node *preview_setting(const struct lyd_node *node, const char *name);

#endif
