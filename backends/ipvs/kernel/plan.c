#include "backends/ipvs/kernel/plan.h"

#include <stdlib.h>

#include "base/array.h"

static void add_operation(struct ipvs_operations *operations, struct ipvs_operation operation)
{
    operation.result = IPVS_NOT_RUN;
    ARRAY_APPEND(operations->list, operations->count, operations->room, operation);
}

void ipvs_operations_clear(struct ipvs_operations *operations)
{
    free(operations->list);
    *operations = (struct ipvs_operations){0};
}

/* Add and edit destinations, and say which of the held ones are wanted. */
static void plan_wanted(const struct ipvs_service *service, const struct ipvs_service *old,
                        bool *wanted, struct ipvs_operations *operations)
{
    for (size_t i = 0; i < service->count; i++) {
        const struct ipvs_destination *destination = &service->destinations[i];
        const struct ipvs_destination *was = old ? ipvs_service_find(old, &destination->id) : NULL;
        struct ipvs_operation operation = {.verb = was ? IPVS_EDIT : IPVS_ADD,
                                           .id = &service->id,
                                           .service = service,
                                           .old_service = old,
                                           .destination = destination,
                                           .old_destination = was};
        if (was)
            wanted[was - old->destinations] = true;
        if (!was || !ipvs_destination_same(destination, was))
            add_operation(operations, operation);
    }
}

static void plan_destinations(const struct ipvs_service *service, const struct ipvs_service *old,
                              struct ipvs_operations *operations, struct ipvs_operations *deletions)
{
    size_t held = old ? old->count : 0;
    bool *wanted = held ? xcalloc(held, sizeof *wanted) : NULL;
    plan_wanted(service, old, wanted, operations);
    for (size_t i = 0; i < held; i++)
        if (!wanted[i])
            add_operation(deletions,
                          (struct ipvs_operation){.verb = IPVS_DELETE,
                                                  .id = &service->id,
                                                  .service = service,
                                                  .old_service = old,
                                                  .old_destination = &old->destinations[i]});
    free(wanted);
}

static void plan_service(const struct ipvs_service *service, const struct ipvs_service *old,
                         struct ipvs_operations *operations, struct ipvs_operations *deletions)
{
    struct ipvs_operation operation = {.verb = old ? IPVS_EDIT : IPVS_ADD,
                                       .id = &service->id,
                                       .service = service,
                                       .old_service = old};
    if (!old || !ipvs_service_same(service, old))
        add_operation(operations, operation);
    plan_destinations(service, old, operations, deletions);
}

/*
 * The kernel keeps a deleted destination for up to three minutes, and looks through all of those,
 * the latest first, whenever one is added. So deletions come last, or a plan that replaces many
 * would take quadratic time. They go from the last to the first, so that adding the same again
 * finds each at once.
 */
void ipvs_plan(const struct ipvs_table *desired, struct ipvs_table *held,
               struct ipvs_operations *operations)
{
    CLEANUP(ipvs_index_clear) struct ipvs_index wanted = {0}, present = {0};
    CLEANUP(ipvs_operations_clear) struct ipvs_operations deletions = {0};
    *operations = (struct ipvs_operations){0};
    ipvs_index_make(desired, &wanted);
    ipvs_index_make(held, &present);

    for (size_t i = 0; i < present.count; i++) {
        struct ipvs_service *old = present.services[i];
        ipvs_service_sort(old);
        if (!ipvs_index_find(&wanted, &old->id))
            add_operation(&deletions, (struct ipvs_operation){
                                          .verb = IPVS_DELETE, .id = &old->id, .old_service = old});
    }
    for (size_t i = 0; i < desired->count; i++) {
        const struct ipvs_service *service = &desired->services[i];
        if (ipvs_index_find(&wanted, &service->id) == service)
            plan_service(service, ipvs_index_find(&present, &service->id), operations, &deletions);
    }
    for (size_t i = deletions.count; i-- > 0;)
        add_operation(operations, deletions.list[i]);
}

bool ipvs_operations_cut(const struct ipvs_operations *operations, bool go_on)
{
    bool not_run = false, refused = false;
    for (size_t i = 0; i < operations->count; i++) {
        int result = operations->list[i].result;
        if (result == IPVS_LOST)
            return true;
        not_run = not_run || result == IPVS_NOT_RUN;
        refused = refused || result > 0;
    }
    return not_run && (go_on || !refused);
}

static enum ipvs_verb opposite(enum ipvs_verb verb)
{
    switch (verb) {
    case IPVS_ADD:
        return IPVS_DELETE;
    case IPVS_DELETE:
        return IPVS_ADD;
    case IPVS_EDIT:
        break;
    }
    return verb;
}

void ipvs_invert(const struct ipvs_operations *operations, struct ipvs_operations *inverse)
{
    *inverse = (struct ipvs_operations){0};
    for (size_t i = operations->count; i-- > 0;) {
        const struct ipvs_operation *done = &operations->list[i];
        if (done->result != 0 && done->result != IPVS_LOST)
            continue;
        struct ipvs_operation back = {.verb = opposite(done->verb),
                                      .id = done->id,
                                      .service = done->old_service,
                                      .old_service = done->service,
                                      .destination = done->old_destination,
                                      .old_destination = done->destination};
        add_operation(inverse, back);
        if (done->verb == IPVS_DELETE && !ipvs_on_destination(done))
            plan_wanted(done->old_service, NULL, NULL, inverse);
    }
}
