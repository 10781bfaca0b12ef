#include "backends/ipvs/filter/object.h"

#include <stdio.h>
#include <sys/socket.h>

#include "backends/ipvs/filter/settings.h"

/* None of these names must be a keyword of nft(8), or a saved ruleset could not be loaded. */
static const char *const stages[] = {"requests", "translation",   "replies",
                                     "marking",  "local_marking", "strays"};
static const char *const matches[] = {"mark", "port", "high_port", "address"};
static const char *const features[] = {"source_nat",   "clients",    "rate", "open",
                                       "request_dscp", "reply_dscp", "ports"};

/* Format a name like "rate_10_20", "open_5" or "dscp_46", with the suffix `end`. */
static void name_value(const struct filter_name *name, const char *end, char text[FILTER_NAME_SIZE])
{
    if (name->use == FILTER_RATE)
        snprintf(text, FILTER_NAME_SIZE, "rate_%u_%u%s", FILTER_RATE_OF(name->value),
                 FILTER_BURST_OF(name->value), end);
    else
        snprintf(text, FILTER_NAME_SIZE, "%s_%u%s",
                 name->use == FILTER_REQUEST_DSCP ? "dscp" : features[name->use], name->value, end);
}

const char *filter_name_text(const struct filter_name *name, char text[FILTER_NAME_SIZE])
{
    const char *family = name->family == AF_INET6 ? "_v6" : "_v4";
    const size_t size = FILTER_NAME_SIZE;
    switch ((enum filter_container)name->container) {
    case CHAIN_HOOK:
        snprintf(text, size, "%s", stages[name->use]);
        break;
    case CHAIN_FOUND:
        snprintf(text, size, "%s_found", stages[name->use]);
        break;
    case CHAIN_IDENTIFY:
        snprintf(text, size, "identify");
        break;
    case CHAIN_CLIENTS:
        snprintf(text, size, "check_client");
        break;
    case CHAIN_LIMITS:
        snprintf(text, size, "check_limits");
        break;
    case CHAIN_VALUE:
        name_value(name, "", text);
        break;
    case SET_SERVICES:
        snprintf(text, size, "%s_by_%s%s", stages[name->use], matches[name->match], family);
        break;
    case SET_OTHERS:
        snprintf(text, size, "others_by_%s%s", matches[name->match], family);
        break;
    case SET_RESTRICTED:
        snprintf(text, size, "restricted");
        break;
    case SET_CLIENTS:
        snprintf(text, size, "clients%s_%u", family, name->value);
        break;
    case SET_VALUES:
        snprintf(text, size, "%s_values", features[name->use]);
        break;
    case SET_CHAINS:
        snprintf(text, size, "%s_chains",
                 name->use == FILTER_REQUEST_DSCP ? "dscp" : features[name->use]);
        break;
    case SET_METER:
        name_value(name, family, text);
        break;
    case SET_PORT_CHAINS:
        snprintf(text, size, "port_chains%s", family);
        break;
    case SET_SOURCES:
        snprintf(text, size, "sources%s", family);
        break;
    case SET_REAL_SERVERS:
        snprintf(text, size, "real_servers%s", family);
        break;
    case SET_COUNTERS:
        snprintf(text, size, "%s_counters", features[name->use]);
        break;
    }
    return text;
}

struct filter_name filter_set_of_find(enum filter_stage stage, const struct filter_rule *rule)
{
    return (struct filter_name){.container = rule->others ? SET_OTHERS : SET_SERVICES,
                                .use = rule->others ? 0 : stage,
                                .match = rule->match,
                                .family = rule->family};
}

uint8_t filter_chains_use(uint8_t feature)
{
    return feature == FILTER_REPLY_DSCP ? FILTER_REQUEST_DSCP : feature;
}
