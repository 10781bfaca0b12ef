/*
 * Keeps the virtual addresses of "local-real-server", which are on the loopback, out of ARP. Linux
 * by default uses any of its IPv4 addresses in ARP on any interface. IPv6 needs no such step.
 *
 * A file in the run folder marks each sysctl that the agent has raised, and has its earlier value.
 * So the mark outlives the agent, and disappears at a boot like the value. Core thread.
 */
#ifndef NORIA_IPVS_ARP_H
#define NORIA_IPVS_ARP_H

struct ipvs_engine;

/**
 * Raise net.ipv4.conf.all.arp_ignore to 1 and arp_announce to 2, in a director's namespace. Higher
 * values stay. Call it before an address is put on the loopback. It also tries to set accept_local,
 * so that the node's own clients get the replies that other real servers send from that address.
 * @return 0 or an errno.
 */
int ipvs_arp_hide_loopback(const struct ipvs_engine *engine);

/**
 * Undo ipvs_arp_hide_loopback(), unless the loopback still has an address that needs it. A value
 * that somebody has changed since then stays. Failures are logged, and the next call tries again.
 * @param requests A route socket of the director's namespace.
 */
void ipvs_arp_restore(const struct ipvs_engine *engine, int requests);

#endif
