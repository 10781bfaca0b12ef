/*
 * The command "noria group sync". It shows how this member differs from another member, asks for
 * confirmation, and then takes over the other member's configuration.
 */
#include <getopt.h>
#include <stdio.h>

#include "cli/grammar/capture.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

struct sync {
    const char *from;
    bool dry_run, yes;
};

static bool read_options(struct sync *sync, int argc, char **argv)
{
    static const struct option names[] = {{"from", required_argument, NULL, 'f'},
                                          {"dry-run", no_argument, NULL, 'n'},
                                          {"yes", no_argument, NULL, 'y'},
                                          {0}};
    optind = 0;
    for (int option; (option = getopt_long(argc, argv, ":", names, NULL)) != -1;) {
        if (option == 'f')
            sync->from = optarg;
        else if (option == 'n')
            sync->dry_run = true;
        else if (option == 'y')
            sync->yes = true;
        else
            return command_option(option, argv), false;
    }
    if (optind < argc)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind]), false;
    if (!sync->from)
        command_usage(argv[0], "say whose configuration is taken: --from MEMBER");
    return sync->from;
}

/*
 * Call the RPC sync-from.
 * @param digest The digest that the dry run has returned, or NULL to make this call the dry run.
 */
static enum outcome call(struct session *session, const char *from, const char *digest,
                         struct lyd_node **reply, struct error *err)
{
    struct capture request;
    FILE *out = capture_begin(&request);
    fputs("<sync-from xmlns=\"" GROUP_SYNC_NAMESPACE "\">", out);
    format_element(out, "member", from);
    format_element(out, "dry-run", digest ? NULL : "true");
    format_element(out, "digest", digest);
    fputs("</sync-from>", out);
    AUTO_FREE char *xml = capture_end(&request);
    return session_call(session, xml, reply, err);
}

enum status group_sync_command(struct session *session, int argc, char **argv)
{
    struct sync sync = {0};
    struct lyd_node *reply = NULL;
    struct error err = {0};
    char digest[17];
    if (!read_options(&sync, argc, argv))
        return STATUS_UNKNOWN;
    if (call(session, sync.from, NULL, &reply, &err) != DONE)
        return command_failed(&err);
    const bool differs = data_find(reply, "line");
    snprintf(digest, sizeof(digest), "%s", data_text(reply, "digest"));
    group_print_lines(reply);
    lyd_free_all(reply);
    if (sync.dry_run) {
        terminal_print(PLAIN, "%s\n", differs ? "Nothing was changed." : "Nothing differs.");
        return STATUS_WELL;
    }
    if (differs && !sync.yes && !group_is_agreed("sync", "Make these changes?"))
        return STATUS_WARNING;
    if (call(session, sync.from, digest, NULL, &err) != DONE)
        return command_failed(&err);
    terminal_print(PLAIN, "This member has the configuration of %s.%s\n", sync.from,
                   differs ? " 'noria history' has the former one." : "");
    return STATUS_WELL;
}
