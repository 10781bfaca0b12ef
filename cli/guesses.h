/*
 * Words that people try as commands, from other programs or from memory.
 */
#ifndef NORIA_CLIENT_GUESSES_H
#define NORIA_CLIENT_GUESSES_H

/** The command that runs for such a word, or NULL. Only commands that change nothing do. */
const char *guess_command(const char *word);

/** What to type in place of such a word, or NULL. */
const char *guess_advice(const char *word);

#endif
