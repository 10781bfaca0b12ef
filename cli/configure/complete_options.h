/*
 * Completion of options, of subcommands, and of the names that they take as values.
 *
 * Options and subcommands are parsed from the --help texts, so that completion and help cannot
 * differ. Names come from the agent. Not thread-safe.
 */
#ifndef NORIA_CLIENT_COMPLETE_OPTIONS_H
#define NORIA_CLIENT_COMPLETE_OPTIONS_H

#include "cli/command.h"

/** Print a word with its meaning, if the word begins with `begin` and is safe for a terminal. */
void complete_offer(const char *word, const char *about, const char *begin);

/**
 * Offer the options of a command.
 * @param command The command, or NULL for the global options.
 * @param subcommand The word after the command. May be NULL.
 */
void complete_options(const struct command *command, const char *subcommand, const char *begin);

/** Offer the subcommands of a command, if it has some. */
void complete_subcommands(const struct command *command, const char *begin);

/**
 * Return whether `word` is an option that needs a value. The other parameters are as for
 * complete_options().
 */
bool complete_takes_value(const struct command *command, const char *subcommand, const char *word);

/**
 * Offer the names that can follow a word, such as member names after "--member".
 * @param session If NULL, only the fixed choices are offered.
 * @param command The command's name, or "" for a global option.
 * @param word An option, a subcommand, or the command's name.
 */
void complete_names(struct session *session, const char *command, const char *word,
                    const char *begin);

/** A callback that receives the completions in place of standard output. */
typedef void (*complete_taker)(void *arg, const char *word, const char *about);

/**
 * Send all further completions to a callback.
 * @param take NULL restores printing to standard output.
 */
void complete_redirect(complete_taker take, void *arg);

#endif
