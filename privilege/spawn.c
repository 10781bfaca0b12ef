#include "privilege/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* For the few functions until the program is there; execvpe(3) needs room for a path. */
#define STACK_SIZE 65536

/* Signals up to here may have a handler or be ignored; the agent uses no real-time signals. */
#define LAST_SIGNAL 31

/* 32-bit machines had 16-bit users at first. */
#ifdef SYS_setresuid32
#define SET_GROUPS SYS_setgroups32
#define SET_GID SYS_setresgid32
#define SET_UID SYS_setresuid32
#else
#define SET_GROUPS SYS_setgroups
#define SET_GID SYS_setresgid
#define SET_UID SYS_setresuid
#endif

/*
 * clone(2) by the C library's other name for it. ThreadSanitizer takes a call of clone() for
 * fork(2), and lets the agent start no thread after that.
 */
// NOLINTNEXTLINE(clang-diagnostic-reserved-identifier)
int __clone(int (*function)(void *arg), void *stack, int flags, void *arg, ...);

/*
 * What follows, up to become_program(), runs in the new process, with the agent's memory: it must
 * neither allocate nor take locks.
 */

/*
 * A handler of the agent must not run there. What is ignored would stay so in the program. By
 * system call: ThreadSanitizer keeps the handlers that sigaction(3) sets in memory, which is the
 * agent's. All zero is SIG_DFL without flags, as the kernel has it.
 */
static void reset_signals(void)
{
    static const unsigned long standard[8];
    for (int number = 1; number <= LAST_SIGNAL; number++)
        if (number != SIGKILL && number != SIGSTOP)
            syscall(SYS_rt_sigaction, number, standard, NULL, _NSIG / 8);
}

/* By system calls, too: ThreadSanitizer would take these descriptors for the agent's. */
static bool set_files(const int files[3])
{
    int moved[3], nothing = -1;
    for (int i = 0; i < 3; i++) {
        if (files[i] < 0 && nothing < 0 &&
            (nothing = (int)syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR)) < 0)
            return false;
        moved[i] = files[i] < 0 ? nothing : files[i];
        /* Out of the way of those that are to be made. */
        if (moved[i] < 3 && (moved[i] = fcntl(moved[i], F_DUPFD, 3)) < 0)
            return false;
    }
    for (int i = 0; i < 3; i++)
        if (syscall(SYS_dup3, moved[i], i, 0) < 0)
            return false;
    closefrom(3); /* libraries leave some open without close-on-exec */
    return true;
}

/* By system calls: the functions of the C library would change all threads of the agent. */
static bool set_user(const struct program_user *user)
{
    return !syscall(SET_GROUPS, user->group_count, user->groups) &&
           !syscall(SET_GID, user->gid, user->gid, user->gid) &&
           (!user->has_uid || !syscall(SET_UID, user->uid, user->uid, user->uid));
}

static int clone_flags = CLONE_VM | CLONE_VFORK | SIGCHLD;

void privilege_spawn_for_parent(void)
{
    clone_flags |= CLONE_PARENT;
}

/* What the new process is to become. */
struct spawn {
    struct privilege_program *program;
    const char *file;
    bool blocks_sigpipe;
};

/* @return The exit status; only if the program could not be started. */
static int become_program(void *arg)
{
    const struct spawn *start = arg;
    struct privilege_program *program = start->program;
    sigset_t blocked;
    sigemptyset(&blocked);
    if (start->blocks_sigpipe)
        sigaddset(&blocked, SIGPIPE);
    setsid();
    reset_signals();
    if (!set_files(program->files)) {
        program->fault = PROGRAM_NO_PROCESS;
    } else if (chdir(program->folder)) {
        program->fault = PROGRAM_NO_FOLDER;
    } else if (program->user && !set_user(program->user)) {
        program->fault = PROGRAM_NO_USER;
    } else {
        sigprocmask(SIG_SETMASK, &blocked, NULL);
        execvpe(start->file, program->arguments, program->environment);
        program->fault = PROGRAM_NO_FILE;
    }
    program->error = errno;
    return 127;
}

/* @return The process, or -1 with errno. */
static pid_t clone_process(struct spawn *spawn)
{
    size_t count = 0;
    sigset_t all, before;
    while (spawn->program->arguments[count])
        count++;
    /* execvpe(3) copies the arguments of a script. */
    size_t size = (STACK_SIZE + (count + 2) * sizeof(char *)) / 64 * 64;
    char *stack = aligned_alloc(64, size);
    if (!stack)
        return -1;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t pid = __clone(become_program, stack + size, clone_flags, spawn);
    int error = errno;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    free(stack);
    errno = error;
    return pid;
}

/*
 * A process that changes its user takes from its memory the right to be dumped, so that no other
 * process of that user looks into it. The memory is the agent's, too, which gets the right back
 * when the program has memory of its own. The lock keeps it from doing so while another starts.
 */
static pid_t clone_as_user(struct spawn *spawn)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&lock);
    int dumpable = prctl(PR_GET_DUMPABLE);
    pid_t pid = clone_process(spawn);
    int error = errno;
    if (dumpable == 1)
        prctl(PR_SET_DUMPABLE, 1);
    pthread_mutex_unlock(&lock);
    errno = error;
    return pid;
}

pid_t privilege_spawn(struct privilege_program *program, const char *file, bool blocks_sigpipe)
{
    struct spawn spawn = {program, file, blocks_sigpipe};
    program->fault = PROGRAM_STARTED;
    program->error = 0;
    pid_t pid = program->user ? clone_as_user(&spawn) : clone_process(&spawn);
    if (pid < 0) {
        program->fault = PROGRAM_NO_PROCESS;
        program->error = errno;
        return 0;
    }
    if (!program->fault || clone_flags & CLONE_PARENT)
        return pid;
    while (waitpid(pid, NULL, 0) < 0 && errno == EINTR)
        continue;
    return 0;
}
