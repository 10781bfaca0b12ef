/*
 * Receives the beacons of other members. It uses raw sockets: the corosync of a hung agent still
 * holds the port, and that of the next agent will need it.
 */
#ifndef NORIA_GUARD_BEACONS_H
#define NORIA_GUARD_BEACONS_H

#include <stdbool.h>
#include <stdint.h>

/** Begin to receive the beacons that have a cookie. @return false with errno. */
bool beacons_open(uint64_t cookie);

/** Forget the earlier beacons, and receive for a second. @return Whether any has come. */
bool beacons_receive(void);

/** Whether a beacon of that second has named a service. */
bool beacons_name(uint64_t service);

#endif
