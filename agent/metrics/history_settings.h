/*
 * The history's configuration, in the form that noria-history and its feed need.
 *
 * It is constant once made, and belongs to the core thread.
 */
#ifndef NORIA_METRICS_HISTORY_SETTINGS_H
#define NORIA_METRICS_HISTORY_SETTINGS_H

#include "agent/core/agent.h"
#include "base/text.h"

/** The settings of the metrics history. */
struct history_settings {
    bool enabled;
    /** Patterns for the names of the metrics to record, each NUL-terminated. */
    struct text patterns;
    struct text words; /**< The arguments of noria-history, each NUL-terminated. */
};

/**
 * Read the history's settings from a snapshot.
 * @return REFUSED if an RRD archive is invalid: its resolution is not a multiple of the finest
 *     resolution, or it would have no rows or too many.
 */
enum outcome history_settings_new(struct agent *agent, const struct snapshot *running,
                                  struct history_settings **settings, struct error *err);

/** Whether two settings are equal, so that nothing needs to be restarted. */
bool history_settings_same(const struct history_settings *a, const struct history_settings *b);

/**
 * Build the command line of noria-history. @return A NULL-terminated array that the caller frees.
 * The strings still belong to the settings.
 */
char **history_settings_arguments(const struct history_settings *settings, char *program);

/** Free settings. The argument may be NULL. */
void history_settings_free(struct history_settings *settings);

#endif
