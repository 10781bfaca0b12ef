/*
 * The commands of noria. Each file of commands has an array of them, ended by one without a name;
 * commands.c lists the arrays.
 */
#ifndef NORIA_CLIENT_COMMAND_H
#define NORIA_CLIENT_COMMAND_H

#include <stdbool.h>

#include "cli/session.h"
#include "view/format.h"

/** Exit statuses: those that Nagios and its friends expect of a check. */
enum status {
    STATUS_WELL = 0,     /**< All is well; what was asked for is done. */
    STATUS_WARNING = 1,  /**< Something is down, and all still serves; or a change was refused. */
    STATUS_CRITICAL = 2, /**< Something does not serve. */
    STATUS_UNKNOWN = 3,  /**< No agent, no rights, or a wrong command line: nothing was done; or
                                its output could not be written. */
};

/** What a command needs before it runs. */
enum need {
    NEEDS_AGENT = 0, /**< A session; without one the command does not run. */
    NEEDS_NOTHING,   /**< It runs without an agent: session is NULL. */
    WANTS_AGENT,     /**< A session if there can be one, else NULL. */
};

/** One command. */
struct command {
    const char *name;    /**< The word that calls it. */
    const char *usage;   /**< What follows the name: "[NAME]"; "" if nothing does. */
    const char *summary; /**< What it does, in a line of --help. */
    /**
     * Do it. Results go to standard output by terminal.h, errors to terminal_error().
     * @param argv The command's name and what follows, ended by NULL; options like --json, that
     * hold for all commands, are gone.
     * @return The exit status.
     */
    enum status (*run)(struct session *session, int argc, char **argv);
    enum need need;
    /**
     * How many words have to follow, and how many can. A command that reads its own options, or
     * takes words without end, has ANY_WORDS.
     */
    unsigned char least, most;
    bool may_be_private; /**< It edits and commits in one session, and so takes --private. */
    bool gives_orders;   /**< A warning follows if orders are not stored. */
    bool names_entries;  /**< Its words lead to an entry, whose address may stand for its name. */
    const char *work;    /**< What its progress is called (progress.h); NULL: the general words. */
    const char *help;    /**< More for "noria COMMAND --help": options, examples; NULL: nothing. */
};

/** For command.most. */
#define ANY_WORDS 255

/** Commands that stand together in --help. */
struct command_group {
    const char *title;
    const struct command *commands;
    /** Further commands by their number, NULL behind the last; may be NULL. */
    const struct command *(*more)(size_t number);
};

/** A command of a group by its number; NULL behind the last. */
const struct command *command_at(const struct command_group *group, size_t number);

/** All groups, ended by one without a title. */
extern const struct command_group command_groups[];

/** The lines of --help for the options that stand in front of a command. */
extern const char command_common_options[];

/** Find a command by its name; NULL: there is none. */
const struct command *command_find(const char *name);

/** command_find() that also takes other words for a command (guesses.h), or tells what was meant.
 */
const struct command *command_look_up(const char *name);

/** Write how a command is called, what it does, and its options. */
void command_help(const struct command *command);

/** Check how many words follow a command, and that none is an option. @return false: it is told. */
bool command_check(const struct command *command, int argc, char **argv);

/** Run a command whose words are checked. @param argv May be changed. */
enum status command_perform(const struct command *command, struct session *session, int argc,
                            char **argv);

/** Say what is wrong with a command line, and how the command is called. @return STATUS_UNKNOWN. */
enum status command_usage(const char *name, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/**
 * command_usage() for what getopt_long(3) has found to be wrong.
 * @param option What that has returned: '?', or ':' if a value is missing. For the latter, the
 * short options begin with ':', which also keeps getopt_long() from telling errors itself.
 */
enum status command_option(int option, char **argv);

/**
 * Check the value of an option by the type of the node that takes it.
 * @param path Of the node in an operation's input: "/noria-ipvs:show-connections/limit".
 * @param value NULL: the option is not there.
 * @param[out] text What is to be sent: the value in the node's own spelling; "" without a value.
 * @return false: the value is wrong, which is told.
 */
bool command_value(struct session *session, const char *path, const char *value,
                   struct format *text);

/** Take an option without a value out of a command's words. @return Whether it was there. */
bool command_take_option(int *argc, char **argv, const char *option);

/** Tell an error and clear it. @return STATUS_WARNING if the agent refused, else STATUS_UNKNOWN. */
enum status command_failed(struct error *err);

/* The arrays. */
extern const struct command look_commands[];
extern const struct command configure_commands[];
extern const struct command operate_commands[];

/** The commands that engines bring (look.h), for command_group.more. */
const struct command *look_engine_command(size_t number);

/** Commands that can be called and are not in --help. */
extern const struct command hidden_commands[];

#endif
