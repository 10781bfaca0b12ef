/*
 * noria: the command-line tool that inspects and controls an agent.
 */
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/alloc.h"
#include "cli/command.h"
#include "cli/configure/complete.h"
#include "cli/group/group.h"
#include "cli/guesses.h"
#include "cli/look/display.h"
#include "cli/subsystem.h"
#include "cli/terminal.h"

struct options {
    const char *host, *socket, *member;
    bool help, with_private, subsystem;
};

static void print_help(void)
{
    printf("Usage: noria [OPTION]... [COMMAND [ARGUMENT]...]\n"
           "Look at the load balancers and clusters that an agent runs, and change them.\n"
           "Without a command: noria status.\n");
    const struct command *command;
    for (const struct command_group *group = command_groups; group->title; group++) {
        printf("\n%s:\n", group->title);
        for (size_t i = 0; (command = command_at(group, i)); i++) {
            int width =
                printf("  %s%s%s", command->name, *command->usage ? " " : "", command->usage);
            if (width > 26) /* put the summary on the next line */
                width = printf("\n") - 1;
            printf("%*s%s\n", 28 - width, "", command->summary);
        }
    }
    printf("\nOptions:\n%s"
           "\n"
           "Exit status: 0 all is well, 1 something is down or refused, 2 something does not\n"
           "serve, 3 no agent or a wrong command line. See noria(1). noria.conf(5) has all\n"
           "settings, and noria-import(8) converts the files of other programs.\n",
           command_common_options);
}

/*
 * Print help on the words that can follow a command's arguments, if those arguments name nodes of
 * the YANG modules. Return whether help was printed.
 */
static bool explain_words(const struct options *options, char **words)
{
    struct session *session;
    if (session_open(options->host, options->socket, false, &session, NULL) != DONE)
        return false;
    bool explained = complete_explain(session, words);
    session_close(session);
    return explained;
}

/* Give advice on the option that getopt_long() has just rejected. Return the exit status. */
static int refuse_option(char **argv)
{
    const char *advice =
        guess_option(optopt ? (char[]){'-', (char)optopt, '\0'} : argv[optind - 1]);
    fprintf(stderr, "%s%sSee noria --help.\n", advice ? advice : "", advice ? ". " : "");
    return STATUS_UNKNOWN;
}

/*
 * Parse the options before the command.
 * @return The exit status if the program should exit, or -1 to continue.
 */
static int read_options(int argc, char **argv, struct options *options)
{
    static const struct option names[] = {
        {"host", required_argument, NULL, 'H'},   {"socket", required_argument, NULL, 's'},
        {"member", required_argument, NULL, 'm'}, {"json", no_argument, NULL, 'j'},
        {"help", no_argument, NULL, 'h'},         {"version", no_argument, NULL, 'V'},
        {"show-secrets", no_argument, NULL, 'S'}, {"private", no_argument, NULL, 'p'},
        {"subsystem", no_argument, NULL, 'u'},    {NULL, 0, NULL, 0},
    };
    int option;
    while ((option = getopt_long(argc, argv, "+H:hV", names, NULL)) != -1) {
        if (option == 'h')
            return print_help(), STATUS_WELL;
        if (option == 'V')
            return printf("noria " NORIA_VERSION "\n"), STATUS_WELL;
        if (option == 'H')
            options->host = optarg;
        else if (option == 's')
            options->socket = optarg;
        else if (option == 'm')
            options->member = optarg;
        else if (option == 'p')
            options->with_private = true;
        else if (option == 'u')
            options->subsystem = true;
        else if (option == 'j')
            terminal.json = true;
        else if (option == 'S')
            terminal.secrets = true;
        else
            return refuse_option(argv);
    }
    return -1;
}

/*
 * Parse the options that apply to all commands and may follow the command's name, and remove them
 * from argv.
 * @return The number of words left in argv.
 */
