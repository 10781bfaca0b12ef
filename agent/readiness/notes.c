#include "agent/readiness/notes.h"

#include <strings.h>

#include "agent/readiness/internal.h"

void readiness_set_note(struct agent *agent, enum service_kind kind, const char *name,
                        unsigned note)
{
    if (agent->services)
        services_tell(agent->services, REPORT_AT(REPORT_NOTES, service_keys[kind], name),
                      note ? json_integer(note) : NULL);
}

unsigned readiness_member_note(const struct agent *agent, const char *member,
                               enum service_kind kind, const char *name)
{
    for (size_t i = 1; agent->services && i < agent->services->reports.count; i++) {
        const struct reporter *reporter = &agent->services->reports.members[i];
        if (!strcasecmp(reporter->name, member))
            return report_service(reporter->report, kind, name)->note;
    }
    return 0;
}
