/*
 * What can come next in a command whose words are names of the YANG modules.
 */
#ifndef NORIA_CLIENT_COMPLETE_H
#define NORIA_CLIENT_COMPLETE_H

#include "cli/command.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/next.h"

/**
 * Find what can follow the words of a command, with the keys and values that the candidate has.
 * @param command "set", "delete" and so on; of others nothing is known.
 * @param[out] next To be ended with next_clear().
 */
enum outcome complete_configuration(struct session *session, const char *command,
                                    char *const *words, size_t count, struct next *next,
                                    struct error *err);

/**
 * Write what can follow the words of a command, and what each means: for --help behind them.
 * @param words The command and its words, ended by NULL.
 * @return Whether anything is known to follow.
 */
bool complete_explain(struct session *session, char **words);

/**
 * Offer all that can follow a command: options, names, and words of the configuration.
 * @param session May be NULL.
 * @param words The command and the whole words behind it. They are rearranged.
 */
void complete_arguments(struct session *session, const struct command *command, char **words,
                        size_t count, const char *begin);

#endif
