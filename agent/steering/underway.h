/*
 * The changes that have passed their guards, and are not in force yet. Each further guard counts
 * them, so that two changes cannot take the last server together. Core thread.
 */
#ifndef NORIA_STEERING_UNDERWAY_H
#define NORIA_STEERING_UNDERWAY_H

#include "agent/steering/target.h"

struct snapshot;
struct steering;

/**
 * Note that a member is about to take the servers of a target out.
 * @param target From target_to_json(). The function takes a reference.
 */
void underway_claim(struct steering *steering, uint32_t member, json_int_t serial, json_t *target);

/** Note that this order is in force now, or was refused. */
void underway_release(struct steering *steering, uint32_t member, json_int_t serial);

/** Return whether an order that is under way takes this real server or sorry server out. */
[[nodiscard]] bool underway_takes_out(const struct steering *steering, const struct lyd_node *node);

/**
 * Note that a commit has passed the guard of refuse-loss, and is about to begin. The note ends with
 * the next commit of a virtual server, or after some seconds.
 * @param target The commit's result. The function takes a reference. nullptr ends the note.
 */
void underway_expect_commit(struct agent *agent, struct snapshot *target);

/**
 * Return a virtual server as a commit under way will leave it. The result is borrowed, and nullptr
 * if no such commit changes the virtual server.
 */
[[nodiscard]] const struct lyd_node *underway_find_server(const struct steering *steering,
                                                          const char *name);

/** Forget all that is under way. */
void underway_clear(struct steering *steering);

#endif
