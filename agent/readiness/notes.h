/*
 * Notes: what an engine tells the same engine on the other members about one service.
 *
 * A note is a number whose meaning the engine defines. It travels in the part "notes" of the
 * member's report, so followers of readiness hear of each change. Core thread.
 */
#ifndef NORIA_READINESS_NOTES_H
#define NORIA_READINESS_NOTES_H

#include "agent/readiness/readiness.h"

/** Set this node's note on a service. The value 0 removes the note. */
void readiness_set_note(struct agent *agent, enum service_kind kind, const char *name,
                        unsigned note);

/**
 * Return another member's note on a service. It is 0 if there is none, or if the member is away or
 * sends no report.
 */
unsigned readiness_member_note(const struct agent *agent, const char *member,
                               enum service_kind kind, const char *name);

#endif
