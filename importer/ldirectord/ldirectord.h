/*
 * Declarations for importing the configuration file of ldirectord(8): its sections, and the health
 * checks that are made from them.
 */
#ifndef NORIA_IMPORT_LDIRECTORD_H
#define NORIA_IMPORT_LDIRECTORD_H

#include "importer/import.h"
#include "importer/service.h"

/** One "KEY = VALUE" line of the file. */
struct setting {
    struct place place;
    char *key, *value; /**< Owned by this struct. The value has its quotes removed. */
};

/** Either the global settings, or one virtual server with its settings. */
struct section {
    struct setting *settings;
    size_t count, room;
    /** The global section, which provides the defaults. NULL in the global section itself. */
    const struct section *all;
    struct service service;
};

/**
 * Interpret a section's values as ldirectord does; for example, "5s" becomes 5. A value that
 * ldirectord refuses is reported and removed. An unknown 'service' is reported but kept.
 */
void ldirectord_correct(struct import *import, struct section *section);

/** Replace the host names in a section with their addresses, if this node's /etc/hosts has them. */
void ldirectord_look_up(const struct import *import, struct section *section);

/**
 * Return the last setting with this key in the section, or else in the global section, or NULL if
 * there is none.
 */
const struct setting *ldirectord_setting(const struct section *section, const char *key);

/**
 * Return the value of the setting that ldirectord_setting() finds, or `fallback` if there is none.
 */
const char *ldirectord_value(const struct section *section, const char *key, const char *fallback);

/**
 * Create the health checks of a virtual server.
 * @return False if ldirectord does not check this virtual server, so that it gets no checks.
 */
bool ldirectord_health(struct import *import, struct place place, const struct section *section,
                       struct lyd_node *server);

/** Import a virtual server's e-mail alerts and its fallbackcommand. */
void ldirectord_tell(struct import *import, const struct section *section, struct lyd_node *server);

/**
 * Set the port that a real server's checks connect to, if it differs from the port that the real
 * server serves on. The checks use the real server's port from the file, or else the standard port
 * of the checked protocol.
 * @param port The real server's port in the file, or "0" if it has none.
 */
void ldirectord_port(struct import *import, struct place place, const struct section *section,
                     const char *port, struct lyd_node *real);

/**
 * Import ldirectord's maintenance state. A file in its maintenancedir takes a real server out of
 * service.
 * @param port The real server's port in the configuration file, or "0" if it has none.
 */
void ldirectord_maintenance(struct import *import, const struct section *section, const char *port,
                            struct lyd_node *real);

/** Create a separate health check for a real server that has its own request and expected reply. */
void ldirectord_own_check(struct import *import, struct place place, const struct section *section,
                          const char *request, const char *receive, struct lyd_node *real);

#endif
