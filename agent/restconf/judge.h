/*
 * The judge of the server's certificate. Pure.
 */
#ifndef NORIA_RESTCONF_JUDGE_H
#define NORIA_RESTCONF_JUDGE_H

#include "agent/event/judgement.h"

/** What was seen. */
struct restconf_observation {
    int64_t now;         /**< Nanoseconds since 1970 UTC. */
    int64_t end;         /**< Of the certificate that is served, likewise; 0: none is. */
    const char *file;    /**< Its file; NULL: it is the agent's own. */
    const char *refusal; /**< Why the files that are there now are not used, or NULL. */
};

/** The kinds of conditions. */
extern const struct condition_table restconf_conditions;

/** Judge. */
void restconf_judge(const struct restconf_observation *seen, struct judgement *judgement);

#endif
