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
    /** A client is refused if it hashes to a destination that is full or has weight 0. */
    IPVS_CAPACITY_SOME,
    IPVS_CAPACITY_DOUBTFUL, /**< Each destination is full, or between its two thresholds. */
    IPVS_CAPACITY_FULL,     /**< Each destination with a non-zero weight is at its limit. */
    IPVS_CAPACITY_NONE,     /**< No destination has a non-zero weight. */
    IPVS_CAPACITY_ABSENT,   /**< There is no such service. */
};

/**
 * Return whether a service accepts new clients. `service` must include its destinations, and is
 * NULL if the kernel has no such service.
 */
enum ipvs_capacity ipvs_capacity_of(const struct ipvs_service *service);

#endif
