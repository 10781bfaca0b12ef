/*
 * Completion for the commands whose arguments are names from the YANG modules.
 */
#ifndef NORIA_CLIENT_COMPLETE_H
#define NORIA_CLIENT_COMPLETE_H

#include "cli/command.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/next.h"

/**
 * Find the words that can follow a command's arguments, including the keys and values in the
 * candidate.
 * @param command A name such as "set" or "delete". A command without such arguments gives no words.
 * @param[out] next Free it with next_clear().
 */
enum outcome complete_configuration(struct session *session, const char *command,
                                    char *const *words, size_t count, struct next *next,
                                    struct error *err);

/**
 * Print the words that can follow a command's arguments, with their meanings. This is the output
 * for a --help that is typed after some arguments.
 * @param words The command and its arguments, terminated by NULL.
 * @return Whether any word is known to follow.
 */
bool complete_explain(struct session *session, char **words);

/**
 * Offer all completions for a command's next argument: options, names, and words of the
 * configuration.
 * @param session May be NULL.
 * @param words The command and the complete words after it. This function rearranges them.
 */
void complete_arguments(struct session *session, const struct command *command, char **words,
                        size_t count, const char *begin);

#endif
