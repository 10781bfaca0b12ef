/*
 * The rule on passwords that YANG's types do not have, as stored configurations may break it.
 */
#ifndef NORIA_VRRP_PASSWORD_H
#define NORIA_VRRP_PASSWORD_H

#include "agent/datastore/snapshot.h"

/**
 * Check the passwords that a commit sets. Pure.
 * @return REFUSED if keepalived would replace a part of one; the error does not quote it.
 */
enum outcome vrrp_passwords_check(const struct change_set *changes, struct error *err);

#endif
