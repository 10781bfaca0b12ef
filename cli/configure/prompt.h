/*
 * The prompt: a line editor with completion, "?" and history, by libedit. One at a time.
 */
#ifndef NORIA_CLIENT_PROMPT_H
#define NORIA_CLIENT_PROMPT_H

#include <stdbool.h>

#include "cli/session.h"

struct prompt;

/**
 * Begin reading lines: from a terminal with a prompt, from anything else as they are.
 * @return To be ended with prompt_end(); NULL for want of memory.
 */
struct prompt *prompt_begin(struct session *session);

/** Free it and keep the history; NULL is legal. */
void prompt_end(struct prompt *prompt);

/** Read a line. @return It belongs to the prompt until the next call; NULL: there is none. */
const char *prompt_read(struct prompt *prompt);

/** Remember the line that was read last. Those with passwords or keys are not to be remembered. */
void prompt_remember(struct prompt *prompt);

/** Whether somebody types. */
bool prompt_is_live(const struct prompt *prompt);

#endif
