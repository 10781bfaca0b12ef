/*
 * Keys and hashes, made of the passwords that lines have named (cli/grammar/password.h). One
 * thread.
 */
#ifndef NORIA_CLIENT_PASSWORDS_H
#define NORIA_CLIENT_PASSWORDS_H

#include "cli/grammar/draft.h"
#include "cli/session.h"

/** From now on standard input holds lines or commands: no password is read from it as a pipe. */
void passwords_leave_input(void);

/**
 * Get each password of a draft, and put its key or hash into the draft's tree. A password that was
 * left out is asked for on the terminal, or is the first line of standard input.
 * @param draft Made with all modules of the session.
 * @return REFUSED: a password is missing or too short, or a user has no protocol.
 */
enum outcome passwords_make(struct session *session, struct draft *draft, struct error *err);

#endif
