/*
 * Silent real servers: clients begin connections, and the counters show that nothing follows. With
 * nat, no reply comes back. With dr or tun, clients send nothing but SYNs. Checks may well
 * pass, since they come from the director itself. Each comparison of the table (drift.h) looks.
 */
#ifndef NORIA_IPVS_SILENCE_H
#define NORIA_IPVS_SILENCE_H

#include "backends/ipvs/kernel/service.h"
#include "backends/ipvs/model/observation.h"

/** A service of which all real servers that take clients are silent. */
struct ipvs_outage {
    struct ipvs_service_id service;
    uint64_t heard; /**< ipvs_silence_heard() at that time. */
    bool repeated;  /**< Clients repeat their SYNs, so that number rises all the same. */
};

/** Outages, sorted by their service; {0}: none. */
struct ipvs_outages {
    struct ipvs_outage *list; /**< Owned. */
    size_t count, room;
};

/** Silent real servers of a table, and what the last comparison has counted; {0}: none. */
struct ipvs_silence {
    struct ipvs_silent nat, direct; /**< By their method; direct is dr or tun. */
    struct ipvs_outages outages;    /**< The caller may take them. */
    struct ipvs_hearing *hearings; /**< Of destinations that have had connections; sorted. Owned. */
    size_t hearing_count;
};

/**
 * Find silent real servers: only with TCP and SCTP must there be a reply. One thread at a time,
 * and not the core's.
 * @param path Of the namespace, or NULL.
 * @param held As it was read from the kernel, with its counters.
 * @param silence As the last call has left it. For want of memory, it stays so.
 */
void ipvs_silence_find(const char *path, const struct ipvs_table *held,
                       struct ipvs_silence *silence);

/** Free what a silence owns, and empty it. */
void ipvs_silence_clear(struct ipvs_silence *silence);

/** A number that stays the same while all real servers of a service are silent. */
uint64_t ipvs_silence_heard(const struct ipvs_service *service);

/** The outage of a service, or NULL. Borrowed. */
const struct ipvs_outage *ipvs_outages_find(const struct ipvs_outages *outages,
                                            const struct ipvs_service_id *service);

#endif
