/*
 * Puts virtual servers into service, or takes them out of service, on an operator's command.
 */
#include "backends/ipvs/serving.h"

#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/director/preset.h"
#include "backends/ipvs/director/reconcile.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/director/ways.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/validate.h"

static bool is_on(const struct ipvs_engine *engine, const struct entry *entry)
{
    return !strcmp(ipvs_desired_director(entry->node), engine->name);
}

/*
 * Validate virtual servers before an operator's command puts them into service. This is needed
 * because a commit skips most checks for a disabled virtual server.
 */
static enum outcome check_servers(void *arg, const struct entry *const *entries, size_t count,
                                  struct error *err)
{
    struct ipvs_directors *directors = arg;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < directors->count && outcome == DONE; i++) {
        struct ipvs_part part = {.engine = ipvs_engine_ref(directors->engines[i])};
        for (size_t j = 0; j < count && outcome == DONE; j++) {
            if (!is_on(part.engine, entries[j]))
                continue;
            ipvs_part_add_after(&part, entries[j]);
            outcome = ipvs_desired_services(entries[j], &part.desired, err);
        }
        if (outcome == DONE && part.after_count)
            outcome = ipvs_rivals_check(directors, directors->running, &part, err);
        ipvs_part_clear(&part);
    }
    return outcome;
}

/*
 * Remove the virtual servers that are out of service from one director's IPVS table, and update the
 * director's addresses.
 */
static enum outcome follow_on(struct ipvs_engine *engine, const struct entry *const *entries,
                              size_t count, struct error *err)
{
    bool places = false, serves = false;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count && engine->sock; i++) {
        if (!is_on(engine, entries[i]))
            continue;
        places = places || ipvs_places(entries[i]);
        if (ipvs_engine_serves(engine, entries[i]->node))
            serves = true;
        else if (!ipvs_engine_withdraw(engine, entries[i]))
            outcome = FAILED;
    }
    if (serves && engine->sock)
        ipvs_preset(engine);
    if (places && engine->sock && ipvs_placement_reconcile(engine->placement, err) != DONE)
        return FAILED;
    return outcome == DONE
               ? DONE
               : fail(err, TAG_OPERATION_FAILED, NULL,
                      "The kernel of the director %s keeps a service: see the log.", engine->name);
}

/*
 * Carry out the operators' commands "serve" and "stand-by". The IPVS services are added before
 * their addresses, so that no client is refused.
 */
static enum outcome follow(void *arg, const struct entry *const *entries, size_t count,
                           struct error *err)
{
    struct ipvs_directors *directors = arg;
    const char **names = xcalloc(count, sizeof(*names));
    enum outcome outcome = DONE;
    for (size_t i = 0; i < count; i++)
        names[i] = leaf_value(entries[i]->node, "name");
    if (ipvs_steered_pass(directors, names, count))
        outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                       "The kernel's table does not have all services yet: see the log.");
    ipvs_ways_pass(directors, names, count);
    free(names);
    for (size_t i = 0; i < directors->count; i++)
        if (follow_on(directors->engines[i], entries, count, err) != DONE)
            outcome = FAILED;
    return outcome;
}

void ipvs_serving_follow(struct ipvs_directors *directors)
{
    directors->serving =
        (struct serving_follower){.check = check_servers, .changed = follow, .arg = directors};
    serving_follow(directors->backend->agent, &directors->serving);
}
