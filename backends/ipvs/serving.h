/*
 * Carries out an operator's commands "serve" and "stand-by" (agent/steering/serving.h). A virtual
 * server and its addresses are added to or removed from the kernel, as if a commit had changed
 * "enabled". Core thread.
 */
#ifndef NORIA_IPVS_SERVING_H
#define NORIA_IPVS_SERVING_H

#include "backends/ipvs/director/directors.h"

/**
 * Subscribe to the operators' commands "serve" and "stand-by". To stop, call serving_unfollow() on
 * directors->serving.
 */
void ipvs_serving_follow(struct ipvs_directors *directors);

#endif
