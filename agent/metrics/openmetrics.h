/*
 * Renders the metrics as text for Prometheus and compatible programs.
 *
 * All values are read at once. The text is many times larger, so it is generated one block at a
 * time while it is sent. A collection and the writers that use it belong to one thread.
 */
#ifndef NORIA_METRICS_OPENMETRICS_H
#define NORIA_METRICS_OPENMETRICS_H

#include "agent/core/agent.h"
#include "base/text.h"

/** Formats of text. */
enum metrics_format {
    METRICS_PROMETHEUS, /**< Prometheus' text format 0.0.4. */
    METRICS_OPENMETRICS /**< OpenMetrics 1.0. */
};

/** How many formats there are. */
#define METRICS_FORMATS 2

struct sample;

/** The values of all metrics at one moment. */
struct collection;

/**
 * The current position while the text of a struct collection is generated. Set the first three
 * fields, and zero the rest.
 */
struct metrics_writer {
    const struct collection *collection;
    enum metrics_format format;
    size_t block;              /**< The number of bytes to generate at once. */
    size_t table, column, row; /**< The position of the next value to write. */
    bool begun;                /**< The current metric's header has been written. */
    bool ended;                /**< All text has been generated. */
    struct text name;          /**< The name for the current metric's value lines. Owned. */
    struct text text;          /**< The generated block. Owned. */
    size_t taken;              /**< How many bytes of 'text' have been taken. */
};

/**
 * Get the latest values of all metrics. Any thread.
 * @param[out] made To be freed with collection_free().
 */
enum outcome collection_new(struct agent *agent, struct collection **made, struct error *err);

/** Return the sample whose values a struct collection holds. The result is borrowed. */
struct sample *collection_sample(const struct collection *collection);

/** Free a collection. The argument may be NULL. */
void collection_free(struct collection *collection);

/**
 * Copy the next part of the text into a buffer.
 * @return The number of bytes copied. 0 means the end, or out of memory if writer->text.failed is
 *     set.
 */
size_t metrics_writer_take(struct metrics_writer *writer, char *buffer, size_t size);

/** Free what a writer owns, and empty it. */
void metrics_writer_free(struct metrics_writer *writer);

#endif
