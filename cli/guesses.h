/*
 * Recognise words that users try as commands, because they know them from other programs or
 * misremember a name.
 */
#ifndef NORIA_CLIENT_GUESSES_H
#define NORIA_CLIENT_GUESSES_H

/**
 * Return the name of the command for which a word is an accepted synonym, or NULL. Only commands
 * that change nothing have synonyms.
 */
const char *guess_command(const char *word);

/**
 * Return advice on what to type in place of a word that is not a command, or NULL if there is none.
 */
const char *guess_advice(const char *word);

/** Return advice for an option of another program, such as "-L" or "--list", or NULL. */
const char *guess_option(const char *option);

/**
 * Return advice for a command that has rejected its first argument, as in "commit check", or NULL.
 * @param argument May be NULL.
 */
const char *guess_argument(const char *command, const char *argument);

#endif
