/*
 * Start and signal programs for the agent, and decide which programs it may start and signal.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"
#include "base/file.h"
#include "base/pidfd.h"
#include "base/process.h"
#include "base/task.h"
#include "privilege/companion.h"
#include "privilege/grants.h"
#include "privilege/operations.h"
#include "privilege/spawn.h"

/* The agent's own child programs. An engine lists its programs in backends/NAME/grants.c. */
static const struct granted_program agent_programs[] = {
    {.name = "noria-group", .companion = true}, {.name = "noria-history", .companion = true},
    {.name = "noria-http", .companion = true},  {.name = "noria-restconf", .companion = true},
    {.name = "noria-root", .companion = true},  {.name = "noria-snmp", .companion = true},
    {.name = "noria-ssh", .companion = true},   {.name = NULL},
};

/*
 * Return whether a program's file belongs to root or to the agent's own user, and is not
 * world-writable.
 */
static bool is_trusted(const char *path)
{
    struct stat status;
    return !stat(path, &status) && (!status.st_uid || status.st_uid == geteuid()) &&
           !(status.st_mode & S_IWOTH);
}

/*
 * Find a program in an allow-list, which may be NULL. A full path also matches a listed name if the
 * path ends in that name and is_trusted() accepts the file.
 */
static const struct granted_program *find_in(const struct granted_program *list, const char *name)
{
    const char *slash = strrchr(name, '/');
    for (const struct granted_program *own = list; own && own->name; own++)
        if (!strcmp(own->name, name) ||
            (slash && !own->companion && !strcmp(own->name, slash + 1) && is_trusted(name)))
            return own;
    return NULL;
}

static const struct granted_program *find(const char *name)
{
    const struct granted_program *own = find_in(agent_programs, name);
    for (const struct grants *const *engine = grants_registry; !own && *engine; engine++)
        own = find_in((*engine)->programs, name);
    return own;
}

/*
 * Check a command line against the allow-lists of programs.
 * @return The list entry of its first program. NULL if that program is not allowed, or if it is a
 *     wrapper that would start a program that is not allowed.
 */
static const struct granted_program *check_command_line(char *const *arguments)
{
    const struct granted_program *first = arguments[0] ? find(arguments[0]) : NULL;
    const struct granted_program *own = first;
    while (own && own->options[0]) {
        arguments++;
        for (size_t i = 0; i < 3 && own->options[i]; i++, arguments++)
            if (!*arguments || strcmp(*arguments, own->options[i]) != 0)
                return NULL;
        own = *arguments ? find(*arguments) : NULL;
    }
    return own ? first : NULL;
}

void privilege_find_companion(const char *name, char path[PATH_MAX])
{
    char own[PATH_MAX - 64];
    ssize_t length = readlink("/proc/self/exe", own, sizeof(own) - 1);
    own[length > 0 ? length : 0] = '\0';
    const char *folder = dirname(own);
    snprintf(path, PATH_MAX, "%s/%s", folder, name);
    if (access(path, X_OK))
        snprintf(path, PATH_MAX, "%s/../libexec/noria/%s", folder, name);
}

static bool is_stopped_orphan(pid_t pid)
{
    if (task_state(pid) != TASK_STOPPED)
        return false;
    const struct process_stat process = process_read(pid), parent = process_read(process.parent);
    const struct granted_program *own = strchr(process.name, '/') ? NULL : find(process.name);
    return own && own->companion && !strstr(parent.name, "noriad") &&
           operation_shares_namespace(pid, PRIVILEGE_NETWORK) > 0;
}

/*
 * PR_SET_PDEATHSIG would not wake these stopped children when their agent exits: they run as
 * another user, and the agent has no right to signal them.
 */
void privilege_continue_orphans(void)
{
    DIR *processes = opendir("/proc");
    if (!processes)
        return;
    for (const struct dirent *entry; (entry = readdir(processes));) {
        const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        if (pid > 1 && is_stopped_orphan(pid))
            kill(pid, SIGCONT);
    }
    closedir(processes);
}

