#include "backends/ipvs/validate.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/model/ports.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

static enum outcome refuse_rival(const struct ipvs_service *service,
                                 const struct ipvs_service_id *shared, const char *other,
                                 struct error *err)
{
    char text[IPVS_TEXT_SIZE], *path = ipvs_path(service->node, "");
    enum outcome outcome = refuse(
        err, TAG_OPERATION_FAILED, path, "%s is served by the virtual server '%s' already: %s.",
        ipvs_service_text(shared, text), other,
        ipvs_has_extra_ports(shared)
            ? "the mark follows from address and port, so exchange the port with an extra-port"
            : "take it out of one of the two");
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
            return refuse_rival(other, &other->id, leaf_value(one->node, "name"), err);
    }
    return DONE;
}

/* A port that a virtual server with extra ports shares with a service of another one; 0: none. */
static uint16_t shared_port(const struct lyd_node *server, const struct lyd_node *other,
                            const struct ipvs_service_id *id)
{
    struct ipvs_port_range range = {id->port, id->port};
    uint16_t port = 0;
    if (!ipvs_has_extra_ports(id))
        return ipvs_ports_find(server, range);
    for (const struct lyd_node *leaf = NULL;
         !port && (leaf = ipvs_ports_next(other, leaf, &range));)
        port = ipvs_ports_find(server, range);
    return port;
}

/* Either the other virtual server has extra ports, or each of the touched ones has. */
static enum outcome check_ports(const struct ipvs_index *touched, const struct lyd_node *other,
                                const struct ipvs_service_id *id, struct error *err)
{
    for (size_t i = 0; i < touched->count; i++) {
        const struct ipvs_service *service = touched->services[i];
        struct ipvs_service_id shared = service->id;
        if (shared.family != id->family || shared.protocol != id->protocol ||
            memcmp(shared.address, id->address, sizeof id->address) != 0 ||
            leaf_is(service->node, "name", leaf_value(other, "name")))
            continue;
        shared.mark = 0;
        shared.port = ipvs_has_extra_ports(id) ? shared_port(other, service->node, &service->id)
                                               : shared_port(service->node, other, id);
        if (shared.port)
            return refuse_rival(service, &shared, leaf_value(other, "name"), err);
    }
    return DONE;
}

/* Against one that may be untouched. @param marked Those of the index that have extra ports. */
static enum outcome check_other(const struct ipvs_index *index, const struct ipvs_index *marked,
                                const struct entry *entry, struct error *err)
{
    const char *name = leaf_value(entry->node, "name");
    struct ipvs_ids ids;
    enum outcome outcome = DONE;
    ipvs_ids_of(entry->node, &ids, NULL);
    for (size_t i = 0; i < ids.count && outcome == DONE; i++) {
        const struct ipvs_service *service = ipvs_index_find(index, &ids.list[i]);
        if (service && strcmp(leaf_value(service->node, "name"), name) != 0)
            outcome = refuse_rival(service, &service->id, name, err);
        else
            outcome = check_ports(ipvs_has_extra_ports(&ids.list[i]) ? index : marked, entry->node,
                                  &ids.list[i], err);
    }
    ipvs_ids_clear(&ids);
    return outcome;
}

enum outcome ipvs_rivals_check(const struct ipvs_directors *directors, const struct snapshot *after,
                               const struct ipvs_part *part, struct error *err)
{
    bool touched = ipvs_groups_in(part->after, part->after_count) != 0;
    if (!touched && !directors->groups)
        return DONE;
    struct ipvs_index index;
    ipvs_index_make(&part->desired, &index);
    struct ipvs_index marked = {.services = xcalloc(index.count, sizeof *marked.services)};
    for (size_t i = 0; i < index.count; i++)
        if (ipvs_has_extra_ports(&index.services[i]->id))
            marked.services[marked.count++] = index.services[i];
    enum outcome outcome = check_touched(&index, err);
    const struct entry_list list = lookup_list(directors->backend->schema, after, SERVERS);
    for (size_t i = 0; i < list.count && index.count && outcome == DONE; i++) {
        const struct entry *entry = list.entries[i];
        if ((touched || ipvs_is_group(entry)) && ipvs_engine_serves(part->engine, entry->node))
            outcome = check_other(&index, &marked, entry, err);
    }
    ipvs_index_clear(&marked);
    ipvs_index_clear(&index);
    return outcome;
}
