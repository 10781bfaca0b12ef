/*
 * Silent real servers: the kernel forwards clients' packets to them by nat, and no reply comes
 * back. Their checks may well pass, since these come from the director itself: then the way of the
 * replies is wrong. What is found with each comparison of the table (drift.h) is an alarm of the
 * director, "replies-missing".
 */
#ifndef NORIA_IPVS_SILENCE_H
#define NORIA_IPVS_SILENCE_H

#include "backends/ipvs/kernel/service.h"

struct ipvs_engine;

/** Silent real servers of a table, and what the last comparison has counted; {0}: none. */
struct ipvs_silence {
    size_t count;
    size_t outages;  /**< Services of which all real servers that take clients are silent. */
    char text[1024]; /**< The first of them. */
    struct ipvs_hearing *hearings; /**< Of destinations that have had connections; sorted. Owned. */
    size_t hearing_count;
};

/**
 * Find silent real servers: only with TCP must there be a reply. One thread at a time.
 * @param held As it was read from the kernel, with its counters.
 * @param silence As the last call has left it. For want of memory, it stays so.
 */
void ipvs_silence_find(const struct ipvs_table *held, struct ipvs_silence *silence);

/** Free what a silence owns, and empty it. */
void ipvs_silence_clear(struct ipvs_silence *silence);

/** Raise the alarm, or clear it. Core thread. */
void ipvs_silence_tell(struct ipvs_engine *engine, const struct ipvs_silence *silence);

#endif
