/*
 * The names of a metric source's resources, rendered once and reused for as long as they stay the
 * same.
 *
 * Each sampling finds the same virtual servers, disks and interfaces as the previous one, until the
 * configuration or the node changes. Samples therefore share their names, which are constant and
 * reference-counted. Any thread.
 */
#ifndef NORIA_METRICS_NAMES_H
#define NORIA_METRICS_NAMES_H

#include <stdatomic.h>
#include <stddef.h>

#include "agent/core/metric.h"
#include "base/text.h"

/** A list of strings, concatenated in one buffer and accessed by index. */
struct name_list {
    struct text text;
    size_t *ends; /**< The offset at which each string ends. Owned. */
};

/**
 * The names of the resources (such as disks or interfaces) of one metric source, in the order of
 * the rows in its struct metric_table.
 */
struct resource_names {
    atomic_uint refs;
    const struct metric_source *source;
    size_t count;
    struct name_list keys; /**< The label values, in the form of struct metric_table. */
    /** The labels in OpenMetrics form, such as `{interface="eth0"} `, or just a space. */
    struct name_list labels;
    /** The names as they appear in the operational state, each NUL-terminated. */
    struct name_list resources;
};

/** Append a name in OpenMetrics form, with hyphens turned into underscores. */
void openmetrics_add_name(struct text *text, const char *name);

/** The result of resource_names_find() for a resource that the earlier list lacks. */
#define NO_RESOURCE ((size_t)-1)

/**
 * Render the names of a table's resources.
 * @param before The names from an earlier table of the same source, or NULL. They are reused if
 *     they are unchanged.
 * @return A reference to release with resource_names_unref().
 */
struct resource_names *resource_names_of(const struct metric_table *table,
                                         struct resource_names *before);

/** Release a reference. The argument may be NULL. */
void resource_names_unref(struct resource_names *names);

/**
 * Return a resource's name as it appears in the operational state. The name is "" if the source has
 * only one resource.
 */
const char *resource_name(const struct resource_names *names, size_t row);

/** Return the value of one of a resource's labels. 'number' is the label's index in the source. */
const char *resource_label(const struct resource_names *names, size_t row, size_t number);

/**
 * Return a resource's labels in OpenMetrics form, including the following space. The text is not
 * NUL-terminated.
 */
const char *resource_labels(const struct resource_names *names, size_t row, size_t *length);

/**
 * Map the resources in 'names' to their rows in the earlier list 'before'.
 * @return An array with the row in 'before', or NO_RESOURCE, for each resource. The caller frees
 *     it.
 */
size_t *resource_names_find(const struct resource_names *names,
                            const struct resource_names *before);

#endif