/* The programs that have been started, and that operation_forget_program() has not yet removed. */
static struct {
    pthread_mutex_t lock;
    pid_t *list;
    size_t count, room;
} started = {.lock = PTHREAD_MUTEX_INITIALIZER};

/*
 * Return the index of a PID in started.list, or started.count if it is absent. The caller holds the
 * lock.
 */
static size_t place_of(pid_t pid)
{
    size_t place = 0;
    while (place < started.count && started.list[place] != pid)
        place++;
    return place;
}

/*
 * Reserve a slot in `started.list` for a program that is about to start. The slot holds the PID 0
 * meanwhile.
 */
static void reserve(void)
{
    pthread_mutex_lock(&started.lock);
    ARRAY_APPEND(started.list, started.count, started.room, 0);
    pthread_mutex_unlock(&started.lock);
}

pid_t operation_start_program(struct privilege_program *program)
{
    char path[PATH_MAX];
    const struct granted_program *own =
        program->configured ? NULL : check_command_line(program->arguments);
    const char *file = program->arguments[0];
    program->fault = PROGRAM_NO_FILE;
    if (!file || (!program->configured && !own)) {
        privilege_refuse(EPERM, "start the program %s", file ? file : "");
        program->error = EPERM;
        return 0;
    }
    if (own && own->companion) {
        privilege_find_companion(file, path);
        file = path;
    }
    reserve();
    pid_t pid = privilege_spawn(program, file, own && own->blocks_sigpipe);
    pthread_mutex_lock(&started.lock);
    size_t place = place_of(0);
    started.list[place] = program->fault ? started.list[started.count - 1] : pid;
    started.count -= program->fault != PROGRAM_STARTED;
    pthread_mutex_unlock(&started.lock);
    return pid;
}

int operation_signal_program(pid_t pid, int number)
{
    pthread_mutex_lock(&started.lock);
    bool ours = pid > 1 && place_of(pid) < started.count;
    pthread_mutex_unlock(&started.lock);
    if (!ours || (number && number != SIGTERM && number != SIGKILL))
        return privilege_refuse(EPERM, "send signal %d to process group %d", number, (int)pid);
    return kill(-pid, number);
}

int operation_take_status(pid_t pid, int *status)
{
    pid_t ended = pid > 1 ? waitpid(pid, status, WNOHANG) : 0;
    if (!ended)
        errno = EINPROGRESS;
    return ended > 0 ? 0 : -1;
}

void operation_forget_program(pid_t pid)
{
    pthread_mutex_lock(&started.lock);
    size_t place = place_of(pid);
    if (place < started.count)
        started.list[place] = started.list[--started.count];
    pthread_mutex_unlock(&started.lock);
}

static bool is_daemon(pid_t pid)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%d/comm", (int)pid);
    char *name = file_read_at(AT_FDCWD, path, 64, NULL);
    if (name)
        name[strcspn(name, "\n")] = '\0';
    /*
     * Reject a name that contains '/'. A process can choose its own name, and find() would treat
     * such a name as a path.
     */
    const struct granted_program *own = name && !strchr(name, '/') ? find(name) : NULL;
    free(name);
    return own && own->daemon;
}

int operation_signal_daemon(pid_t pid, int number)
{
    const int numbers[] = {SIGHUP, SIGTERM, SIGKILL, SIGUSR1, SIGRTMIN + 2};
    bool known = false;
    for (size_t i = 0; i < COUNT(numbers); i++)
        known = known || numbers[i] == number;
    /*
     * The pidfd ensures that the signal cannot reach another process that reuses the PID after the
     * check.
     */
    AUTO_CLOSE const int fd = pid > 1 ? pidfd_of(pid) : -1;
    if (fd < 0 && pid > 1 && errno != ENOSYS)
        return -1;
    if (!known || pid <= 1 || !is_daemon(pid))
        return privilege_refuse(EPERM, "send signal %d to process %d", number, (int)pid);
    return fd < 0 ? kill(pid, number) : (int)syscall(SYS_pidfd_send_signal, fd, number, NULL, 0);
}
