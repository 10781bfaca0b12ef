/*
 * drain --director and resume --director: a director withdraws its routes, and offers them again.
 */
#ifndef NORIA_CLIENT_DRAIN_DIRECTOR_H
#define NORIA_CLIENT_DRAIN_DIRECTOR_H

#include "cli/command.h"

/** The namespace of the module. */
#define ANNOUNCE_NAMESPACE "urn:noria:yang:noria-announce"

/** What is ordered. All is borrowed. */
struct director_drain {
    const char *name;
    const char *reason;   /**< Or NULL. */
    const char *duration; /**< In seconds; NULL: until it is taken back. */
    const char *ending;   /**< The command that takes it back; NULL: 'noria resume --director'. */
    bool force;           /**< Do not ask whether the members are ready. */
};

/** Whether the words of drain or resume have the option --director. */
bool director_is_named(int argc, char **argv);

/** The commands drain and resume with that option. */
enum status director_drain_command(struct session *session, int argc, char **argv);

/** Drain a director, and say so. */
enum status director_drain(struct session *session, const struct director_drain *drain);

/** Wait until a director that drains is silent, and say so. @param seconds 0: without a limit. */
enum status director_wait_for_silence(struct session *session, const char *name, double seconds);

/**
 * End the drains of all directors.
 * @param[out] found Set if there was one, or an error was told; else left as it is.
 */
enum status director_resume_all(struct session *session, bool force, bool *found);

/** Name the directors that stay drained, and how to resume them. */
void director_mention_drains(struct session *session);

/** A word of drain or resume is no virtual server: if it means a director, advise --director. */
void director_mention_option(struct session *session, const char *command, const char *word);

/**
 * Read name, director, addresses and announce of all virtual servers.
 * @param[out] servers The container, or NULL; to be freed with lyd_free_all().
 */
enum outcome director_read_offers(struct session *session, struct lyd_node **servers,
                                  struct error *err);

/** The director of a virtual server. Belongs to its tree, or is static. */
const char *director_of(const struct lyd_node *server);

/** If a host is a director that offers addresses, say that its drain leaves them, and what to do.
 */
void director_mention(struct session *session, const char *host);

#endif
