/*
 * Having slurmctld obey a new slurm.conf.
 *
 * It reads most of it again when it is told to, but ends itself if the nodes are others than
 * before: then it is started anew, which no job notices. systemd does so where it runs; elsewhere
 * slurmctld is started by the command line that it had. A start does not tell the nodes, so it is
 * followed by a reconfiguration.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "agent/program/command.h"
#include "backends/compute/compute.h"
#include "base/file.h"

#define LIMIT_MS 30000
#define PING_MS 100

/* One that has ended by then does not come back. */
#define LAST_MS 25000
#define MILLISECOND UINT64_C(1000000)
#define OUTPUT_MAX 4096
#define COMMAND_LINE_MAX ((size_t)1 << 24) /* more than the kernel takes */

/* One request at work. */
struct obeying {
    struct compute *compute;
    enum compute_demand demand;
    char *file, *command_line; /* of slurmctld, its words ended by zeros; NULL: the standard one */
    size_t length;
    bool ended;
    bool restarted;          /* slurmctld has been started anew */
    off_t logged;            /* the size of its log before */
    struct program *program; /* the one at work, or slurmctld until it has gone */
    uint64_t until;          /* uv_hrtime() */
    uv_timer_t timer;
    char fault[COMPUTE_REASON_SIZE];
    void (*done)(void *arg, const char *fault);
    void *arg;
};

static void ping(struct obeying *obeying);
static void reconfigure(struct obeying *obeying);

static void on_closed(uv_handle_t *handle)
{
    struct obeying *obeying = handle->data;
    free(obeying->file);
    free(obeying->command_line);
    free(obeying);
}

static void end(struct obeying *obeying, const char *fault)
{
    obeying->ended = true;
    console_renew(obeying->compute->reader);
    console_renew(obeying->compute->writer);
    obeying->done(obeying->arg, fault);
    uv_close((uv_handle_t *)&obeying->timer, on_closed);
}

static void run(struct obeying *obeying, char *const *arguments,
                void (*done)(void *arg, const struct program_result *result))
{
    const struct program_variable variables[] = {{"SLURM_CONF", obeying->file}, {0}};
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .limit_ms = LIMIT_MS,
                                            .done = done,
                                            .arg = obeying};
    command_start(obeying->compute->backend->loop, options, &obeying->program);
}

/* Whether a file of a process in /proc has a text. */
static bool process_has(long pid, const char *file, const char *what)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%ld/%s", pid, file);
    char *text = pid > 1 ? file_read_at(AT_FDCWD, path, OUTPUT_MAX, NULL) : NULL;
    bool has = text && strstr(text, what);
    free(text);
    return has;
}

/* 'slurmctld --systemd', as the unit of Debian 13 has it, writes no file with its number. */
static pid_t find_in_unit(void)
{
    DIR *processes = opendir("/proc");
    struct dirent *entry;
    long found = 0;
    while (processes && !found && (entry = readdir(processes))) {
        long pid = strtol(entry->d_name, NULL, 10);
        if (process_has(pid, "comm", "slurmctld") &&
            process_has(pid, "cgroup", "/slurmctld.service"))
            found = pid;
    }
    if (processes)
        closedir(processes);
    return (pid_t)found;
}

/* Put the value of a setting of the file in the place of its default. */
static void read_setting(const char *name, const char *setting, char value[PATH_MAX])
{
    struct conf_file file = {0};
    char *text;
    conf_text_read(name, &text, NULL);
    if (text)
        conf_file_load(name, text, &file, NULL);
    for (size_t i = 0; i < file.count; i++) {
        const char *at = file.statements[i].pairs;
        struct conf_pair pair;
        if (at && conf_next_pair(&at, &pair) && conf_is(&pair, setting))
            snprintf(value, PATH_MAX, "%.*s", (int)pair.value_length, pair.value);
    }
    conf_file_free(&file);
    free(text);
}

/* The process that the file's SlurmctldPidFile names, or that of the unit, or 0. */
static pid_t find_process(const char *file)
{
    char path[PATH_MAX] = "/run/slurmctld.pid";
    read_setting(file, "SlurmctldPidFile", path);
    char *text = file_read_at(AT_FDCWD, path, OUTPUT_MAX, NULL);
    long pid = text ? strtol(text, NULL, 10) : 0;
    free(text);
    return process_has(pid, "comm", "slurmctld") && !process_has(pid, "status", "(zombie)")
               ? (pid_t)pid
               : find_in_unit();
}

