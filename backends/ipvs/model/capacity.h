/*
 * Works out whether a service in the kernel's table accepts new connections. The functions are
 * pure. Any thread.
 */
#ifndef NORIA_IPVS_CAPACITY_H
#define NORIA_IPVS_CAPACITY_H

#include "backends/ipvs/kernel/service.h"

/** Whether a service accepts new clients. */
enum ipvs_capacity {
    IPVS_CAPACITY_ROOM, /**< All clients are accepted. */
    IPVS_CAPACITY_SOME, /**< Clients that hash to a full or unweighted destination are refused. */
    IPVS_CAPACITY_DOUBTFUL, /**< Each destination is full, or between its two thresholds. */
    IPVS_CAPACITY_FULL,     /**< Each destination with a non-zero weight is at its limit. */
    IPVS_CAPACITY_NONE,     /**< No destination has a non-zero weight. */
    IPVS_CAPACITY_ABSENT,   /**< There is no such service. */
};

/** Return the capacity of a service, read with its destinations. NULL means that it is missing. */
enum ipvs_capacity ipvs_capacity_of(const struct ipvs_service *service);

#endif
