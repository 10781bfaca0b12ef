/*
 * Reloads slurmctld after a change of slurm.conf.
 *
 * slurmctld rereads most of the file on request, but exits if the set of nodes has changed. In that
 * case it is restarted, which does not affect jobs. The restart uses systemd if that is running,
 * and otherwise slurmctld's previous command line. A restart does not inform the nodes, so
 * "scontrol reconfigure" follows.
 *
 * In a device group, only the machine that runs the active slurmctld requests the reconfiguration.
 * slurmctld reads the slurm.conf of its own machine. If another machine made the request, that file
 * would lack the partition states that operators have set, and they would be lost.
 */
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "agent/program/command.h"
#include "agent/replica/peers.h"
#include "backends/compute/compute.h"
#include "base/file.h"
#include "base/path_probe.h"
#include "base/string_match.h"
#include "base/systemd.h"
#include "distribution.h"

#define LIMIT_MS 30000
#define PING_MS 100

/*
 * If no slurmctld process exists once less than LAST_MS of the LIMIT_MS timeout remains, its start
 * has failed.
 */
#define LAST_MS 25000
#define MILLISECOND UINT64_C(1000000)
#define OUTPUT_MAX 4096
/* Larger than the kernel's limit for a command line. */
#define COMMAND_LINE_MAX ((size_t)1 << 24)

/* One reload in progress. */
struct reloading {
    struct compute *compute;
    enum compute_demand demand;
    /* `command_line` has slurmctld's arguments, each ended by a NUL. NULL selects the default. */
    char *file, *command_line;
    size_t length;
    bool ended;
    bool restarted;          /* slurmctld has been restarted */
    off_t logged;            /* the size of slurmctld's log before the restart */
    struct program *program; /* the running command, or the old slurmctld until it exits */
    uint64_t until;          /* the deadline, in uv_hrtime() time */
    uv_timer_t timer;
    char fault[COMPUTE_REASON_SIZE];
    void (*done)(void *arg, const char *fault);
    void *arg;
};

static void ping(struct reloading *reloading);
static void reconfigure(struct reloading *reloading);

static void on_closed(uv_handle_t *handle)
{
    struct reloading *reloading = handle->data;
    free(reloading->file);
    free(reloading->command_line);
    free(reloading);
}

static void end(struct reloading *reloading, const char *fault)
{
    reloading->ended = true;
    console_renew(reloading->compute->reader);
    console_renew(reloading->compute->writer);
    reloading->done(reloading->arg, fault);
    uv_close((uv_handle_t *)&reloading->timer, on_closed);
}

static void run(struct reloading *reloading, char *const *arguments,
                void (*done)(void *arg, const struct program_result *result))
{
    const struct program_variable variables[] = {{"SLURM_CONF", reloading->file}, {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .limit_ms = LIMIT_MS,
                                            .done = done,
                                            .arg = reloading};
    command_start(reloading->compute->backend->loop, options, &reloading->program);
}

/* Return whether /proc/PID/FILE contains the string `what`. */
static bool process_has(long pid, const char *file, const char *what)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%ld/%s", pid, file);
    AUTO_FREE char *text = pid > 1 ? file_read_at(AT_FDCWD, path, OUTPUT_MAX, NULL) : NULL;
    return text && strstr(text, what);
}

/*
 * Return whether a process runs in a container, that is, in a PID namespace below the agent's. Such
 * a process has more than one PID in its NSpid line.
 */
static bool is_in_container(long pid)
{
    char numbers[48];
    snprintf(numbers, sizeof(numbers), "\nNSpid:\t%ld\t", pid);
    return process_has(pid, "status", numbers);
}

/* Find a daemon by its systemd unit. Debian 13 runs 'slurmctld --systemd', without a PID file. */
static pid_t find_in_unit(const char *daemon)
{
    AUTO_FREE char *unit = xformat("/%s.service", daemon);
    /* If this node does not run systemd, any such unit belongs to a container. */
    AUTO_CLOSEDIR DIR *processes = has_systemd() ? opendir("/proc") : NULL;
    struct dirent *entry;
    while (processes && (entry = readdir(processes))) {
        long pid = strtol(entry->d_name, NULL, 10);
        if (process_has(pid, "comm", daemon) && process_has(pid, "cgroup", unit) &&
            !is_in_container(pid))
            return (pid_t)pid;
    }
    return 0;
}

