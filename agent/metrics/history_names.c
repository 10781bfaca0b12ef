/*
 * Converts the names of metrics and resources to the forms that the history's files use.
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "agent/metrics/history.h"
#include "base/hash_table.h"

/* the maximum length of a file name; a longer name is cut, and a hash is appended */
#define RESOURCE_MOST 180
#define KEPT_OF_METRIC 14

const char *history_metric_name(const char *metric, char name[HISTORY_METRIC_SIZE])
{
    size_t length = strlen(metric);
    if (length < HISTORY_METRIC_SIZE)
        memcpy(name, metric, length + 1);
    else
        snprintf(name, HISTORY_METRIC_SIZE, "%.*s_%04x", KEPT_OF_METRIC, metric,
                 (unsigned)(hash_text(0, metric) & 0xffff));
    for (char *at = name; *at; at++)
        if (*at == '-')
            *at = '_';
    return name;
}

void history_add_resource(struct text *text, const char *resource)
{
    size_t begin = text->length;
    if (!*resource)
        text_add_string(text, "_");
    for (const char *at = resource; *at; at++) {
        bool plain =
            isalnum((unsigned char)*at) || strchr("-_:", *at) || (*at == '.' && at != resource);
        if (plain)
            text_add(text, at, 1);
        else if (*at == ' ')
            text_add_string(text, "+");
        else
            text_printf(text, "%%%02X", (unsigned char)*at);
    }
    if (text->failed || text->length - begin <= RESOURCE_MOST)
        return;
    text->length = begin + RESOURCE_MOST;
    text_printf(text, "~%016llx", (unsigned long long)hash_text(0, resource));
}
