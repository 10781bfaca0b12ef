/*
 * Derives conditions from the state of the server's certificate. The judge is pure.
 */
#ifndef NORIA_RESTCONF_JUDGE_H
#define NORIA_RESTCONF_JUDGE_H

#include "agent/event/judgement.h"

/** The state of the certificate, as input for the judge. */
struct restconf_observation {
    int64_t now; /**< Nanoseconds since 1970 UTC. */
    int64_t end; /**< When the served certificate expires, in the same unit. 0 if none is served. */
    const char *file;    /**< The certificate's file, or NULL if it is the agent's own. */
    const char *refusal; /**< Why the current certificate files cannot be used, or NULL. */
};

/** The kinds of conditions. */
extern const struct condition_table restconf_conditions;

/** Add conditions if the certificate expires soon, or its new files are unusable. */
void restconf_judge(const struct restconf_observation *seen, struct judgement *judgement);

#endif
