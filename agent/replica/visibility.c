#include "agent/replica/visibility.h"

#include "agent/access/access.h"
#include "agent/core/origin.h"
#include "agent/replica/internal.h"
#include "base/string_match.h"

static bool reads_everything(struct agent *agent, const struct origin *origin)
{
    struct access access;
    CLEANUP(error_clear) struct error error = {0};
    bool reads = access_begin_for(agent, origin, &access, &error) == DONE;
    for (size_t i = 0; reads && i < agent->schema->unit_count; i++) {
        const struct unit *unit = &agent->schema->units[i];
        /*
         * Skip noria-group-sync. Its per-member overrides only repeat data from other parts of the
         * configuration, whose access rights are checked anyway.
         */
        if (!starts_with(unit->path, GROUP_SYNC))
            reads = access_covers(&access, unit, ACCESS_READ);
    }
    access_end(&access);
    return reads;
}

void replica_hide_differences(struct agent *agent, const struct origin *origin, struct text *lines)
{
    if (!origin || !lines->length || reads_everything(agent, origin))
        return;
    text_free(lines);
    text_add_string(lines, "There are differences. Only a user who may read the whole "
                           "configuration sees them.\n");
}
