/*
 * Before a commit, show a user at a terminal what the commit would do to the cluster.
 */
#ifndef NORIA_CLIENT_PREVIEW_H
#define NORIA_CLIENT_PREVIEW_H

#include "cli/session.h"

/**
 * Show the preview, and ask if it interrupts a service, warns, or is not known. Does nothing unless
 * standard input and output are a terminal.
 * @return Whether the commit is to be made.
 */
bool preview_is_accepted(struct session *session);

#endif
