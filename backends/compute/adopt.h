/*
 * Imports an existing slurm.conf, which Noria has not written, as configuration.
 *
 * Each imported setting is marked, and the unmarked ones are logged at the end, so nothing is
 * dropped silently. Any thread that may block on disk I/O.
 */
#ifndef NORIA_COMPUTE_CONFIGURATION_ADOPT_H
#define NORIA_COMPUTE_CONFIGURATION_ADOPT_H

#include "agent/schema/schema.h"
#include "base/log.h"
#include "base/outcome.h"

/** Slurm's default configuration file. */
#define CONF_STANDARD_FILE "/etc/slurm/slurm.conf"

/**
 * Import a slurm.conf as configuration. Each setting that is not imported is logged as a warning,
 * with its file and line.
 * @param name The path of the file.
 * @param area The log area for the warnings.
 * @param[out] tree The configuration, which the caller frees. NULL if the file does not exist, or
 *     if this machine is not one of its controllers.
 * @return REFUSED if the YANG module cannot express a setting, and a commit would therefore lose
 *     it.
 */
enum outcome conf_adopt(const struct schema *schema, const char *name, struct log_area *area,
                        struct lyd_node **tree, struct error *err);

#endif
