/*
 * noria-hook: runs a hook on behalf of keepalived, which ignores the exit status of its hooks, and
 * reports the result to the agent. The agent need not be running, since the report waits in
 * keepalived's FIFO.
 *
 *     noria-hook USER[:GROUP] HOOK PROGRAM [ARGUMENT...]
 *
 * TMPDIR names the folder of the FIFO. The report is one line, 'HOOK "HOOK" REASON'. The reason is
 * empty if the hook has succeeded.
 *
 * It also runs the tracked scripts. keepalived acts on their exit status, so the report only says
 * why a script cannot run as configured (hook.h).
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "privilege/hook.h"

#define UNSAFE "others than root can change it"
#define NOBODY 65534

/* A command to run. The strings are arguments of this program. */
struct hook {
    char *owner;
    char **command;
    bool tracked; /* It is a tracked script. */
    bool bound;   /* It must not outlive keepalived. */
};

/*
 * Return whether a user other than root can change a file or folder. This is keepalived's rule for
 * what it runs as root (enable_script_security).
 */
static bool is_writable_by_others(const struct stat *status)
{
    const bool sticky = S_ISDIR(status->st_mode) && status->st_mode & S_ISVTX;
    return status->st_uid || (!sticky && (status->st_mode & S_IWOTH ||
                                          (status->st_gid && status->st_mode & S_IWGRP)));
}

/*
 * Return whether only root can change a file and the folders above it. A missing file is left for
 * execvp(3) to report.
 */
static bool is_safe_path(const char *file)
{
    char path[PATH_MAX], *end;
    struct stat status;
    snprintf(path, sizeof(path), "%s", file);
    while ((end = strrchr(path, '/'))) {
        if (!stat(path, &status) && is_writable_by_others(&status))
            return false;
        *end = '\0';
    }
    return true;
}

static bool is_safe(const char *file)
{
    char real[PATH_MAX];
    return is_safe_path(file) && (!realpath(file, real) || is_safe_path(real));
}

/*
 * In the child process, switch to the user and group, and execute the command. Write each obstacle
 * to the pipe `faults`. Return only on failure.
 *
 * A deployment can make a tracked script unsafe on all nodes at once. A refusal would then leave
 * the addresses without a master, so such a script runs without rights.
 */
static void become(struct hook hook, int faults)
{
    const char *name = strsep(&hook.owner, ":");
    const struct passwd *user = getpwnam(name);
    const struct group *group = hook.owner ? getgrnam(hook.owner) : NULL;
    if (!user || (hook.owner && !group)) {
        dprintf(faults, "cannot be run: this node does not have its user or group");
        return;
    }
    uid_t uid = user->pw_uid;
    gid_t gid = group ? group->gr_gid : user->pw_gid;
    const bool unsafe = (!uid || !gid) && !is_safe(hook.command[0]);
    if (unsafe && !hook.tracked) {
        dprintf(faults, "cannot be run: " UNSAFE);
        return;
    }
    if (unsafe) {
        dprintf(faults, "is started as nobody, because " UNSAFE);
        uid = gid = NOBODY;
    }
    if (!setgroups(1, &gid) && !setgid(gid) && !setuid(uid) &&
        !prctl(PR_SET_PDEATHSIG, hook.bound ? SIGTERM : 0))
        execvp(hook.command[0], hook.command);
    dprintf(faults, "%scannot be run: %s", unsafe ? ", and " : "", strerror(errno));
}

/*
 * Run the hook and wait for it. Write what is to be reported into `reason`, which is all zero.
 * @return The exit status to pass on to keepalived.
 */
static int run(struct hook hook, char reason[HOOK_REASON_SIZE])
{
    int ends[2], status = 0;
    const pid_t pid = pipe2(ends, O_CLOEXEC) ? -1 : fork();
    if (pid < 0) {
        snprintf(reason, HOOK_REASON_SIZE, "cannot be run: %s", strerror(errno));
        return 126;
    }
    if (!pid) {
        become(hook, ends[1]);
        _exit(127);
    }
    close(ends[1]);
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    const bool tells_end = read(ends[0], reason, HOOK_REASON_SIZE - 1) <= 0 && !hook.tracked;
    if (tells_end && WIFSIGNALED(status))
        snprintf(reason, HOOK_REASON_SIZE, "was ended by signal %d", WTERMSIG(status));
    else if (tells_end && WEXITSTATUS(status))
        snprintf(reason, HOOK_REASON_SIZE, "ended with exit status %d", WEXITSTATUS(status));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

/* A script runs every second, so its reports would fill the FIFO while the agent is stopped. */
static void report_by_link(const char *path, const char *reason)
{
    char known[HOOK_REASON_SIZE] = "";
    if (readlink(path, known, sizeof(known) - 1) > 0 && strcmp(known, reason) != 0)
        unlink(path);
    if (*reason && symlink(reason, path) && errno != EEXIST)
        perror(path);
}

static void report_by_fifo(const char *path, const char *name, const char *reason)
{
    /* With O_RDWR, opening and writing the FIFO works even while it has no reader. */
    const int fifo = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (fifo >= 0)
        dprintf(fifo, "HOOK \"%s\" %s\n", name, reason);
}

int main(int argc, char **argv)
{
    char path[PATH_MAX], reason[HOOK_REASON_SIZE] = "";
    const char *folder = getenv("TMPDIR");
    if (argc < 4 || !folder) {
        fprintf(stderr, "noria-hook is started by the keepalived of noriad.\n");
        return 2;
    }
    const char *name = argv[2];
    const bool tracked = !strncmp(name, HOOK_SCRIPT, strlen(HOOK_SCRIPT));
    const struct hook hook = {.owner = argv[1],
                              .command = argv + 3,
                              .tracked = tracked,
                              .bound = tracked || !strcmp(name, "notify-fifo-script::")};
    snprintf(path, sizeof(path), "%s/%s", folder, tracked ? name : "notify");
    unsetenv("TMPDIR");
    const int status = run(hook, reason);
    if (tracked)
        report_by_link(path, reason);
    else
        report_by_fifo(path, name, reason);
    return status;
}
