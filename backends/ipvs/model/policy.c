#include "backends/ipvs/model/policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"

#define UNIT "/noria-director:directors/director"

/* As the YANG module has them, for a director without an entry. */
#define STATISTICS_AGE "2000"
#define INTERVAL "30"
#define MODE "repair"
#define EXCLUSIVE "false"

struct ipvs_policy ipvs_policy_of(const struct schema *schema, const struct snapshot *running,
                                  const char *director)
{
    const struct lyd_node *node = lookup_node(schema, running, UNIT, director);
    const char *age = leaf_value_or(node, "statistics-maximum-age", STATISTICS_AGE);
    const char *interval = leaf_value_or(node, "reconciliation/interval", INTERVAL);
    const char *mode = leaf_value_or(node, "reconciliation/mode", MODE);
    const char *exclusive = leaf_value_or(node, "reconciliation/exclusive", EXCLUSIVE);
    return (struct ipvs_policy){
        .statistics_age = strtoull(age, NULL, 10) * 1000000,
        .reconcile_interval = strtoull(interval, NULL, 10) * 1000,
        .repair = strcmp(mode, "repair") == 0,
        .exclusive = strcmp(exclusive, "true") == 0,
    };
}
