/*
 * noria drain --director and noria resume --director: make a director withdraw its routes, and
 * offer them again.
 */
#ifndef NORIA_CLIENT_DRAIN_DIRECTOR_H
#define NORIA_CLIENT_DRAIN_DIRECTOR_H

#include "cli/command.h"

/** The XML namespace of the YANG module noria-announce. */
#define ANNOUNCE_NAMESPACE "urn:noria:yang:noria-announce"

/** Return whether the arguments of drain or resume include the option --director. */
bool director_is_named(int argc, char **argv);

/** Run 'noria drain --director' or 'noria resume --director', according to argv[0]. */
enum status director_drain_command(struct session *session, int argc, char **argv);

/**
 * End the drains of all directors.
 * @param[out] found Set to true if a director was drained or an error was printed. Otherwise left
 *     unchanged.
 */
enum status director_resume_all(struct session *session, bool force, bool *found);

/** Print which directors remain drained, and how to resume them. */
void director_mention_drains(struct session *session);

/**
 * Suggest the option --director if `word` seems to mean a director. `word` is an argument of
 * 'drain' or 'resume' that matched no virtual server.
 */
void director_suggest_option(struct session *session, const char *command, const char *word);

/**
 * Return the name of a virtual server's director. The string points into the server's tree, or is
 * static.
 */
const char *director_of(const struct lyd_node *server);

/**
 * If a drained host is also a director that offers routes, warn that the host's drain does not
 * withdraw them, and name the command that does.
 */
void director_mention(struct session *session, const char *host);

#endif
