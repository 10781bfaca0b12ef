#include "backends/ipvs/routes/admission.h"

#include <uv.h>

#include "agent/steering/steering.h"
#include "backends/ipvs/kernel/area.h"

#define SECOND UINT64_C(1000000000)

/* With the default timers, a dead real server has its result after 11 seconds. */
#define LIMIT (20 * SECOND)

/* No client is served while an address that VRRP has moved waits for its route. */
#define LIMIT_AFTER_MOVE (SECOND / 4)

bool ipvs_route_is_admitted(struct agent *agent, const struct ipvs_book_route *route,
                            uint64_t since)
{
    const char *lacking = NULL;
    char address[INET6_ADDRSTRLEN];
    /* The first call is always too early: a commit may not have reached the checks yet. */
    for (const struct ipvs_claim *claim = route->claims; claim; claim = claim->next)
        if (claim->offer->checked &&
            (!steering_check_now(agent, claim->offer->name, since) || !route->awaited_since))
            lacking = claim->offer->name;
    if (lacking && uv_hrtime() - since < (route->moves ? LIMIT_AFTER_MOVE : LIMIT))
        return false;
    if (lacking)
        log_notice(AREA_IPVS, "%s: %s waits no longer for the results of all real servers", lacking,
                   ipvs_routes_text(&route->key, address));
    return true;
}
