/*
 * A slurm.conf that somebody else has written, as configuration.
 *
 * Each setting that goes into the configuration is marked, and those without a mark are listed at
 * the end: so nothing is left out silently. Any thread that may wait for a disk.
 */
#ifndef NORIA_COMPUTE_CONFIGURATION_ADOPT_H
#define NORIA_COMPUTE_CONFIGURATION_ADOPT_H

#include "agent/schema/schema.h"
#include "base/log.h"
#include "base/outcome.h"

/** The file that Slurm reads unless it is told another one. */
#define CONF_STANDARD_FILE "/etc/slurm/slurm.conf"

/**
 * Read a file as configuration. What is not carried is logged as a warning, with file and line.
 * @param name Its path.
 * @param area Of these warnings.
 * @param[out] tree To be freed; NULL if there is no such file, or this machine is not its
 *             controller.
 * @return REFUSED if a commit would lose a setting that the module cannot hold.
 */
enum outcome conf_adopt(const struct schema *schema, const char *name, struct log_area *area,
                        struct lyd_node **tree, struct error *err);

#endif
