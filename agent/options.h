/*
 * Parses noriad's command line.
 */
#ifndef NORIA_OPTIONS_H
#define NORIA_OPTIONS_H

#include "agent/core/agent.h"

/** What main() is to do after the command line was read. */
enum options_next {
    OPTIONS_RUN,   /**< Start the agent. */
    OPTIONS_DONE,  /**< --help or --version was handled: exit with status 0. */
    OPTIONS_WRONG, /**< A usage error was printed: exit with status 2. */
};

/**
 * Parse the command line, and set the log level. The strings in `options` live as long as the
 * process.
 */
enum options_next options_read(int argc, char **argv, struct agent_options *options);

#endif