bool compute_has_controller(const char *file)
{
    return find_process(file);
}

/* Why it has ended. */

static int open_log(const struct obeying *obeying)
{
    char path[PATH_MAX] = "";
    read_setting(obeying->file, "SlurmctldLogFile", path);
    return open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
}

static void note_log_size(struct obeying *obeying)
{
    int fd = open_log(obeying);
    obeying->logged = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
    if (fd >= 0)
        close(fd);
}

/* The last line with a word, from that word on; or NULL. */
static const char *last_line(const char *text, const char *word)
{
    const char *found = NULL;
    for (const char *at = text; (at = strstr(at, word)); at++)
        found = at;
    return found;
}

/* End with the cause that slurmctld has printed or logged. @param what Has happened. */
static void end_with_cause(struct obeying *obeying, const char *what, const char *output)
{
    char log[OUTPUT_MAX] = "";
    int fd = open_log(obeying);
    off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END), from = size - OUTPUT_MAX + 1;
    if (fd >= 0 &&
        pread(fd, log, OUTPUT_MAX - 1, from > obeying->logged ? from : obeying->logged) < 0)
        *log = '\0';
    if (fd >= 0)
        close(fd);
    const char *const causes[] = {last_line(log, "fatal: "), last_line(output, "fatal: "),
                                  last_line(log, "error: "), *output ? output : "look at its log"};
    size_t i = 0;
    while (!causes[i])
        i++;
    snprintf(obeying->fault, sizeof(obeying->fault), "%s: %.*s", what,
             (int)strcspn(causes[i], "\n"), causes[i]);
    end(obeying, obeying->fault);
}

/* Until it answers. */

static void on_ping_due(uv_timer_t *timer)
{
    ping(timer->data);
}

/*
 * Whether the slurmctld of this machine answers: "Slurmctld(primary) at head is UP". The others of
 * the pool answer without it, too. One that has no name of this machine, but an alias, is any.
 * @param[out] standby Whether one before it answers, which is in charge then.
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
        bool up = !strncmp(at + name, " is UP", 6);
        if (strcspn(at, ". \n") == length && !strncasecmp(at, own, length)) {
            *standby = any;
            return up;
        }
        any = any || up;
    }
    return any;
}

static void on_pinged(void *arg, const struct program_result *result)
{
    struct obeying *obeying = arg;
    obeying->program = NULL;
    bool standby = false, up = is_up(result->output.text, &standby);
    /* Another controller that is in charge would end if it read other nodes than it has. */
    if (up && (standby || obeying->demand == COMPUTE_BEGIN))
        end(obeying, NULL);
    else if (up)
        reconfigure(obeying);
    else if (uv_hrtime() > obeying->until)
        end(obeying, "slurmctld does not answer after its start: look at its log");
    else if (uv_hrtime() > obeying->until - LAST_MS * MILLISECOND && !find_process(obeying->file))
        end_with_cause(obeying, "slurmctld ends at its start", "");
    else
        uv_timer_start(&obeying->timer, on_ping_due, PING_MS, 0);
}

static void ping(struct obeying *obeying)
{
    char *arguments[] = {"scontrol", "ping", NULL};
    run(obeying, arguments, on_pinged);
}

/* The start. */

static void on_started(void *arg, const struct program_result *result)
{
    struct obeying *obeying = arg;
    char ending[PROGRAM_ENDING_SIZE];
    obeying->program = NULL;
    if (result->fault == PROGRAM_NO_FILE) {
        end(obeying, "slurmctld is missing: install the package slurmctld");
    } else if (result->fault || result->status) {
        char what[PROGRAM_ENDING_SIZE + 32];
        snprintf(what, sizeof(what), "the start of slurmctld %s", program_ending(result, ending));
        end_with_cause(obeying, what, result->output.text);
    } else if (obeying->demand == COMPUTE_END) {
        end(obeying, NULL);
    } else {
        obeying->until = uv_hrtime() + LIMIT_MS * MILLISECOND;
        ping(obeying);
    }
}

