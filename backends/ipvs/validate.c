#include "backends/ipvs/validate.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

static enum outcome refuse_rival(const struct ipvs_service *service, const char *other,
                                 struct error *err)
{
    char text[IPVS_TEXT_SIZE], *path = ipvs_path(service->node, "");
    enum outcome outcome =
        refuse(err, TAG_OPERATION_FAILED, path,
               "%s is served by the virtual server '%s' already: take it out of one of the two.",
               ipvs_service_text(&service->id, text), other);
    error_set_app_tag(err, "data-not-unique");
    error_add_non_unique(err, path);
    free(path);
    return outcome;
}

/* Among those that are touched together. */
static enum outcome check_touched(const struct ipvs_index *index, struct error *err)
{
    for (size_t i = 1; i < index->count; i++) {
        const struct ipvs_service *one = index->services[i - 1], *other = index->services[i];
        if (ipvs_service_compare(&one->id, &other->id) == 0)
            return refuse_rival(other, leaf_value(one->node, "name"), err);
    }
    return DONE;
}

/* Against one that may be untouched. */
static enum outcome check_other(const struct ipvs_index *index, const struct entry *entry,
                                struct error *err)
{
    const char *name = leaf_value(entry->node, "name");
    struct ipvs_ids ids;
    struct error ignored = {0};
    enum outcome outcome = DONE;
    if (ipvs_ids_of(entry->node, &ids, &ignored) == DONE) {
        for (size_t i = 0; i < ids.count && outcome == DONE; i++) {
            const struct ipvs_service *service = ipvs_index_find(index, &ids.list[i]);
            if (service && strcmp(leaf_value(service->node, "name"), name) != 0)
                outcome = refuse_rival(service, name, err);
        }
    }
    ipvs_ids_clear(&ids);
    error_clear(&ignored);
    return outcome;
}

enum outcome ipvs_rivals_check(const struct ipvs_directors *directors, const struct snapshot *after,
                               const struct ipvs_part *part, struct error *err)
{
    bool touched = ipvs_groups_in(part->after, part->after_count) != 0;
    if (!touched && !directors->groups)
        return DONE;
    struct ipvs_index index;
    if (!ipvs_index_make(&part->desired, &index))
        return fail_memory(err);
    enum outcome outcome = check_touched(&index, err);
    const struct entry_list list = lookup_list(directors->backend->schema, after, SERVERS);
    for (size_t i = 0; i < list.count && index.count && outcome == DONE; i++) {
        const struct entry *entry = list.entries[i];
        if ((touched || ipvs_is_group(entry)) && ipvs_engine_serves(part->engine, entry->node))
            outcome = check_other(&index, entry, err);
    }
    ipvs_index_clear(&index);
    return outcome;
}
