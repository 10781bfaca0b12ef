/*
 * Iterates over all metric sources, and builds the names of their resources.
 */
#include "agent/metrics/sources.h"

#include <string.h>

enum outcome metric_sources_each(struct agent *agent,
                                 enum outcome (*function)(struct backend *backend,
                                                          const struct metric_source *source,
                                                          void *arg),
                                 void *arg)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < agent->backend_count && outcome == DONE; i++) {
        struct backend *backend = &agent->backends[i];
        const struct metric_source *const *source = backend->ops->metrics;
        for (; source && *source && outcome == DONE; source++)
            outcome = function(backend, *source, arg);
    }
    return outcome;
}

const char *metric_resource_name(struct text *text, const struct metric_source *source,
                                 const char *label)
{
    text_drop(text, text->length);
    for (size_t i = 0; source->labels[i]; i++) {
        if (i)
            text_add_string(text, " ");
        for (; *label; label++) {
            if (source->labels[1] && strchr(" \\", *label))
                text_add_string(text, "\\");
            text_add(text, label, 1);
        }
        label++;
    }
    return label;
}
