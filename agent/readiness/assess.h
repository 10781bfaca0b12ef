/*
 * The assessment: from the configuration and the conditions to this node's readiness for each
 * service. Pure; any thread.
 */
#ifndef NORIA_READINESS_ASSESS_H
#define NORIA_READINESS_ASSESS_H

#include <jansson.h>

#include "agent/event/findings.h"

/** Whether a configuration has any service. */
bool assess_has_services(const struct schema *schema, const struct snapshot *running);

/**
 * Assess all services.
 * @param findings NULL: there are no conditions.
 * @param[out] settling Whether a service is not ready yet.
 * @return A report with the parts "fitness" and "orders" (report.h); NULL for want of memory.
 */
json_t *assess_services(const struct schema *schema, const struct snapshot *running,
                        const struct findings *findings, bool *settling);

#endif
