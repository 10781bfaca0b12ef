/* The addresses that move with a VRRP instance. Any thread. */
#ifndef NORIA_NODE_VRRP_ADDRESSES_H
#define NORIA_NODE_VRRP_ADDRESSES_H

#include "agent/datastore/entry.h"

/** Loop over both lists of addresses of an instance. 'break' ends only the current list. */
#define EACH_VRRP_ADDRESS(INSTANCE, ENTRY)                                                         \
    for (int ENTRY##_list = 0; ENTRY##_list < 2; ENTRY##_list++)                                   \
        CHILDREN(INSTANCE, ENTRY##_list ? "excluded-address" : "virtual-address", ENTRY)

#endif
