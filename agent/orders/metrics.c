#include "agent/orders/metrics.h"

#include <pthread.h>

#include "agent/orders/internal.h"
#include "base/clock.h"

/* Guards the list agent->orders. */
static pthread_mutex_t listing = PTHREAD_MUTEX_INITIALIZER;

void orders_list(struct orders *orders)
{
    pthread_mutex_lock(&listing);
    orders->next = orders->agent->orders;
    orders->agent->orders = orders;
    pthread_mutex_unlock(&listing);
}

void orders_unlist(struct orders *orders)
{
    pthread_mutex_lock(&listing);
    struct orders **place = &orders->agent->orders;
    while (*place && *place != orders)
        place = &(*place)->next;
    if (*place)
        *place = orders->next;
    pthread_mutex_unlock(&listing);
}

void orders_add_age(struct metric_table *table, const char *object, const char *name,
                    const char *kind, int64_t since)
{
    double *row = metric_table_add(table, (const char *[]){object, name, kind});
    if (row)
        row[0] = metric_age(clock_now(), since);
}

static void add_rows(struct metric_table *table, struct orders *orders)
{
    const struct orders_type *type = orders->type;
    uv_mutex_lock(&orders->lock);
    for (const struct order_target *target = hash_table_next(&orders->targets, NULL); target;
         target = hash_table_next(&orders->targets, target))
        if (target->order)
            orders_add_age(table, type->object, target->name, type->kinds[target->order->kind].name,
                           target->order->since);
    uv_mutex_unlock(&orders->lock);
}

static enum outcome read_orders(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, struct error *err)
{
    pthread_mutex_lock(&listing);
    for (struct orders *orders = backend->agent->orders; orders; orders = orders->next) {
        if (orders->type->object)
            add_rows(table, orders);
        if (orders->type->add_ages)
            orders->type->add_ages(orders->arg, table);
    }
    pthread_mutex_unlock(&listing);
    return DONE;
}

static const struct metric metrics[] = {
    {"age-seconds", "seconds", METRIC_GAUGE, "Time since the order was given.", false},
    {0},
};

const struct metric_source order_source = {
    .resource = "order",
    .labels = (const char *const[]){"object", "name", "order", NULL},
    .metrics = metrics,
    .costly = true,
    .read = read_orders,
};
