/*
 * The part of a transaction that concerns one director: the entries that it changes, and the
 * operations that apply it. Core thread.
 */
#ifndef NORIA_IPVS_PART_H
#define NORIA_IPVS_PART_H

#include "backends/ipvs/director/engine.h"
#include "backends/ipvs/director/tuning.h"

/** One director's part of a transaction. With only `engine` set, it changes nothing. */
struct ipvs_part {
    struct ipvs_engine *engine; /**< One reference. */
    /**
     * The old versions of the changed virtual servers that this director has served. The array is
     * owned, and the entries are borrowed.
     */
    const struct entry **before;
    size_t before_count;
    size_t before_room;
    /**
     * The new versions of the changed virtual servers that this director will serve. Ownership is
     * as for `before`.
     */
    const struct entry **after;
    size_t after_count;
    size_t after_room;

    bool places; /**< The change concerns the addresses of placement.h. */
    bool tuned;  /**< The director's own configuration, or a keep-connections, is changed. */
    struct director_setup director_before; /**< The old configuration, if it used this engine. */
    struct director_setup director_after;  /**< The new one, if it will use this engine. */

    bool absent; /**< Nothing is to do: there is no namespace, or no ip_vs to delete from. */
    /** The IPVS services that the changed virtual servers need after the commit. */
    struct ipvs_table desired;
    /**
     * The kernel's current state of the IPVS services that the changed virtual servers have, before
     * or after the commit.
     */
    struct ipvs_table held;
    struct ipvs_operations operations;
    struct ipvs_tuning tuning;

    uint64_t generation; /**< The value of engine->generation when the operations were planned. */
    /** The change counter of agent/steering when the operations were planned. */
    uint64_t steering;
};

/** Add the old version of a changed virtual server that this director has served so far. */
void ipvs_part_add_before(struct ipvs_part *part, const struct entry *entry);

/** Add the new version of a changed virtual server that this director is going to serve. */
void ipvs_part_add_after(struct ipvs_part *part, const struct entry *entry);

/**
 * Compare a transaction's changes for one director with the kernel, and plan the IPVS operations.
 * This replaces any earlier plan.
 * @return REFUSED as for ipvs_desired(), or FAILED if the director is down.
 */
enum outcome ipvs_part_plan(struct ipvs_part *part, struct error *err);

/**
 * Run the planned IPVS operations. They are first planned again if the kernel's table, the check
 * results or the operators' overrides have changed meanwhile. On failure, the completed operations
 * are rolled back.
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

/** Free the contents of a struct ipvs_part, and leave it empty. */
void ipvs_part_clear(struct ipvs_part *part);

#endif
