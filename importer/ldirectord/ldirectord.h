/*
 * The file of ldirectord(8): its sections, and how checks are made from them.
 */
#ifndef NORIA_IMPORT_LDIRECTORD_H
#define NORIA_IMPORT_LDIRECTORD_H

#include "importer/import.h"
#include "importer/service.h"

/** A line "KEY = VALUE". */
struct setting {
    struct place place;
    char *key, *value; /**< The value is without the quotes around it. Owned. */
};

/** The settings of all, or a virtual server and its settings. */
struct section {
    struct setting *settings;
    size_t count, room;
    const struct section *all; /**< What holds where this one says nothing; NULL of that itself. */
    struct service service;
};

/**
 * Read values as ldirectord does: "5s" is 5. What it refuses is noted, and left out, but for an
 * unknown service.
 */
void ldirectord_correct(struct import *import, struct section *section);

/** Put addresses in place of the names of hosts that this node knows by /etc/hosts. */
void ldirectord_look_up(const struct import *import, struct section *section);

/** The last setting of a key in the section, or else of all. NULL if there is none. */
const struct setting *ldirectord_setting(const struct section *section, const char *key);

/** Its value, or a fallback. */
const char *ldirectord_value(const struct section *section, const char *key, const char *fallback);

/**
 * Make the health checks of a virtual server.
 * @return false if it is to have none, because it is not checked.
 */
bool ldirectord_health(struct import *import, struct place place, const struct section *section,
                       struct lyd_node *server);

/** E-mail and the fallbackcommand of a virtual server. */
void ldirectord_tell(struct import *import, const struct section *section, struct lyd_node *server);

/**
 * Set the port that checks of a real server connect to, where it is not the one that it serves on:
 * the port in the file, or else that of the service.
 * @param port The port in the file; "0": there is none.
 */
void ldirectord_port(struct import *import, struct place place, const struct section *section,
                     const char *port, struct lyd_node *real);

/**
 * Files of the maintenancedir that take a real server out of service.
 * @param port As of ldirectord_port().
 */
void ldirectord_maintenance(struct import *import, const struct section *section, const char *port,
                            struct lyd_node *real);

/** Make a real server's own check, which has a request and an answer of its own. */
void ldirectord_own_check(struct import *import, struct place place, const struct section *section,
                          const char *request, const char *receive, struct lyd_node *real);

#endif
