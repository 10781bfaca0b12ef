/*
 * Cleans up the IPVS services of a commit that was interrupted after creating them, but before its
 * configuration was stored. Such services are called unsettled.
 *
 * If the agent is killed at that point, the kernel keeps services that no configuration names, and
 * the agent normally leaves unknown services alone when it starts. So a commit lists the services
 * that it is about to create in a file in the run folder, and removes the file at its end, whatever
 * the outcome. A file that is found at start-up therefore comes from a killed agent. Its services
 * are removed from the kernel, unless the running configuration has them. Like the kernel's table,
 * the files do not survive a reboot. Core thread.
 */
#ifndef NORIA_IPVS_UNSETTLED_H
#define NORIA_IPVS_UNSETTLED_H

#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/part.h"

/**
 * Record in a file the IPVS services that a commit is about to create, so that they can be removed
 * if the agent is killed.
 * @param parts The commit's changes, one element for each director.
 * @return A number for ipvs_unsettled_forget(), or 0 if there was nothing to record.
 */
unsigned ipvs_unsettled_note(struct ipvs_directors *directors, const struct ipvs_part *parts,
                             size_t count);

/** Remove a record of ipvs_unsettled_note(), because its commit has ended. */
void ipvs_unsettled_forget(const struct ipvs_directors *directors, unsigned number);

/**
 * Remove the services of commits that a killed agent left unfinished. Call it once, before any
 * commit.
 */
void ipvs_unsettled_remove(const struct ipvs_directors *directors);

#endif
