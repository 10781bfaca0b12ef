#include "agent/readiness/notes.h"

#include <string.h>

#include "agent/readiness/internal.h"

#define NOTES "notes"

static unsigned read_note(const json_t *report, enum service_kind kind, const char *name)
{
    return (unsigned)json_integer_value(json_object_get(report_part(report, NOTES, kind), name));
}

void readiness_set_note(struct agent *agent, enum service_kind kind, const char *name,
                        unsigned note)
{
    struct services *services = agent->services;
    if (!services || read_note(services->own, kind, name) == note)
        return;
    uv_mutex_lock(&services->lock);
    if (!json_object_get(services->own, NOTES))
        json_object_set_new(services->own, NOTES, report_new_part());
    json_t *notes = report_part(services->own, NOTES, kind);
    if (note)
        json_object_set_new(notes, name, json_integer(note));
    else
        json_object_del(notes, name);
    uv_mutex_unlock(&services->lock);
    services_changed(services);
}

unsigned readiness_member_note(const struct agent *agent, const char *member,
                               enum service_kind kind, const char *name)
{
    for (size_t i = 1; agent->services && i < agent->services->reports.count; i++) {
        const struct reporter *reporter = &agent->services->reports.members[i];
        if (!strcmp(reporter->name, member))
            return read_note(reporter->report, kind, name);
    }
    return 0;
}