/*
 * Copy the value of `setting` from the slurm.conf at the path `name` into `value`. If the file
 * lacks the setting, leave `value` unchanged.
 */
static void read_setting(const char *name, const char *setting, char value[PATH_MAX])
{
    CLEANUP(conf_file_free) struct conf_file file = {0};
    AUTO_FREE char *text = NULL;
    conf_text_read(name, &text, NULL);
    if (text)
        conf_file_load(name, text, &file, NULL);
    for (size_t i = 0; i < file.count; i++) {
        const char *at = file.statements[i].pairs;
        struct conf_pair pair;
        if (at && conf_next_pair(&at, &pair) && conf_is(&pair, setting))
            snprintf(value, PATH_MAX, "%.*s", (int)pair.value_length, pair.value);
    }
}

/* Return a daemon's PID from the file that `setting` names, or else from its systemd unit, or 0. */
static pid_t find_daemon(const char *file, const char *daemon, const char *setting)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "/run/%s.pid", daemon);
    read_setting(file, setting, path);
    AUTO_FREE char *text =
        path_answers(path) ? file_read_at(AT_FDCWD, path, OUTPUT_MAX, NULL) : NULL;
    long pid = text ? strtol(text, NULL, 10) : 0;
    return process_has(pid, "comm", daemon) && !process_has(pid, "status", "(zombie)")
               ? (pid_t)pid
               : find_in_unit(daemon);
}

static pid_t find_process(const char *file)
{
    return find_daemon(file, "slurmctld", "SlurmctldPidFile");
}

bool compute_has_slurmd(const char *file)
{
    return find_daemon(file, "slurmd", "SlurmdPidFile");
}

bool compute_has_controller(const char *file)
{
    return find_process(file);
}

const struct conf_controller *compute_own_controller(const struct conf_pool *pool)
{
    char own[HOST_NAME_MAX + 1] = "";
    gethostname(own, sizeof(own) - 1);
    size_t length = strcspn(own, ".");
    for (size_t i = 0; i < pool->controller_count; i++) {
        const char *name = pool->controllers[i].name;
        if (strcspn(name, ".") == length && !strncasecmp(name, own, length))
            return &pool->controllers[i];
    }
    return NULL;
}

/* Reading slurmctld's log, to find out why slurmctld has exited. */

static int open_log(const struct reloading *reloading)
{
    char path[PATH_MAX] = "";
    read_setting(reloading->file, "SlurmctldLogFile", path);
    return path_answers(path) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
}

static void note_log_size(struct reloading *reloading)
{
    AUTO_CLOSE int fd = open_log(reloading);
    reloading->logged = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
}

/* Return the last occurrence of `word` in `text`, or NULL. */
static const char *last_line(const char *text, const char *word)
{
    const char *found = NULL;
    for (const char *at = text; (at = strstr(at, word)); at++)
        found = at;
    return found;
}

/*
 * End the reload with an error that quotes the cause which slurmctld has printed or logged.
 * @param what What has happened. The error message begins with it.
 */
static void end_with_cause(struct reloading *reloading, const char *what, const char *output)
{
    char log[OUTPUT_MAX] = "";
    AUTO_CLOSE int fd = open_log(reloading);
    off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END), from = size - OUTPUT_MAX + 1;
    if (fd >= 0 &&
        pread(fd, log, OUTPUT_MAX - 1, from > reloading->logged ? from : reloading->logged) < 0)
        *log = '\0';
    const char *const causes[] = {last_line(log, "fatal: "), last_line(output, "fatal: "),
                                  last_line(log, "error: "), *output ? output : "look at its log"};
    size_t i = 0;
    while (!causes[i])
        i++;
    snprintf(reloading->fault, sizeof(reloading->fault), "%s: %.*s", what,
             (int)strcspn(causes[i], "\n"), causes[i]);
    end(reloading, reloading->fault);
}

/* Pinging slurmctld until it replies. */

static void on_ping_due(uv_timer_t *timer)
{
    ping(timer->data);
}

