/*
 * The agent's side of noria-guard, which gives up routes and addresses with track-readiness
 * when the agent is dead or hangs. A guard runs only while another member could serve in this
 * node's place. Core thread.
 */
#ifndef NORIA_IPVS_GUARD_H
#define NORIA_IPVS_GUARD_H

struct ipvs_engine;
struct ipvs_guard;

/** Begin, and end the guard of an earlier agent. @return NULL for want of memory. */
struct ipvs_guard *ipvs_guard_begin(struct ipvs_engine *engine);

/** Routes, addresses or the members' readiness have changed: instruct the guard anew, soon. */
void ipvs_guard_review(struct ipvs_guard *guard);

/** End, and free it while the loop runs out. The process goes on, and acts. NULL is legal. */
void ipvs_guard_end(struct ipvs_guard *guard);

#endif
