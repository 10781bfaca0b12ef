/*
 * Schedulers that hash, and destinations that cannot take a client. A pure function; any thread.
 */
#ifndef NORIA_IPVS_HASHING_H
#define NORIA_IPVS_HASHING_H

#include "backends/ipvs/kernel/service.h"

/**
 * Change the flags or the scheduler of a desired service, so that the kernel passes over its
 * destinations with weight 0, and over those at their upper threshold.
 */
void ipvs_hashing_adapt(struct ipvs_service *service);

#endif
