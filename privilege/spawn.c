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

/*
 * The child's stack until it executes the program. It runs only a few functions, but execvpe(3)
 * needs room for a path.
 */
#define STACK_SIZE 65536

/*
 * The highest signal number that the child must reset. The agent neither handles nor ignores any
 * real-time signal.
 */
#define LAST_SIGNAL 31

/* On some 32-bit architectures, the original system calls take only 16-bit user IDs. */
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
 * The C library's other name for clone(2). ThreadSanitizer treats a call of clone() as a fork(2),
 * and would not let the agent start any thread afterwards.
 */
// NOLINTNEXTLINE(clang-diagnostic-reserved-identifier)
int __clone(int (*function)(void *arg), void *stack, int flags, void *arg, ...);

/*
 * The functions from here to become_program() run in the new process, which still shares its
 * creator's memory. They must neither allocate memory nor take locks.
 */

/*
 * Reset all signals to their default action. The agent's handlers must not run in the child, and an
 * ignored signal would stay ignored in the program. Use the raw system call, because
 * ThreadSanitizer's sigaction(3) records the handlers in memory that is shared with the agent. For
 * the kernel, an all-zero struct means SIG_DFL without flags.
 */
static void reset_signals(void)
{
    static const unsigned long standard[8];
    for (int number = 1; number <= LAST_SIGNAL; number++)
        if (number != SIGKILL && number != SIGSTOP)
            syscall(SYS_rt_sigaction, number, standard, NULL, _NSIG / 8);
}

/*
 * Set up descriptors 0, 1 and 2, and close all others. Use raw system calls, because
 * ThreadSanitizer would mistake these descriptors for the agent's.
 */
static bool set_files(const int files[3])
{
    int moved[3], nothing = -1;
    for (int i = 0; i < 3; i++) {
        if (files[i] < 0 && nothing < 0 &&
            (nothing = (int)syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDWR)) < 0)
            return false;
        moved[i] = files[i] < 0 ? nothing : files[i];
        /* Move the descriptor above 2, so that the loop below does not overwrite it. */
        if (moved[i] < 3 && (moved[i] = fcntl(moved[i], F_DUPFD, 3)) < 0)
            return false;
    }
    for (int i = 0; i < 3; i++)
        if (syscall(SYS_dup3, moved[i], i, 0) < 0)
            return false;
    closefrom(3); /* some libraries open descriptors without close-on-exec */
    return true;
}

/*
 * Switch the user and groups with raw system calls, because the C library's functions would change
 * all threads of the agent.
 */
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

/* The argument of become_program(): the program that the new process is to execute. */
struct spawn {
    struct privilege_program *program;
    const char *file;
    bool blocks_sigpipe;
};

/* Set up the new process and execute the program. Return an exit status only if that fails. */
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

/* Create the process that runs become_program(). Return its PID, or -1 with errno set. */
static pid_t clone_process(struct spawn *spawn)
{
    size_t count = 0;
    sigset_t all, before;
    while (spawn->program->arguments[count])
        count++;
    /* Add stack space for the argument array, which execvpe(3) copies when it runs a script. */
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
 * Like clone_process(), for a program that runs as another user. When the child changes its user,
 * the kernel clears the dumpable flag of its memory, so that the new user's other processes cannot
 * inspect it. That memory is shared with the agent, so restore the flag once the program has its
 * own memory. The lock keeps the flag from being restored while another child is still starting.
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
