/*
 * The agent's candidate datastore, which all users share: 'noria commit' commits the edits of
 * earlier calls of 'noria set', and those of other users.
 */
#ifndef NORIA_CLIENT_CANDIDATE_H
#define NORIA_CLIENT_CANDIDATE_H

#include <stdbool.h>

#include "cli/session.h"

/** Who is at work on the configuration. Zero-initialise it; end it with company_clear(). */
struct company {
    char *self;   /**< The session's user, as the agent knows the name; NULL: it does not say. */
    char *others; /**< Other users whose changes are in the candidate: "anna, ben"; NULL: none. */
    char own_edit[48]; /**< When this user has last edited it, or "". */
    char *holder;      /**< Who has locked the candidate: "anna (session 12)"; NULL: nobody. */
    uint32_t holder_session; /**< The number of that session. */
    bool edited;             /**< Whether there are changes that were not committed. */
    bool known; /**< false: the candidate's state was not readable; ignore the other members. */
};

/** Ask the agent. What cannot be read is not there. */
void company_read(struct session *session, struct company *company);

void company_clear(struct company *company);

/** Say on standard error that others have changes in the candidate, if that is so. */
void company_warn(const struct company *company);

/** Warn that the changes of others, if there were any, have been dropped. */
void company_warn_discarded(const struct company *company);

/** Have an error that a lock is the cause of name who holds it. */
void company_explain(struct session *session, struct error *err);

/** The elements of a tree as XML: a filter, or an edit. @return To be freed; NULL: no memory. */
char *candidate_xml(const struct lyd_node *tree);

/** Read configuration with types. @param path A tree as of draft_path(), or NULL for all. */
enum outcome candidate_read(struct session *session, NC_DATASTORE source,
                            const struct lyd_node *path, struct lyd_node **tree, struct error *err);

/**
 * Bring the commits of others into a candidate that is private, or that this session has locked.
 * @return REFUSED for a conflict, and if the candidate is neither.
 */
enum outcome candidate_update(struct session *session, struct error *err);

/** Send an edit: all of it is made, or nothing. @param edit NULL: there is nothing to do. */
enum outcome candidate_edit(struct session *session, const struct lyd_node *edit,
                            struct error *err);

#endif
