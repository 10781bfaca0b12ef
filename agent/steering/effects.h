/*
 * Names, in the preview of a commit, each server that an order will keep out, and each that will
 * escape an order. backends/ipvs/effects_servers.c judges who will serve the clients then.
 */
#ifndef NORIA_STEERING_EFFECTS_H
#define NORIA_STEERING_EFFECTS_H

#include "agent/preview/preview.h"

/** The part of the orders in a preview. */
extern const struct preview_part steering_preview;

#endif
