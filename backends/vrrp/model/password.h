/*
 * A check of VRRP passwords. The rule is not a pattern in the YANG type, because already stored
 * configurations may violate it.
 */
#ifndef NORIA_VRRP_PASSWORD_H
#define NORIA_VRRP_PASSWORD_H

#include "agent/datastore/snapshot.h"

/**
 * Check the passwords that a commit sets. Pure function.
 * @return REFUSED if a password contains a parameter such as $_PWD, which keepalived would expand.
 *     The error does not quote the password.
 */
enum outcome vrrp_passwords_check(const struct change_set *changes, struct error *err);

#endif
