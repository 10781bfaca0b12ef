/*
 * Decides when a director asks for the connection table, and when it sends its own (README.md).
 * This concerns only the director "main", and only sync daemons that belong to VRRP instances. The
 * exchange serves agent/steering/connection_table.h. Core thread.
 */
#ifndef NORIA_IPVS_SYNC_EXCHANGE_H
#define NORIA_IPVS_SYNC_EXCHANGE_H

struct ipvs_directors;
struct sync_exchange;

/**
 * Follow the configuration and the VRRP roles from now on. Call it after ipvs_steered_begin(): the
 * later follower hears of a role first, and the exchange may delay the switch of the daemons.
 * @return To be ended with sync_exchange_end(), before the engines are closed.
 */
struct sync_exchange *sync_exchange_begin(struct ipvs_directors *directors);

/** Free the exchange. A master first sends its table, since the node may be shutting down. */
void sync_exchange_end(struct sync_exchange *exchange);

#endif
