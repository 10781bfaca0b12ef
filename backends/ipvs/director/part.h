/*
 * The part of a transaction that concerns one director: the entries that it changes, and the
 * operations that apply it. Core thread.
 */
#ifndef NORIA_IPVS_PART_H
#define NORIA_IPVS_PART_H

#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/director/leaving.h"
#include "backends/ipvs/director/tuning.h"

/** One director's part of a transaction. With only `engine` set, it changes nothing. */
struct ipvs_part {
    struct ipvs_engine *engine; /**< One reference. */
    /**
     * The changed entries that were served here. The array is owned, and the entries are borrowed.
     */
    const struct entry **before;
    size_t before_count;
    size_t before_room;
    /** The changed entries that will be served here. Ownership is as for `before`. */
    const struct entry **after;
    size_t after_count;
    size_t after_room;

    bool places; /**< A changed entry has or had "bind-address". */
    bool tuned;  /**< The director's own entry is changed. */
    /** The director's old entry, if it used this engine. Borrowed. */
    const struct entry *director_before;
    /** The director's new entry, if it will use this engine. Borrowed. */
    const struct entry *director_after;

    bool absent;               /**< The namespace does not exist, so there is nothing to do. */
    struct ipvs_table desired; /**< The services that the changed entries want after the commit. */
    /** The kernel's state of the services that the old or new entries name. */
    struct ipvs_table held;
    struct ipvs_operations operations;
    struct ipvs_tuning tuning;
    struct ipvs_leavers leavers; /**< The removed real servers that stay while they drain. */
    uint64_t generation; /**< The generation of the kernel's table when the plan was made. */
    uint64_t steering;   /**< The generation of agent/steering when the plan was made. */
};

/** Add a changed entry that this director has served so far. Return DONE or FAILED. */
enum outcome ipvs_part_add_before(struct ipvs_part *part, const struct entry *entry,
                                  struct error *err);

/** Add a changed entry that this director is going to serve. Return DONE or FAILED. */
enum outcome ipvs_part_add_after(struct ipvs_part *part, const struct entry *entry,
                                 struct error *err);

/**
 * Compare the part with the kernel, and plan its operations. This replaces any earlier plan.
 * @return REFUSED as for ipvs_desired(), or FAILED if the director is down.
 */
enum outcome ipvs_part_plan(struct ipvs_part *part, struct error *err);

/**
 * Apply the plan. It is first made again if the table, check results or orders have changed
 * meanwhile. On failure, the completed operations are rolled back.
 * @return DONE or FAILED.
 */
enum outcome ipvs_part_apply(struct ipvs_part *part, struct error *err);

/**
 * Roll back the completed operations in reverse order. Failures are logged and do not stop it.
 * @return The number of failures. `err` describes the first.
 */
size_t ipvs_part_take_back(struct ipvs_part *part, struct error *err);

/** Return whether the kernel's table has been changed since the plan was made. */
bool ipvs_part_is_stale(const struct ipvs_part *part);

/** Free what a part owns, and empty it. */
void ipvs_part_clear(struct ipvs_part *part);

#endif
