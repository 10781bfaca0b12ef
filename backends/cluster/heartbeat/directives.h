/*
 * The directives of ha.cf(5) that an option of the cluster can set, and their values as Heartbeat 3
 * reads them. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_DIRECTIVES_H
#define NORIA_CLUSTER_HEARTBEAT_DIRECTIVES_H

#include <stdbool.h>

/** The separators between the values of a directive. */
#define HEARTBEAT_DELIMITERS " \t\r\f,"

/** Whether an option may set a directive. */
bool heartbeat_is_option(const char *name);

/**
 * Check the value of an option; heartbeat_is_option() holds for its name.
 * @return NULL if Heartbeat takes the value; else what Heartbeat takes, as a static text.
 */
const char *heartbeat_option_wants(const char *name, const char *value);

/** Read a time: seconds, or a number with "ms" or "us". @return Milliseconds, or -1. */
long heartbeat_milliseconds(const char *text);

/** Read a word for yes or no. @return 1, 0, or -1 if the text is neither. */
int heartbeat_boolean(const char *text);

#endif
