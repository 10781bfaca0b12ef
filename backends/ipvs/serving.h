/*
 * Following the orders serve and stand-by (agent/steering/serving.h): a virtual server enters or
 * leaves the kernel's table, with its addresses, as if a commit had changed "enabled". Core thread.
 */
#ifndef NORIA_IPVS_SERVING_H
#define NORIA_IPVS_SERVING_H

#include "backends/ipvs/director/directors.h"

/** Begin to follow. serving_unfollow() of directors->serving ends that. */
void ipvs_serving_follow(struct ipvs_directors *directors);

#endif
