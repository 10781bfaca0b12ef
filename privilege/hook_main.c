/*
 * noria-hook: runs a hook on behalf of keepalived, which ignores the exit status of its hooks, and
 * reports the result to the agent. The agent need not be running, since the report waits in
 * keepalived's FIFO.
 *
 *     noria-hook USER[:GROUP] HOOK PROGRAM [ARGUMENT...]
 *
 * TMPDIR names the folder of the FIFO. The report is one line, 'HOOK "HOOK" REASON'. The reason is
 * empty if the hook has succeeded.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define REASON_SIZE 128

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
 * In the child process, switch to the user and group, and execute the command. Return only on
 * failure, with the reason.
 */
static const char *become(char *owner, char **command)
{
    const char *name = strsep(&owner, ":");
    const struct passwd *user = getpwnam(name);
    const struct group *group = owner ? getgrnam(owner) : NULL;
    if (!user || (owner && !group))
        return "this node does not have its user or group";
    const gid_t gid = group ? group->gr_gid : user->pw_gid;
    if ((!user->pw_uid || !gid) && !is_safe(command[0]))
        return "others than root can change it";
    if (!setgroups(1, &gid) && !setgid(gid) && !setuid(user->pw_uid))
        execvp(command[0], command);
    return strerror(errno);
}

/*
 * Run the hook and wait for it. If it fails, write the cause into `reason`.
 * @return The exit status to pass on to keepalived.
 */
static int run(char *owner, char **command, char reason[REASON_SIZE])
{
    char fault[64] = "";
    int ends[2], status = 0;
    const pid_t pid = pipe2(ends, O_CLOEXEC) ? -1 : fork();
    if (pid < 0) {
        snprintf(reason, REASON_SIZE, "cannot be run: %s", strerror(errno));
        return 126;
    }
    if (!pid) {
        dprintf(ends[1], "%s", become(owner, command));
        _exit(127);
    }
    close(ends[1]);
    const bool started = read(ends[0], fault, sizeof(fault) - 1) <= 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    if (!started)
        snprintf(reason, REASON_SIZE, "cannot be run: %s", fault);
    else if (WIFSIGNALED(status))
        snprintf(reason, REASON_SIZE, "was ended by signal %d", WTERMSIG(status));
    else if (WEXITSTATUS(status))
        snprintf(reason, REASON_SIZE, "ended with exit status %d", WEXITSTATUS(status));
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

int main(int argc, char **argv)
{
    char path[PATH_MAX], reason[REASON_SIZE] = "";
    const char *folder = getenv("TMPDIR");
    if (argc < 4 || !folder) {
        fprintf(stderr, "noria-hook is started by the keepalived of noriad.\n");
        return 2;
    }
    snprintf(path, sizeof(path), "%s/notify", folder);
    unsetenv("TMPDIR");
    const int status = run(argv[1], argv + 3, reason);
    /* With O_RDWR, opening and writing the FIFO works even while it has no reader. */
    const int fifo = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (fifo >= 0)
        dprintf(fifo, "HOOK \"%s\" %s\n", argv[2], reason);
    return status;
}
