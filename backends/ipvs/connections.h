/*
 * Lists the kernel's connection table (/proc/net/ip_vs_conn). The file is read as a stream, so only
 * the listed connections use memory. Any thread.
 */
#ifndef NORIA_IPVS_CONNECTIONS_H
#define NORIA_IPVS_CONNECTIONS_H

#include "backends/ipvs/director/engine.h"

/**
 * List the connections that a call of show-connections asks for.
 * @param engine The director's engine, which may be down.
 */
enum outcome ipvs_list_connections(struct ipvs_engine *engine, struct backend_call *call);

#endif
