#include "backends/ipvs/model/policy.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"

#define UNIT "/noria-director:directors/director"

/* As the YANG module has them, for a director without an entry. */
#define STATISTICS_AGE 2000
#define INTERVAL 30
#define MODE "repair"

struct ipvs_policy ipvs_policy_of(const struct schema *schema, const struct snapshot *running,
                                  const char *director)
{
    const struct lyd_node *node = lookup_node(schema, running, UNIT, director);
    return (struct ipvs_policy){
        .statistics_age = leaf_number_or(node, "statistics-maximum-age", STATISTICS_AGE) * 1000000,
        .reconcile_interval = leaf_number_or(node, "reconciliation/interval", INTERVAL) * 1000,
        .repair = strcmp(leaf_value_or(node, "reconciliation/mode", MODE), "repair") == 0,
        .exclusive = leaf_flag(node, "reconciliation/exclusive"),
    };
}
