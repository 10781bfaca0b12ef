/*
 * Writes libyang's messages to the agent's log.
 */
#ifndef NORIA_SCHEMA_YANG_LOG_H
#define NORIA_SCHEMA_YANG_LOG_H

#include <libyang/libyang.h>

/**
 * Log a message from libyang. Errors quote data that may be secret, so quoted text and list keys
 * are omitted. The client that sent the data gets more detail (schema_told_of_value()). Any thread.
 * @param path The path that the message is about, or NULL.
 */
void yang_log(LY_LOG_LEVEL level, const char *message, const char *path);

#endif
