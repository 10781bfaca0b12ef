/*
 * Access control for the list of configuration differences that a join or the rpc sync-from
 * returns.
 */
#ifndef NORIA_REPLICA_VISIBILITY_H
#define NORIA_REPLICA_VISIBILITY_H

struct agent;
struct origin;
struct text;

/**
 * Replace `lines`, a list of configuration differences, with a short notice, unless the user may
 * read the whole configuration. Core thread.
 * @param origin Identifies the user, or is NULL for the agent itself.
 */
void replica_hide_differences(struct agent *agent, const struct origin *origin, struct text *lines);

#endif
