/*
 * The part of a commit's preview that asks who would serve a virtual server's clients.
 */
#ifndef NORIA_IPVS_EFFECTS_SERVERS_H
#define NORIA_IPVS_EFFECTS_SERVERS_H

#include "agent/preview/preview.h"

/**
 * Add what clients lose by a change of the real servers, the sorry servers or the quorum. It goes
 * by this node's check results and orders. Core thread.
 * @param change A virtual server, and the one that takes its address and port over.
 */
void ipvs_compare_servers(struct preview *preview, struct preview_change change);

/** Return whether sorry servers would get the clients even if all checks passed. Any thread. */
[[nodiscard]] bool ipvs_leaves_only_sorry_servers(const struct lyd_node *server);

#endif
