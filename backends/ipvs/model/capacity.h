/*
 * Whether a service of the kernel's table takes new connections. Pure functions; any thread.
 */
#ifndef NORIA_IPVS_CAPACITY_H
#define NORIA_IPVS_CAPACITY_H

#include "backends/ipvs/kernel/service.h"

/** What new clients of a service meet. */
enum ipvs_capacity {
    IPVS_CAPACITY_ROOM,     /**< All are taken. */
    IPVS_CAPACITY_SOME,     /**< Those are refused whose hash leads to the wrong destination. */
    IPVS_CAPACITY_DOUBTFUL, /**< Each destination is full, or between its two thresholds. */
    IPVS_CAPACITY_FULL,     /**< Each destination with a weight is at its limit. */
    IPVS_CAPACITY_NONE,     /**< No destination has a weight. */
    IPVS_CAPACITY_ABSENT,   /**< There is no such service. */
};

/** Judge a service that was read with its destinations. @param service NULL: the table lacks it. */
enum ipvs_capacity ipvs_capacity_of(const struct ipvs_service *service);

#endif
