/*
 * Decides the weights with which the kernel's scheduler wrr carries out slow starts.
 *
 * A server's full share is its part of the weights that who_serves() has given. Two laws hold:
 *
 * - Beside warm servers, a cold one gets at most its full share, and half of that in the first
 *   third of its slow start.
 * - No server gets over twice its full share, unless it had that much before.
 *
 * Where too few servers are warm for both, the second law wins. tests/unit/slow_start.c is the
 * table of cases. The functions are pure. Any thread.
 */
#ifndef NORIA_STEERING_SLOW_START_H
#define NORIA_STEERING_SLOW_START_H

#include "agent/steering/who_serves.h"

/** Return whether a server is in its slow start. Call it after who_serves(). */
[[nodiscard]] bool slow_start_is_running(const struct farm *farm);

/**
 * Replace the weights of who_serves() by small ones for wrr. No weight becomes 0.
 * @param[in,out] carriers The most weight that has shared the load since these slow starts began.
 *     It tells what a warm server had before. Pass 0 at first, and then the last call's value.
 * @param[out] shown For each server, its weight on the scale of the configuration.
 */
void slow_start_weigh(struct farm *farm, uint64_t *carriers, uint32_t shown[]);

#endif
