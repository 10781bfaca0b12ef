/*
 * Generates a key and a self-signed certificate for this node. Any thread.
 */
#ifndef NORIA_RESTCONF_SELF_SIGNED_H
#define NORIA_RESTCONF_SELF_SIGNED_H

#include "base/text.h"

/**
 * Generate a key and a self-signed certificate. The certificate names the node, localhost, and the
 * node's first addresses.
 * @param address One more address for the certificate. The node need not have this address.
 * @param[in,out] pair Receives the key and then the certificate in PEM format, each NUL-terminated.
 */
bool self_signed_make(const char *address, struct text *pair);

#endif
