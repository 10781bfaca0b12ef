/*
 * Builds the nftables expressions of each kind of rule. Any thread, once libnftnl is loaded.
 */
#ifndef NORIA_IPVS_FILTER_RULES_H
#define NORIA_IPVS_FILTER_RULES_H

#include "backends/ipvs/filter/nftnl.h"
#include "backends/ipvs/filter/object.h"

/**
 * Add the expressions of a rule object to an empty libnftnl rule. Return false if out of memory.
 */
bool filter_rule_express(const struct filter_object *object, struct nftnl_rule *rule);

#endif
