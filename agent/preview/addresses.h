/* What a preview learns from the members' interfaces, and from this node's links. Core thread. */
#ifndef NORIA_PREVIEW_ADDRESSES_H
#define NORIA_PREVIEW_ADDRESSES_H

#include "agent/node/neighbours.h"
#include "agent/preview/preview.h"

/** Return true only if preview->member is known to lack an interface. The name may be NULL. */
bool preview_lacks_interface(const struct preview *preview, const char *interface);

/**
 * Add an effect if the leaf `source` has an address from which preview->member cannot send. Of
 * another member, only an address of this node is known to be wrong.
 * @param what The packets, as the subject of a sentence.
 */
void preview_check_source(struct preview *preview, const struct lyd_node *source, const char *what);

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
