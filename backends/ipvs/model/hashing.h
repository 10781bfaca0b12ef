/*
 * Makes the hashing schedulers avoid destinations that cannot take a client. The function is pure.
 * Any thread.
 */
#ifndef NORIA_IPVS_HASHING_H
#define NORIA_IPVS_HASHING_H

#include "backends/ipvs/kernel/service.h"

/**
 * Change the flags or the scheduler of a desired service, so that the kernel skips destinations
 * that have weight 0 or are at their upper threshold.
 */
void ipvs_hashing_adapt(struct ipvs_service *service);

#endif
