/*
 * Warn about unknown user and group names in the access control (NACM) configuration.
 */
#ifndef NORIA_CLIENT_RIGHTS_H
#define NORIA_CLIENT_RIGHTS_H

#include "cli/session.h"

/**
 * Warn about each user or group in an edit that the candidate's access control does not know.
 * @param edit The edit's first top-level node, or NULL.
 */
void rights_warn(struct session *session, const struct lyd_node *edit);

#endif
