/*
 * Who may see the differences that a join or a sync lists.
 */
#ifndef NORIA_REPLICA_VISIBILITY_H
#define NORIA_REPLICA_VISIBILITY_H

struct agent;
struct origin;
struct text;

/**
 * Replace the lines with a short notice, unless the user may read the whole configuration. Core
 * thread.
 * @param origin The user's request, or NULL for the agent itself.
 */
void replica_hide_differences(struct agent *agent, const struct origin *origin, struct text *lines);

#endif
