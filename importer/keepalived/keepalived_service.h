/*
 * Finds the scripts that act on keepalived's own service. Under Noria, that service does not run.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_SERVICE_H
#define NORIA_IMPORT_KEEPALIVED_SERVICE_H

#include "importer/keepalived/keepalived_read.h"
#include "importer/keepalived/keepalived_tokens.h"

/**
 * Report a command that stops, kills or queries keepalived. The command line is searched, and each
 * script that it names by a full path. A file that cannot be read is passed over.
 * @param command The words of the command in `statement`.
 */
void service_note_use(struct import *import, const struct statement *statement,
                      const struct words *command);

#endif