/*
 * Return whether the output of "scontrol ping" shows this machine's slurmctld as up, as in
 * "Slurmctld(primary) at head is UP". The output has a line for each controller, and the local one
 * is found by the host name. If no line has that name, because an alias is used, return whether any
 * controller is up.
 * @param[out] standby Whether a controller earlier in the list is up, so that the local one is only
 *     a standby.
 */
static bool is_up(const char *text, bool *standby)
{
    char own[HOST_NAME_MAX + 1] = "";
    gethostname(own, sizeof(own) - 1);
    size_t length = strcspn(own, ".");
    bool any = false;
    for (const char *at = strstr(text, ") at "); at; at = strstr(at, ") at ")) {
        at += 5;
        size_t name = strcspn(at, " \n");
        bool up = starts_with(at + name, " is UP");
        if (strcspn(at, ". \n") == length && !strncasecmp(at, own, length)) {
            *standby = any;
            return up;
        }
        any = any || up;
    }
    return any;
}

/*
 * Fail the reload because slurmctld is running but unreachable. slurmctld logs nothing in this
 * case, so the message is built from the ping's output.
 * @param answer The output of "scontrol ping".
 */
static void end_unreached(struct reloading *reloading, const char *answer)
{
    CLEANUP(conf_pool_free) struct conf_pool pool = {0};
    const char *error_text = compute_error_text(answer);
    AUTO_FREE char *text = NULL;
    conf_text_read(reloading->file, &text, NULL);
    if (text)
        conf_pool_load(reloading->file, text, &pool, NULL);
    const struct conf_controller *own = compute_own_controller(&pool);
    const char *cause = error_text ? error_text : "check that address, the firewall and munged";
    snprintf(reloading->fault, sizeof(reloading->fault),
             "slurmctld runs, but does not answer at %.100s: %.*s",
             !own           ? "its address"
             : own->address ? own->address
                            : own->name,
             (int)strcspn(cause, "\n"), cause);
    end(reloading, reloading->fault);
}

static void on_pinged(void *arg, const struct program_result *result)
{
    struct reloading *reloading = arg;
    reloading->program = NULL;
    bool standby = false, up = is_up(result->output.text, &standby);
    /*
     * A standby controller must not request the reconfiguration, because that would make the active
     * controller exit if the set of nodes has changed.
     */
    if (up && (standby || reloading->demand == COMPUTE_BEGIN))
        end(reloading, NULL);
    else if (up)
        reconfigure(reloading);
    else if (uv_hrtime() > reloading->until - LAST_MS * MILLISECOND &&
             !find_process(reloading->file))
        end_with_cause(reloading, "slurmctld ends at its start", "");
    else if (uv_hrtime() > reloading->until)
        end_unreached(reloading, result->output.text);
    else
        uv_timer_start(&reloading->timer, on_ping_due, PING_MS, 0);
}

static void ping(struct reloading *reloading)
{
    char *arguments[] = {"scontrol", "ping", NULL};
    run(reloading, arguments, on_pinged);
}

/* Starting and restarting slurmctld. */

static void on_started(void *arg, const struct program_result *result)
{
    struct reloading *reloading = arg;
    char ending[PROGRAM_ENDING_SIZE];
    reloading->program = NULL;
    if (result->fault == PROGRAM_NO_FILE) {
        end(reloading, "slurmctld is missing: install the package " NORIA_PACKAGE_SLURMCTLD);
    } else if (result->fault || result->status) {
        char what[PROGRAM_ENDING_SIZE + 32];
        snprintf(what, sizeof(what), "the start of slurmctld %s", program_ending(result, ending));
        end_with_cause(reloading, what, result->output.text);
    } else if (reloading->demand == COMPUTE_END) {
        end(reloading, NULL);
    } else {
        reloading->until = uv_hrtime() + LIMIT_MS * MILLISECOND;
        ping(reloading);
    }
}

