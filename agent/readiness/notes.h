/*
 * Lets an engine publish one number per service, called a note, to the same engine on the other
 * members.
 *
 * The engine defines what the number means. The note is sent under the key "notes" of the member's
 * readiness report, so subscribers (readiness_follow()) are notified of each change. Core thread.
 */
#ifndef NORIA_READINESS_NOTES_H
#define NORIA_READINESS_NOTES_H

#include "agent/readiness/readiness.h"

/**
 * Publish an engine-defined number (a note) about a service to the other members. The value 0
 * removes the note.
 */
void readiness_set_note(struct agent *agent, enum service_kind kind, const char *name,
                        unsigned note);

/**
 * Return the number that another member has published about a service with readiness_set_note().
 * Return 0 if it has published none, is absent, or sends no readiness report.
 */
unsigned readiness_member_note(const struct agent *agent, const char *member,
                               enum service_kind kind, const char *name);

#endif
