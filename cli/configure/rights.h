/*
 * Warnings about names of access control.
 */
#ifndef NORIA_CLIENT_RIGHTS_H
#define NORIA_CLIENT_RIGHTS_H

#include "cli/session.h"

/**
 * Warn of each user or group in an edit that the candidate's access control does not know.
 * @param edit Its first top-level node, or NULL.
 */
void rights_warn(struct session *session, const struct lyd_node *edit);

#endif
