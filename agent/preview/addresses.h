/* What a preview learns from the members' interfaces, and from this node's links. Core thread. */
#ifndef NORIA_PREVIEW_ADDRESSES_H
#define NORIA_PREVIEW_ADDRESSES_H

#include "agent/node/neighbours.h"
#include "agent/preview/preview.h"

/** Return true only if preview->member is known to lack an interface. The name may be NULL. */
bool preview_lacks_interface(const struct preview *preview, const char *interface);

/** Return true only if preview->member is known to lack an address, given in canonical form. */
bool preview_lacks_address(const struct preview *preview, const char *address);

/** Add a loss if the leaf prefix-length of `setting` takes in more than a network of this node. */
void preview_check_prefix(struct preview *preview, const struct lyd_node *setting,
                          const char *address);

/**
 * Note a new virtual address, for preview_probe(). The arguments are borrowed.
 * @param takes_own The engine would also take the address if this node has it, which is a loss.
 */
void preview_new_address(struct preview *preview, const struct lyd_node *setting,
                         const char *address, const char *interface, bool takes_own);

/** Add a loss for each new address that has answered. With `again`, send further probes. */
void preview_probe(struct preview *preview, struct neighbours *neighbours, bool again);

#endif