static void start(struct reloading *reloading)
{
    CLEANUP(arguments_free) struct arguments arguments = {0};
    for (size_t i = 0; reloading->command_line && i < reloading->length;
         i += strlen(reloading->command_line + i) + 1)
        arguments_add(&arguments, reloading->command_line + i);
    if (!arguments.count)
        arguments_add(&arguments, "slurmctld");
    run(reloading, arguments.list, on_started);
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct reloading *reloading = arg;
    reloading->program = NULL;
    if (reloading->demand == COMPUTE_END)
        end(reloading, NULL);
    else
        start(reloading);
}

/* Stop slurmctld and, if wanted, start it again. */
static void restart(struct reloading *reloading)
{
    char path[64];
    pid_t pid = find_process(reloading->file);
    reloading->restarted = true;
    note_log_size(reloading);
    if (has_systemd()) {
        char *verb = reloading->demand == COMPUTE_END ? "stop" : "restart";
        char *arguments[] = {"systemctl", verb, "slurmctld.service", NULL};
        run(reloading, arguments, on_started);
        return;
    }
    snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)pid);
    reloading->command_line =
        pid ? file_read_at(AT_FDCWD, path, COMMAND_LINE_MAX, &reloading->length) : NULL;
    reloading->program =
        pid ? program_adopt(reloading->compute->backend->loop, pid, on_ended, reloading) : NULL;
    if (!reloading->program) {
        on_ended(reloading, NULL);
        return;
    }
    program_signal(reloading->program, SIGTERM);
    /* Kill slurmctld after a timeout, since it may be blocked on a hung disk. */
    program_hasten(reloading->program, LIMIT_MS);
}

/* Return whether slurmctld asks for a restart, or has exited while rereading slurm.conf. */
static bool wants_restart(const struct reloading *reloading, const char *answer)
{
    return strstr(answer, "node configuration changes") || strstr(answer, "Zero Bytes") ||
           !find_process(reloading->file);
}

static void on_reconfigured(void *arg, const struct program_result *result)
{
    struct reloading *reloading = arg;
    char ending[PROGRAM_ENDING_SIZE];
    const char *error_text = compute_error_text(result->output.text);
    reloading->program = NULL;
    if (!result->fault && !result->status) {
        end(reloading, NULL);
    } else if (strstr(result->output.text, "Socket timed out") && uv_hrtime() < reloading->until) {
        /*
         * slurmctld is still reading its configuration, blocked on a DNS lookup. Wait for it by
         * sending a query, to which it replies when it has finished.
         */
        run(reloading, (char *[]){"scontrol", "show", "config", NULL}, on_reconfigured);
    } else if (!reloading->restarted && !result->late &&
               wants_restart(reloading, result->output.text)) {
        restart(reloading);
    } else {
        snprintf(reloading->fault, sizeof(reloading->fault), "'scontrol reconfigure' %s: %.*s",
                 program_ending(result, ending), error_text ? (int)strcspn(error_text, "\n") : 0,
                 error_text ? error_text : "");
        end(reloading, reloading->fault);
    }
}

static void reconfigure(struct reloading *reloading)
{
    char *arguments[] = {"scontrol", "reconfigure", NULL};
    reloading->until = uv_hrtime() + LIMIT_MS * MILLISECOND;
    run(reloading, arguments, on_reconfigured);
}

struct reloading *compute_reload(struct compute *compute, const char *file,
                                 enum compute_demand demand,
                                 void (*done)(void *arg, const char *fault), void *arg)
{
    struct reloading *reloading = xcalloc(1, sizeof(*reloading));
    reloading->file = xstrdup(file);
    reloading->compute = compute;
    reloading->demand = demand;
    reloading->done = done;
    reloading->arg = arg;
    uv_timer_init(compute->backend->loop, &reloading->timer);
    reloading->timer.data = reloading;
    reloading->until = uv_hrtime() + LIMIT_MS * MILLISECOND;
    if (demand != COMPUTE_READ || !find_process(reloading->file))
        restart(reloading);
    else if (replica_in_group(compute->backend->agent))
        ping(reloading);
    else
        reconfigure(reloading);
    /*
     * `reloading` is still valid even if the reload has ended, because the event loop frees it
     * later.
     */
    return reloading->ended ? NULL : reloading;
}

void compute_reload_cancel(struct reloading *reloading)
{
    if (!reloading)
        return;
    program_leave(reloading->program);
    end(reloading, "the agent ends");
}
