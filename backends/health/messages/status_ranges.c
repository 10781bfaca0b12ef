#include "backends/health/messages/status_ranges.h"

#include <stdio.h>
#include <stdlib.h>

#include "agent/datastore/entry.h"
#include "base/array.h"

void status_ranges_read(struct status_ranges *ranges, const struct lyd_node *config)
{
    CHILDREN(config, "status-code", leaf) {
        struct status_range range = {0};
        if (sscanf(lyd_get_value(leaf), "%u-%u", &range.from, &range.to) != 2)
            range.to = range.from;
        ARRAY_APPEND(ranges->ranges, ranges->count, ranges->room, range);
    }
}

bool status_ranges_hold(const struct status_ranges *ranges, unsigned long status)
{
    if (!ranges->count)
        return status >= 200 && status <= 299;
    for (size_t i = 0; i < ranges->count; i++)
        if (status >= ranges->ranges[i].from && status <= ranges->ranges[i].to)
            return true;
    return false;
}

void status_ranges_free(struct status_ranges *ranges)
{
    free(ranges->ranges);
    *ranges = (struct status_ranges){0};
}
