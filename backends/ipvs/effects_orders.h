/*
 * Names, in the preview of a commit, each server that an order will keep out, and each that will
 * escape an order. effects_servers.h judges who will serve the clients then.
 */
#ifndef NORIA_IPVS_EFFECTS_ORDERS_H
#define NORIA_IPVS_EFFECTS_ORDERS_H

#include "agent/preview/preview.h"

/** The part of the orders in a preview. */
extern const struct preview_part ipvs_order_effects;

#endif
