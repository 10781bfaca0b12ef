/*
 * Derives warnings and alarms from the state of the server's certificate, and of the tokens.
 */
#ifndef NORIA_RESTCONF_JUDGE_H
#define NORIA_RESTCONF_JUDGE_H

#include "agent/datastore/lookup.h"
#include "agent/event/judgement.h"

/** The state of the certificate, as input for restconf_judge(). */
struct restconf_observation {
    int64_t now; /**< Nanoseconds since 1970 UTC. */
    int64_t end; /**< When the served certificate expires, in the same unit. 0 if none is served. */
    /** The certificate's file, or NULL for the agent's self-signed certificate. */
    const char *file;
    const char *refusal; /**< Why the current certificate files cannot be used, or NULL. */
    struct entry_list tokens;
    struct agent *agent; /**< Knows which tokens have an alarm already. */
};

/** The table of the faults that restconf_judge() can report. */
extern const struct condition_table restconf_conditions;

/** Add a fault to `judgement` if the certificate or a token expires soon, or new files are
 * unusable. */
void restconf_judge(const struct restconf_observation *seen, struct judgement *judgement);

#endif
