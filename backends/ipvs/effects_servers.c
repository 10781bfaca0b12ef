#include "backends/ipvs/effects_servers.h"

#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/connection_sync.h"
#include "agent/steering/farm.h"
#include "agent/steering/removed_rows.h"
#include "backends/ipvs/director/tuning.h"
#include "backends/ipvs/effects.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/group.h"
#include "base/string_match.h"

/* Give a server of the new configuration the check result that it would have after the commit. */
static void foresee_verdict(struct preview_change change, struct farm_server *server)
{
    const struct lyd_node *old = edit_twin(server->node, change.before);
    if (server->role != FARM_REAL && !steering_has_checks(change.after, server->node))
        server->verdict.health = STEERING_UNCHECKED;
    /* Another virtual server that takes the port over has check results of its own. */
    if (server->role == FARM_REAL && (!old || (!ipvs_desired_enabled(old) && server->awaits_check)))
        server->verdict.is_new = leaf_is(change.before, "name", leaf_value(change.after, "name"));
}

static void assume_all_up(struct farm *farm)
{
    farm->was_lost = false;
    for (struct farm_server *server = farm->servers; server != farm->servers + farm->count;
         server++) {
        server->verdict =
            (struct steering_verdict){.health = STEERING_UP, .weight = STEERING_WEIGHT_CONFIGURED};
        server->awaits_check = false;
    }
}

bool ipvs_leaves_only_sorry_servers(const struct lyd_node *server)
{
    CLEANUP(farm_clear) struct farm farm = {0};
    farm_read(NULL, server, leaf_value(server, "name"), &farm);
    assume_all_up(&farm);
    farm.without_quorum = FARM_KEEPS_ADDRESS;
    const enum farm_answer answer = who_serves(&farm).answer;
    return answer == SERVES_FROM_BACKUP || answer == SERVES_SORRY_PAGE;
}

/* Return what a worse answer means, or NULL if the change is no loss. */
static const char *explain_loss(struct preview_change change, struct farm_state before,
                                struct farm_state after)
{
    if (after.answer >= before.answer || farm_works(after))
        return NULL;
    if (before.answer == SERVES_BY_FLOOR)
        return "only min-servers keeps real servers in service now, and none of those will remain";
    if (before.answer != SERVES)
        return "its sorry servers serve its clients now, and none that is known to work will "
               "remain";
    if (!ipvs_sum_weights(change.after))
        return "no real server will take new clients";
    return after.weight_up && after.quorum_lost
               ? "the weights of the real servers that work will be below the quorum"
               : "no real server that works now will remain in service. Add or resume others "
                 "first, and wait until those are up. A check with 'via virtual-address' also "
                 "proves the clients' path";
}

/* Return whether the clients get a real answer now, or a loss was named. */
static bool compare_answers(struct preview *preview, struct preview_change change, struct farm *old,
                            struct farm *new)
{
    const struct farm_state before =
        farm_foresee(preview->agent, preview->before, change.before, old);
    const struct farm_state after = farm_foresee(preview->agent, preview->after, change.after, new);
    const char *name = leaf_value(change.after, "name"),
               *loss = explain_loss(change, before, after);
    if (loss)
        preview_add(preview, EFFECT_UNSERVED, true, change.after, "Virtual server %s: %s.", name,
                    loss);
    else if (after.quorum_lost && !before.quorum_lost)
        preview_add(preview, EFFECT_OTHER, false, preview_setting(change.after, "health"),
                    "Virtual server %s: the weights of the real servers that work will be below "
                    "the quorum%s.",
                    name,
                    after.answer == SERVES_FROM_BACKUP ? ", so its backup pool will serve" : "");
    return loss || farm_works(before);
}

static bool unties(const struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *server)
{
    const struct director_setup setup =
        connection_sync_setup(preview->agent->schema, snapshot, ipvs_desired_director(server));
    return same_string(connection_sync_parameter(&setup, IPVS_UNTIE_PARAMETER), "true");
}

/* Return the clients that the kernel would go on sending to a server with weight 0, or NULL. */
static const char *name_staying_clients(const struct preview *preview,
                                        const struct lyd_node *server)
{
    CLEANUP(ipvs_ids_clear) struct ipvs_ids ids = {0};
    struct ipvs_service service = {.flags = ipvs_desired_client_flags(server)};
    const bool are_untied =
        unties(preview, preview->before, server) && unties(preview, preview->after, server);
    ipvs_ids_of(server, &ids, NULL);
    for (size_t i = 0; i < ids.count; i++) {
        service.id = ids.list[i];
        if (!ipvs_service_reschedules(&service, are_untied))
            return ipvs_service_reschedules(&service, true) ? "sticky clients" : "UDP flows";
    }
    return NULL;
}

/* Name each removed server that cannot keep its connections (director/leaving.h). */
static void name_cuts(struct preview *preview, struct preview_change change, struct farm *old)
{
    const char *clients = name_staying_clients(preview, change.after);
    if (!clients || child_node(change.after, "graceful-removal"))
        return;
    who_serves(old);
    for (const struct farm_server *one = old->servers; one != old->servers + old->count; one++)
        if (one->place != FARM_ABSENT && one->role != FARM_SORRY_PAGE &&
            removed_from(change.after, one->node))
            preview_add(preview, EFFECT_CUT, false, change.after,
                        "Virtual server %s: %s port %u leaves at once, which cuts its connections "
                        "and flows. Otherwise it would still get %s.",
                        leaf_value(change.after, "name"), one->key.address, (unsigned)one->key.port,
                        clients);
}

void ipvs_compare_servers(struct preview *preview, struct preview_change change)
{
    CLEANUP(farm_clear) struct farm old = {0}, new = {0};
    const char *name = leaf_value(change.before, "name");
    farm_read(preview->agent, change.before, name, &old);
    farm_read(preview->agent, change.after, name, &new);
    for (size_t i = 0; i < new.count; i++)
        foresee_verdict(change, &new.servers[i]);
    name_cuts(preview, change, &old);
    if (compare_answers(preview, change, &old, &new))
        return;
    /* The servers may work for another member, or soon. Then the settings alone decide. */
    assume_all_up(&old);
    assume_all_up(&new);
    compare_answers(preview, change, &old, &new);
}
