#include "backends/cluster/pacemaker/cib_expired_orders.h"

#include "backends/cluster/pacemaker/cib_node_order.h"
#include "backends/cluster/pacemaker/cib_stop.h"

/*
 * Return whether the expiry time `end` has been reached at `time`. 0 means no expiry. If `end` is
 * still in the future, update *first, the earliest future expiry.
 */
static bool is_overdue(long long end, long long time, long long *first)
{
    if (end > time && (!*first || end < *first))
        *first = end;
    return end > 0 && end <= time;
}

static void end_stops(struct cib *cib, const xmlNode *parent, long long time, long long *first)
{
    CIB_EACH(resource, parent) {
        if (!cib_is_resource(resource))
            continue;
        if (is_overdue(cib_stop_until(resource), time, first))
            cib_stop_end(cib, resource, 0);
        end_stops(cib, resource, time, first);
    }
}

long long cib_end_expired_orders(struct cib *cib, long long time)
{
    long long first = 0;
    end_stops(cib, xml_find(cib->configuration, "resources"), time, &first);
    CIB_EACH(node, xml_find(cib->configuration, "nodes"))
        CIB_EACH(set, node)
            CIB_EACH(pair, set)
                if (is_overdue(cib_node_order_end(pair), time, &first))
                    cib_drop(cib, pair);
    return first;
}
