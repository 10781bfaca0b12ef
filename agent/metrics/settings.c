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
    struct metrics_settings *settings = xcalloc(1, sizeof(*settings));
    settings->enabled = leaf_flag(node, "enabled");
    snprintf(settings->address, sizeof(settings->address), "%s",
             leaf_value_or(node, "address", ""));
    settings->port = (uint16_t)leaf_number(node, "port");
    settings->token = xstrdup(leaf_value(node, "token"));
    settings->certificate = xstrdup(leaf_value(node, "tls/certificate"));
    settings->key = xstrdup(leaf_value(node, "tls/key"));
    return settings;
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
