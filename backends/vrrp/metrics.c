/*
 * The metrics of VRRP instances, as keepalived last reported them. A disabled instance has none,
 * so that no alert misses its master.
 */
#include "backends/vrrp/metrics.h"

#include "backends/vrrp/vrrp.h"

/* An order makes keepalived give the addresses away by the state FAULT. */
static bool is_handed_over(const struct vrrp_item *item)
{
    EACH_IN_SYNC_GROUP(item, member)
        if (member->order.kind == VRRP_ORDER_FAIL_OVER)
            return true;
    return false;
}

static void set_values(double *row, const struct vrrp_item *item)
{
    row[0] = metric_whole(item->state == VRRP_MASTER);
    row[1] = metric_whole(item->state == VRRP_FAULT && !is_handed_over(item));
    if (item->priority >= 0 && item->state != VRRP_INITIALIZE)
        row[2] = metric_whole((uint64_t)item->priority);
    row[3] = metric_whole(item->to_master);
    if (!item->counted)
        return;
    row[4] = metric_whole(item->counters.advertisements_sent);
    row[5] = metric_whole(item->counters.advertisements_received);
}

static enum outcome read_instances(struct backend *backend, const struct snapshot *running,
                                   struct metric_table *table, struct error *err)
{
    struct vrrp *vrrp = backend->data;
    vrrp_account_wanted(vrrp);
    uv_mutex_lock(&vrrp->states.lock);
    for (size_t i = 0; i < vrrp->states.count; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        double *row = item->group || !item->configured || item->disabled
                          ? NULL
                          : metric_table_add(table, (const char *[]){item->name});
        if (row)
            set_values(row, item);
    }
    uv_mutex_unlock(&vrrp->states.lock);
    return DONE;
}

static const struct metric instance_metrics[] = {
    {"master", NULL, METRIC_GAUGE, "1 while this node is the instance's master, else 0.", false},
    {"fault", NULL, METRIC_GAUGE, "1 while a fault, and no order, keeps the instance out, else 0.",
     false},
    {"priority", NULL, METRIC_GAUGE, "Priority in effect.", false},
    {"master-transitions", NULL, METRIC_COUNTER, "How often this node became master.", false},
    {"advertisements-sent", NULL, METRIC_COUNTER, "Advertisements sent.", false},
    {"advertisements-received", NULL, METRIC_COUNTER, "Advertisements received.", false},
    {0},
};

static const struct metric_source instances = {
    .resource = "vrrp-instance",
    .labels = (const char *const[]){"instance", NULL},
    .metrics = instance_metrics,
    .read = read_instances,
};

const struct metric_source *const vrrp_metrics[] = {&instances, NULL};
