/*
 * Computes this node's readiness for each service from the configuration and the conditions. The
 * functions are pure. Any thread.
 */
#ifndef NORIA_READINESS_ASSESS_H
#define NORIA_READINESS_ASSESS_H

#include <jansson.h>

#include "agent/event/findings.h"

/** Whether a configuration has any service. */
bool assess_has_services(const struct schema *schema, const struct snapshot *running);

/**
 * Assess this node's readiness for all services.
 * @param findings The current conditions, or NULL for none.
 * @param[out] settling Whether any service is in the state READINESS_NOT_YET.
 * @return A report with the parts "fitness" and "orders" (report.h), or NULL if out of memory.
 */
json_t *assess_services(const struct schema *schema, const struct snapshot *running,
                        const struct findings *findings, bool *settling);

#endif
