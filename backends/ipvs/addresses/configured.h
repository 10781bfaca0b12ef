/*
 * What the configuration says about an address of an interface: how "bind-address" wants it, and
 * whether VRRP takes it over.
 */
#ifndef NORIA_IPVS_ADDRESSES_CONFIGURED_H
#define NORIA_IPVS_ADDRESSES_CONFIGURED_H

#include "backends/ipvs/kernel/rtnetlink.h"
#include "backends/ipvs/kernel/service.h"

struct agent;
struct snapshot;

/**
 * Return the address that a virtual server's "bind-address" or "local-real-server" wants for a
 * service. Any thread.
 */
struct ipvs_address ipvs_address_bound(const struct lyd_node *server,
                                       const struct ipvs_service_id *id);

/**
 * Return whether an address of the agent has to stay although no virtual server binds it any more.
 * That is so while a VRRP instance that may be master here wants the same address, with the same
 * settings. keepalived takes the address for its own, and removes it at a fail-over.
 *
 * With other settings, the address has to go before keepalived adds its copy: a master steps down
 * when it sees that one of its addresses is removed, whatever the prefix length. Core thread.
 * @param address An address in the agent's own namespace.
 */
bool ipvs_address_passes_to_vrrp(const struct agent *agent, const struct snapshot *running,
                                 const struct ipvs_address *address);

#endif
