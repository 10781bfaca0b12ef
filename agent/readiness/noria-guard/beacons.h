/*
 * Receives the beacons of other members. It uses raw sockets, because the corosync of a hung agent
 * still holds the UDP port, and the next agent's corosync will need it.
 */
#ifndef NORIA_GUARD_BEACONS_H
#define NORIA_GUARD_BEACONS_H

#include <stdbool.h>
#include <stdint.h>

/**
 * Start receiving the beacons that carry the given cookie. On failure, return false with errno set.
 */
bool beacons_open(uint64_t cookie);

/** Discard the earlier beacons, and receive new ones for one second. Return whether any arrived. */
bool beacons_receive(void);

/** Whether a beacon received by the last beacons_receive() listed the service. */
bool beacons_name(uint64_t service);

#endif
