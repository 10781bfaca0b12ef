/*
 * The configuration of the HTTP server.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/server.h"

struct metrics_settings *metrics_settings_new(const struct schema *schema,
                                              const struct snapshot *running)
{
    const struct lyd_node *top = lookup_container(schema, running, "/noria-metrics:metrics");
    const struct lyd_node *node = child_node(top, "openmetrics");
    const char *enabled = leaf_value(node, "enabled"), *address = leaf_value(node, "address");
    const char *port = leaf_value(node, "port");
    struct metrics_settings *settings = calloc(1, sizeof(*settings));
    if (!settings)
        return NULL;
    settings->enabled = enabled && !strcmp(enabled, "true");
    snprintf(settings->address, sizeof(settings->address), "%s", address ? address : "");
    settings->port = port ? (uint16_t)strtoul(port, NULL, 10) : 0;
    if (leaf_copy(node, "token", &settings->token) &&
        leaf_copy(node, "tls/certificate", &settings->certificate) &&
        leaf_copy(node, "tls/key", &settings->key))
        return settings;
    metrics_settings_free(settings);
    return NULL;
}

static bool same_text(const char *a, const char *b)
{
    return !strcmp(a ? a : "", b ? b : "");
}

bool metrics_settings_same(const struct metrics_settings *a, const struct metrics_settings *b)
{
    return a->enabled == b->enabled && a->port == b->port && !strcmp(a->address, b->address) &&
           same_text(a->token, b->token) && same_text(a->certificate, b->certificate) &&
           same_text(a->key, b->key);
}

void metrics_settings_free(struct metrics_settings *settings)
{
    if (!settings)
        return;
    free(settings->token);
    free(settings->certificate);
    free(settings->key);
    free(settings);
}