static int take_common(int argc, char **argv, struct options *options)
{
    int kept = 1;
    bool words = false; /* true once "--" has been seen */
    for (int i = 1; i < argc; i++) {
        words |= !strcmp(argv[i], "--");
        if (!words && !strcmp(argv[i], "--json"))
            terminal.json = true;
        else if (!words && !strcmp(argv[i], "--show-secrets"))
            terminal.secrets = true;
        else if (!words && !strcmp(argv[i], "--private"))
            options->with_private = true;
        else if (!words && (!strcmp(argv[i], "--help") || (i == 1 && !strcmp(argv[i], "-h"))))
            options->help = true;
        else
            argv[kept++] = argv[i];
    }
    argv[kept] = NULL;
    return kept;
}

/*
 * Open /dev/null on any standard descriptor that is closed. Otherwise the session's socket would
 * get that number, and the program's output would go to the agent.
 */
static void fill_descriptors(void)
{
    int fd = STDIN_FILENO;
    while (fd >= 0 && fd <= STDERR_FILENO)
        /* No O_CLOEXEC: child processes must inherit the descriptor. */
        fd = open("/dev/null", O_RDWR);
    if (fd >= 0)
        close(fd);
}

/*
 * Return whether --member means the same after the command as before it. That is true of the
 * commands that only look, apart from 'show': 'show config' has a --member of its own.
 */
static bool takes_common_member(const struct command *command)
{
    const struct command *one;
    for (size_t i = 0; (one = command_at(&command_groups[0], i)); i++)
        if (!strcmp(one->name, command->name))
            return !command->names_entries;
    return false;
}

static int run(int argc, char **argv)
{
    static char *status_alone[] = {"status", NULL};
    struct options options = {0};
    struct session *session = NULL;
    struct error err = {0};
    struct format member;
    int status = read_options(argc, argv, &options);
    if (status >= 0)
        return status;
    if (options.subsystem &&
        (optind < argc || options.host || options.member || options.with_private)) {
        terminal_error("--subsystem takes no command, and no other option than --socket");
        return STATUS_UNKNOWN;
    }
    if (options.subsystem)
        return (int)subsystem_run(options.socket);
    char **words = optind < argc ? argv + optind : status_alone;
    int count = optind < argc ? take_common(argc - optind, words, &options) : 1;
    if (!strcmp(words[0], "help")) { /* "help COMMAND" is "COMMAND --help" */
        if (count == 1)
            return print_help(), STATUS_WELL;
        options.help = true;
        words++;
    }
    if (!strcmp(words[0], "version"))
        return printf("noria " NORIA_VERSION "\n"), STATUS_WELL;
    const struct command *command = command_look_up(words[0]);
    if (!command)
        return STATUS_UNKNOWN;
    if (options.help) {
        if (!words[1] || !explain_words(&options, words))
            command_help(command);
        return STATUS_WELL;
    }
    if (!options.member && takes_common_member(command))
        options.member = group_take_member(&count, words);
    if (!command_check(command, count, words))
        return STATUS_UNKNOWN;
    if (options.with_private && !command->may_be_private) {
        terminal_error("a private candidate ends with its command, so --private is for 'configure' "
                       "and 'edit': give 'noria --private configure' the lines, with 'commit'");
        return STATUS_UNKNOWN;
    }
    if (command->need != NEEDS_NOTHING &&
        session_open(options.host, options.socket, options.with_private, &session, &err) != DONE) {
        if (command->need == NEEDS_AGENT) {
            command_failed(&err);
            return STATUS_UNKNOWN;
        }
        error_clear(&err);
    }
    if (session && options.member &&
        session_forward(session, group_member_name(session, options.member, &member), &err) !=
            DONE) {
        command_failed(&err);
        session_close(session);
        return STATUS_UNKNOWN;
    }
    status = (int)command_perform(command, session, count, words);
    fflush(stdout); /* Show the output now, without waiting for the session to close. */
    if (command->gives_orders && status == STATUS_WELL)
        look_warn_of_unstored_orders(session);
    session_close_last(session);
    return status;
}

int main(int argc, char **argv)
{
    alloc_set_exit_status(STATUS_UNKNOWN);
    fill_descriptors();
    terminal_begin();
    int status = run(argc, argv);
    return terminal_end() ? status : STATUS_UNKNOWN;
}
