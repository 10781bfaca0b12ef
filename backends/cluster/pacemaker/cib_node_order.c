#include "backends/cluster/pacemaker/cib_node_order.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

#define MARK "noria-until-"
#define TIMED "yes"
#define SECOND 1000000000

long long cib_node_order_end(const xmlNode *pair)
{
    const char *id = xml_value_or(pair, "id", "");
    return starts_with(id, MARK) && !strcmp(xml_value_or(pair, "value", ""), TIMED)
               ? strtoll(id + strlen(MARK), NULL, 10)
               : 0;
}

static xmlNode *find_node(const struct cib *cib, const char *name)
{
    CIB_EACH(node, xml_find(cib->configuration, "nodes"))
        if (!strcasecmp(xml_value_or(node, "uname", ""), name))
            return node;
    return NULL;
}

void cib_node_order(struct cib *cib, const struct cluster_command *order)
{
    const enum cluster_verb kind = order->ends ? order->ends : order->verb;
    const char *name = kind == CLUSTER_STANDBY ? "standby" : "maintenance";
    const long long end = order->until / SECOND;
    struct cib_sets sets = {find_node(cib, order->target), "instance_attributes", NULL};
    xmlNode *pair = cib_pairs_find(sets, name);
    char id[CIB_ID_SIZE], set_id[CIB_ID_SIZE];
    if (order->ends) {
        if (pair &&
            (cib_node_order_end(pair) == end || (order->unmarked && !cib_node_order_end(pair))))
            cib_pairs_remove(cib, sets, name);
        return;
    }
    if (order->yields && cib_is_true(cib_pair_value(pair)) &&
        (!cib_node_order_end(pair) || cib_node_order_end(pair) > end))
        return;
    if (!sets.owner && !(sets.owner = cib_add_remote_node(cib, order->target)))
        return;
    snprintf(set_id, sizeof(set_id), "nodes-%s", xml_value_or(sets.owner, "id", ""));
    snprintf(id, sizeof(id), MARK "%lld.%s.%s", end, name, xml_value_or(sets.owner, "id", ""));
    cib_set_new_id(cib, cib_pairs_set(cib, sets, set_id, name, TIMED), id);
}
