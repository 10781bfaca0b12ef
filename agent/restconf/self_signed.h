/*
 * A new key with a certificate that it has signed itself, for this node. Any thread.
 */
#ifndef NORIA_RESTCONF_SELF_SIGNED_H
#define NORIA_RESTCONF_SELF_SIGNED_H

#include "base/text.h"

/**
 * Make them. The certificate names the node, localhost, and the node's first addresses.
 * @param address One more address, which the node need not have.
 * @param[in,out] pair Gets the key and then the certificate in PEM format, each ended by a zero.
 */
bool self_signed_make(const char *address, struct text *pair);

#endif
