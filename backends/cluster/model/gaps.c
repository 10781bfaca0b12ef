#include "backends/cluster/model/gaps.h"

#include <stdlib.h>

#include "base/array.h"

void cluster_gaps_add(struct cluster_gaps *gaps, enum cluster_gap_kind kind, const char *resource,
                      const char *text)
{
    const struct cluster_gap gap = {kind, xstrdup(resource), xstrdup(text)};
    ARRAY_APPEND(gaps->list, gaps->count, gaps->room, gap);
}

void cluster_gaps_clear(struct cluster_gaps *gaps)
{
    for (size_t i = 0; i < gaps->count; i++) {
        free(gaps->list[i].resource);
        free(gaps->list[i].text);
    }
    free(gaps->list);
    *gaps = (struct cluster_gaps){0};
}
