/*
 * The configuration that the agent starts with: the stored one, or else the initial configuration
 * from a file.
 */
#ifndef NORIA_CONFIGURATION_H
#define NORIA_CONFIGURATION_H

#include "agent/core/agent.h"
#include "agent/datastore/journal.h"

/**
 * Load the YANG modules from the folders in options->yang_dirs. @param[out] schema See
 * schema_load().
 */
enum outcome configuration_schema(const struct agent_options *options, struct schema **schema,
                                  struct error *err);

/**
 * Read and validate a configuration file. The file is XML, with the top-level containers one after
 * the other.
 * @param[out] snapshot Gets the configuration, with one reference and revision 1.
 * @return REFUSED if the file is invalid; the error has the path of the offending node.
 */
enum outcome configuration_read(const struct schema *schema, const char *file,
                                struct snapshot **snapshot, struct error *err);

/**
 * Load the configuration that the agent starts with. Normally this is the stored configuration. If
 * nothing is stored yet, read the initial configuration file and store its contents; without that
 * file, start with an empty configuration.
 *
 * A commit that was still unconfirmed when the agent stopped is rolled back. With
 * options->from_startup, the startup datastore replaces the configuration, if that datastore was
 * ever written. All changes are stored on return.
 */
enum outcome configuration_load(const struct schema *schema, struct journal *journal,
                                const struct agent_options *options, struct snapshot **snapshot,
                                struct error *err);

#endif