static void start(struct obeying *obeying)
{
    struct arguments arguments = {0};
    for (size_t i = 0; obeying->command_line && i < obeying->length;
         i += strlen(obeying->command_line + i) + 1)
        arguments_add(&arguments, obeying->command_line + i);
    if (!arguments.count)
        arguments_add(&arguments, "slurmctld");
    run(obeying, arguments.failed ? NULL : arguments.list, on_started);
    arguments_free(&arguments);
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct obeying *obeying = arg;
    obeying->program = NULL;
    if (obeying->demand == COMPUTE_END)
        end(obeying, NULL);
    else
        start(obeying);
}

/* Have it end and, if that is wanted, start again. */
static void restart(struct obeying *obeying)
{
    char path[64];
    pid_t pid = find_process(obeying->file);
    obeying->restarted = true;
    note_log_size(obeying);
    if (!access("/run/systemd/system", F_OK)) {
        char *verb = obeying->demand == COMPUTE_END ? "stop" : "restart";
        char *arguments[] = {"systemctl", verb, "slurmctld.service", NULL};
        run(obeying, arguments, on_started);
        return;
    }
    snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)pid);
    obeying->command_line =
        pid ? file_read_at(AT_FDCWD, path, COMMAND_LINE_MAX, &obeying->length) : NULL;
    obeying->program =
        pid ? program_adopt(obeying->compute->backend->loop, pid, on_ended, obeying) : NULL;
    if (!obeying->program) {
        on_ended(obeying, NULL);
        return;
    }
    program_signal(obeying->program, SIGTERM);
    program_hasten(obeying->program, LIMIT_MS); /* it may wait for a disk that does not answer */
}

/* Whether slurmctld says so, or has ended while it read the file. */
static bool wants_restart(const struct obeying *obeying, const char *answer)
{
    return strstr(answer, "node configuration changes") || strstr(answer, "Zero Bytes") ||
           !find_process(obeying->file);
}

static void on_reconfigured(void *arg, const struct program_result *result)
{
    struct obeying *obeying = arg;
    char ending[PROGRAM_ENDING_SIZE];
    const char *complaint = compute_complaint(result->output.text);
    obeying->program = NULL;
    if (!result->fault && !result->status) {
        end(obeying, NULL);
    } else if (strstr(result->output.text, "Socket timed out") && uv_hrtime() < obeying->until) {
        /* It is still reading, as it waits for a name server, and answers this when it is done. */
        run(obeying, (char *[]){"scontrol", "show", "config", NULL}, on_reconfigured);
    } else if (!obeying->restarted && !result->late &&
               wants_restart(obeying, result->output.text)) {
        restart(obeying);
    } else {
        snprintf(obeying->fault, sizeof(obeying->fault), "'scontrol reconfigure' %s: %.*s",
                 program_ending(result, ending), complaint ? (int)strcspn(complaint, "\n") : 0,
                 complaint ? complaint : "");
        end(obeying, obeying->fault);
    }
}

static void reconfigure(struct obeying *obeying)
{
    char *arguments[] = {"scontrol", "reconfigure", NULL};
    obeying->until = uv_hrtime() + LIMIT_MS * MILLISECOND;
    run(obeying, arguments, on_reconfigured);
}

struct obeying *compute_obey(struct compute *compute, const char *file, enum compute_demand demand,
                             void (*done)(void *arg, const char *fault), void *arg)
{
    struct obeying *obeying = calloc(1, sizeof(*obeying));
    if (!obeying || !(obeying->file = strdup(file))) {
        free(obeying);
        done(arg, "the agent has no memory for it");
        return NULL;
    }
    obeying->compute = compute;
    obeying->demand = demand;
    obeying->done = done;
    obeying->arg = arg;
    uv_timer_init(compute->backend->loop, &obeying->timer);
    obeying->timer.data = obeying;
    if (demand != COMPUTE_READ || !find_process(obeying->file))
        restart(obeying);
    else
        reconfigure(obeying);
    return obeying->ended ? NULL : obeying; /* it is freed later, from the loop */
}

void compute_obey_cancel(struct obeying *obeying)
{
    if (!obeying)
        return;
    program_leave(obeying->program);
    end(obeying, "the agent ends");
}
