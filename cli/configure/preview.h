/*
 * Before a commit, show a user at a terminal what the commit would interrupt.
 */
#ifndef NORIA_CLIENT_PREVIEW_H
#define NORIA_CLIENT_PREVIEW_H

#include "cli/session.h"

/**
 * Show the preview of the commit. Ask for confirmation if the commit interrupts a service, causes a
 * warning, or has unknown effects. Do nothing unless standard input and output are a terminal.
 * @return Whether to go ahead with the commit.
 */
bool preview_is_accepted(struct session *session);

#endif
