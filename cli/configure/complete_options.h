/*
 * Completion of options, of subcommands, and of the names that these take.
 *
 * Options and subcommands are read from the texts of --help, so that the two cannot differ. Names
 * come from the agent. One thread.
 */
#ifndef NORIA_CLIENT_COMPLETE_OPTIONS_H
#define NORIA_CLIENT_COMPLETE_OPTIONS_H

#include "cli/command.h"

/** Print a word with its meaning, if the word begins with `begin` and is safe for a terminal. */
void complete_offer(const char *word, const char *about, const char *begin);

/**
 * Offer the options that a command has.
 * @param command NULL: those in front of a command.
 * @param subcommand The word behind the command; may be NULL.
 */
void complete_options(const struct command *command, const char *subcommand, const char *begin);

/** Offer the subcommands of a command, if it has some. */
void complete_subcommands(const struct command *command, const char *begin);

/** Whether a word is an option of a command that needs a value. Parameters as above. */
bool complete_takes_value(const struct command *command, const char *subcommand, const char *word);

/**
 * Offer the names that can follow a word, such as members behind "--member".
 * @param session NULL: nothing is offered.
 * @param command The command's name; "" in front of a command.
 * @param word An option, a subcommand, or the command's name.
 */
void complete_names(struct session *session, const char *command, const char *word,
                    const char *begin);

/** What gets the offers in place of standard output. */
typedef void (*complete_taker)(void *arg, const char *word, const char *about);

/** Give the offers to a function from now on. @param take NULL: print them again. */
void complete_redirect(complete_taker take, void *arg);

#endif
