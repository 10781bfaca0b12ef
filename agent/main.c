/*
 * noriad: the program around the agent.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sysexits.h>

#include "agent/backup/folder.h"
#include "agent/backup/restore.h"
#include "agent/left_out.h"
#include "agent/life.h"
#include "agent/offline.h"
#include "agent/options.h"
#include "agent/program/kept_socket.h"
#include "agent/schema/secret_keys.h"
#include "agent/status.h"
#include "agent/watchdog.h"
#include "base/log.h"
#include "base/log_queue.h"
#include "privilege/root.h"

static void print_error(const char *what, const struct error *err)
{
    secret_keys_remove(err->path);
    fprintf(stderr, "%s: %s%s%s\n", what, err->path ? err->path : "", err->path ? ": " : "",
            error_message(err));
}

static int check(const struct agent_options *options)
{
    CLEANUP(error_clear) struct error error = {0};
    if (offline_check(options, &error) == DONE) {
        printf("%s is valid\n", options->config);
        return EXIT_SUCCESS;
    }
    left_out_explain(&error);
    print_error(options->config, &error);
    return EXIT_FAILURE;
}

static int adopt(const struct agent_options *options)
{
    return offline_adopt(options, print_error) == DONE ? EXIT_SUCCESS : EXIT_FAILURE;
}

static void tell_failure(struct error *error)
{
    secret_keys_remove(error->path);
    left_out_explain(error);
    log_error(AREA_AGENT, "cannot start: %s%s%s", error->path ? error->path : "",
              error->path ? ": " : "", error_message(error));
    status_tell_failure(error_message(error));
    error_clear(error);
}

/* One life of the agent. @return An exit status; EX_TEMPFAIL: a restore needs another life. */
static int live(const struct agent_options *options, int root)
{
    static struct agent agent; /* threads hold its address */
    struct error error = {0};
    bool restored;
    if (backup_exchange(options->state_dir, &restored, &error) != DONE)
        return tell_failure(&error), EXIT_FAILURE;
    const bool started =
        life_start(&agent, options, root, &error) == DONE && watchdog_start(&agent, &error) == DONE;
    if (started)
        life_run(&agent);
    else
        tell_failure(&error);
    watchdog_leave_agent();
    life_end(&agent);
    watchdog_stop();
    static bool undone; /* once: the former files may be no better */
    if (!started && restored && !undone && (undone = backup_undo_exchange(options->state_dir))) {
        log_error(AREA_AGENT, "the restore is taken back: the former files come back");
        return live(options, root);
    }
    if (!started || agent.failed)
        return EXIT_FAILURE;
    return !restore_wants_start() ? EXIT_SUCCESS : agent.netconf ? EXIT_FAILURE : EX_TEMPFAIL;
}

static int run(const struct agent_options *options)
{
    /* systemd starts a new process. Without it, this one goes on: it cannot get its rights back. */
    const bool supervised = getenv("INVOCATION_ID") && getenv("NOTIFY_SOCKET");
    struct error error = {0};
    int root, status = EXIT_FAILURE;
    kept_socket_inherit();
    if (life_give_up_rights(&root, &error) != DONE) {
        tell_failure(&error);
    } else {
        log_queue_start(); /* not before: a thread would keep the rights */
        while ((status = live(options, root)) == EX_TEMPFAIL && !supervised)
            ;
    }
    if (status == EXIT_SUCCESS && root_is_stopping())
        status = EX_TEMPFAIL;
    root_end();
    log_queue_flush();
    return status;
}

int main(int argc, char **argv)
{
    /* libyang's localtime(3) would look at /etc/localtime for each time that is read. */
    setenv("TZ", ":/etc/localtime", 0);
    static struct agent_options options; /* its paths stay as long as the process */
    switch (options_read(argc, argv, &options)) {
    case OPTIONS_RUN:
        return options.check ? check(&options) : options.adopt ? adopt(&options) : run(&options);
    case OPTIONS_DONE:
        return EXIT_SUCCESS;
    default:
        return 2;
    }
}
