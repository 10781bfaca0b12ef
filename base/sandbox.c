#include "base/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/landlock.h>
#include <netinet/in.h>
#include <sched.h>
#include <seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/array.h"

/*
 * Sanitizer builds keep all system calls, because a sanitizer reads /proc and starts its own
 * threads.
 */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define SANITIZED true
#else
#define SANITIZED false
#endif

/*
 * These lists of system calls are for amd64 and arm64. libseccomp ignores a call that the
 * architecture lacks, such as open(2) on arm64. So the call that glibc uses in its place is listed
 * too.
 */

/*
 * The system calls that are always allowed. They act only on resources that the process already
 * has, such as open descriptors. None of them names a file, another process or an address.
 */
static const int allowed[] = {
    SCMP_SYS(read),
    SCMP_SYS(write),
    SCMP_SYS(readv),
    SCMP_SYS(writev),
    SCMP_SYS(recvfrom),
    SCMP_SYS(sendto),
    SCMP_SYS(recvmsg),
    SCMP_SYS(sendmsg),
    SCMP_SYS(poll),
    SCMP_SYS(ppoll),
    SCMP_SYS(close),
    SCMP_SYS(shutdown),
    SCMP_SYS(dup),
    SCMP_SYS(fcntl),
    SCMP_SYS(getsockopt),
    SCMP_SYS(setsockopt),
    SCMP_SYS(getsockname),
    SCMP_SYS(getpeername),
    SCMP_SYS(brk),

    SCMP_SYS(munmap),
    SCMP_SYS(mremap),
    SCMP_SYS(madvise),
    SCMP_SYS(futex),
    SCMP_SYS(getrandom),
    SCMP_SYS(clock_gettime),
    SCMP_SYS(gettimeofday),
    SCMP_SYS(time), /* This is a real system call only where the vDSO lacks it. */
    SCMP_SYS(nanosleep),
    SCMP_SYS(clock_nanosleep),
    SCMP_SYS(rt_sigaction),
    SCMP_SYS(rt_sigprocmask),
    SCMP_SYS(rt_sigreturn),
    SCMP_SYS(getpid),
    SCMP_SYS(gettid),
    SCMP_SYS(restart_syscall),
    SCMP_SYS(exit),
    SCMP_SYS(exit_group),
    SCMP_SYS(set_robust_list),
    SCMP_SYS(rseq),
    SCMP_SYS(seccomp),
};

static const int copies[] = {SCMP_SYS(fork), SCMP_SYS(vfork), SCMP_SYS(clone), SCMP_SYS(clone3)};

/* The system calls for SANDBOX_CONNECTIONS: for connections, libuv, and loading libraries. */
static const int connecting[] = {
    SCMP_SYS(socket),         SCMP_SYS(connect),         SCMP_SYS(bind),
    SCMP_SYS(socketpair),     SCMP_SYS(epoll_create1),   SCMP_SYS(epoll_ctl),
    SCMP_SYS(epoll_wait),     SCMP_SYS(epoll_pwait),     SCMP_SYS(eventfd2),
    SCMP_SYS(pipe2),          SCMP_SYS(ioctl),           SCMP_SYS(sendmmsg),
    SCMP_SYS(recvmmsg),       SCMP_SYS(openat),          SCMP_SYS(open),
    SCMP_SYS(access),         SCMP_SYS(faccessat),       SCMP_SYS(faccessat2),
    SCMP_SYS(stat),           SCMP_SYS(fstat),           SCMP_SYS(newfstatat),
    SCMP_SYS(statx),          SCMP_SYS(lseek),           SCMP_SYS(pread64),
    SCMP_SYS(getdents64),     SCMP_SYS(readlink),        SCMP_SYS(readlinkat),
    SCMP_SYS(getuid),         SCMP_SYS(geteuid),         SCMP_SYS(getgid),
    SCMP_SYS(getegid),        SCMP_SYS(uname),           SCMP_SYS(sysinfo),
    SCMP_SYS(prlimit64),      SCMP_SYS(getrlimit),       SCMP_SYS(sched_getaffinity),
    SCMP_SYS(sched_yield),    SCMP_SYS(select),          SCMP_SYS(pselect6),
    SCMP_SYS(timerfd_create), SCMP_SYS(timerfd_settime),
};

/* The system calls for SANDBOX_CLIENTS: for a server on sockets that it is given. */
static const int serving[] = {
    SCMP_SYS(accept),    SCMP_SYS(accept4),    SCMP_SYS(epoll_create), SCMP_SYS(epoll_create1),
    SCMP_SYS(epoll_ctl), SCMP_SYS(epoll_wait), SCMP_SYS(epoll_pwait),  SCMP_SYS(eventfd2),
    SCMP_SYS(lseek),     SCMP_SYS(pread64),
};

/*
 * The system calls that sandbox_leave_power() forbids. They give control over programs, other
 * processes and the kernel.
 */
static const int powers[] = {
    SCMP_SYS(execve),
    SCMP_SYS(execveat),
    SCMP_SYS(fork),
    SCMP_SYS(vfork),
    SCMP_SYS(tkill),
    SCMP_SYS(rt_sigqueueinfo),
    SCMP_SYS(rt_tgsigqueueinfo),
    SCMP_SYS(pidfd_send_signal),
    SCMP_SYS(pidfd_getfd),
    SCMP_SYS(ptrace),
    SCMP_SYS(process_vm_readv),
    SCMP_SYS(process_vm_writev),
    SCMP_SYS(process_madvise),
    SCMP_SYS(kcmp),

    SCMP_SYS(mount),
    SCMP_SYS(mount_setattr),
    SCMP_SYS(move_mount),
    SCMP_SYS(open_tree),
    SCMP_SYS(fsopen),
    SCMP_SYS(fspick),
    SCMP_SYS(fsconfig),
    SCMP_SYS(fsmount),
    SCMP_SYS(umount),
    SCMP_SYS(umount2),
    SCMP_SYS(pivot_root),
    SCMP_SYS(chroot),
    SCMP_SYS(setns),
    SCMP_SYS(unshare),
    SCMP_SYS(open_by_handle_at),

    SCMP_SYS(init_module),
    SCMP_SYS(finit_module),
    SCMP_SYS(delete_module),
    SCMP_SYS(kexec_load),
    SCMP_SYS(kexec_file_load),
    SCMP_SYS(bpf),
    SCMP_SYS(perf_event_open),
    SCMP_SYS(userfaultfd),
    SCMP_SYS(io_uring_setup),
    SCMP_SYS(io_uring_enter),
    SCMP_SYS(io_uring_register),
    SCMP_SYS(add_key),
    SCMP_SYS(keyctl),
    SCMP_SYS(request_key),
    SCMP_SYS(reboot),
    SCMP_SYS(swapon),
    SCMP_SYS(swapoff),
    SCMP_SYS(acct),
    SCMP_SYS(quotactl),
    SCMP_SYS(syslog),
    SCMP_SYS(sethostname),
    SCMP_SYS(setdomainname),
    SCMP_SYS(settimeofday),
    SCMP_SYS(clock_settime),
    SCMP_SYS(adjtimex),
    SCMP_SYS(clock_adjtime),
    SCMP_SYS(iopl),
    SCMP_SYS(ioperm),
    SCMP_SYS(personality),
};

static int rule_all(scmp_filter_ctx filter, uint32_t action, const int *calls, size_t count)
{
    int error = 0;
    for (size_t i = 0; i < count && !error; i++)
        error = seccomp_rule_add(filter, action, calls[i], 0);
    return error;
}

static int allow_all(scmp_filter_ctx filter, const int *calls, size_t count)
{
    return rule_all(filter, SCMP_ACT_ALLOW, calls, count);
}

/* Allow mmap(2) and mprotect(2), except for memory that is both writable and executable. */
static int allow_memory(scmp_filter_ctx filter)
{
    static const int calls[] = {SCMP_SYS(mmap), SCMP_SYS(mprotect)};
    static const unsigned rights[] = {0, PROT_WRITE, PROT_EXEC};
    int error = 0;
    for (size_t i = 0; i < COUNT(calls) * COUNT(rights) && !error; i++)
        error = seccomp_rule_add(
            filter, SCMP_ACT_ALLOW, calls[i / COUNT(rights)], 1,
            SCMP_A2(SCMP_CMP_MASKED_EQ, PROT_WRITE | PROT_EXEC, rights[i % COUNT(rights)]));
    return error;
}

/*
 * Allow new threads, but not new processes. seccomp cannot inspect the flags of clone3(2), so that
 * call fails with ENOSYS, which makes the C library fall back to clone(2).
 */
static int allow_threads(scmp_filter_ctx filter)
{
    int error = seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(clone), 1,
                                 SCMP_A0(SCMP_CMP_MASKED_EQ, CLONE_THREAD, CLONE_THREAD));
    return error ? error : seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0);
}

/* Allow socket(2) with exactly the arguments that `needs` asks for. */
static int allow_sockets(scmp_filter_ctx filter, unsigned needs)
{
    static const struct {
        unsigned need, family, type, protocol;
    } kinds[] = {
        {SANDBOX_DATAGRAMS, AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0},
        {SANDBOX_DATAGRAMS, AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0},
        {SANDBOX_RAW_UDP, AF_INET, SOCK_RAW | SOCK_NONBLOCK, IPPROTO_UDP},
        {SANDBOX_RAW_UDP, AF_INET6, SOCK_RAW | SOCK_NONBLOCK, IPPROTO_UDP},
        {SANDBOX_SYSLOG, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0},
    };
    int error = 0;
    for (size_t i = 0; i < COUNT(kinds) && !error; i++)
        if (needs & kinds[i].need)
            error = seccomp_rule_add(
                filter, SCMP_ACT_ALLOW, SCMP_SYS(socket), 3, SCMP_A0(SCMP_CMP_EQ, kinds[i].family),
                SCMP_A1(SCMP_CMP_EQ, kinds[i].type), SCMP_A2(SCMP_CMP_EQ, kinds[i].protocol));
    return error;
}

/* Allow reading and overwriting files, but not creating them. Landlock decides which files. */
static int allow_files(scmp_filter_ctx filter)
{
    static const int calls[] = {SCMP_SYS(fstat), SCMP_SYS(newfstatat), SCMP_SYS(lseek)};
    static const unsigned modes[] = {O_RDONLY, O_WRONLY | O_TRUNC};
    int error = allow_all(filter, calls, COUNT(calls));
    for (size_t i = 0; i < COUNT(modes) && !error; i++)
        error =
            seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(openat), 1,
                             SCMP_A2(SCMP_CMP_MASKED_EQ, O_ACCMODE | O_TRUNC | O_CREAT, modes[i]));
    return error;
}

/*
 * Return whether the kernel lacks seccomp. The kernel is asked directly, because libseccomp reports
 * every kernel error as ECANCELED.
 */
static bool lacks_seccomp(void)
{
    return prctl(PR_GET_SECCOMP) < 0 && errno == EINVAL;
}

static bool load_filter(scmp_filter_ctx filter, int error)
{
    if (!error)
        error = seccomp_attr_set(filter, SCMP_FLTATR_CTL_NNP, 0); /* NO_NEW_PRIVS is already set. */
    /*
     * Build the filter as a binary tree, because the kernel runs through it for each filtered call.
     */
    if (!error)
        error = seccomp_attr_set(filter, SCMP_FLTATR_CTL_OPTIMIZE, 2);
    if (!error)
        error = seccomp_load(filter);
    seccomp_release(filter);
    if (error == -ECANCELED && lacks_seccomp())
        return true;
    errno = -error;
    return !error || error == -EINVAL || error == -ENOSYS;
}

static bool allow_working_folder(int rules)
{
    const struct landlock_path_beneath_attr folder = {
        .allowed_access = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE,
        .parent_fd = open(".", O_PATH | O_CLOEXEC)};
    if (folder.parent_fd < 0)
        return false;
    const bool added =
        !syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &folder, 0);
    close(folder.parent_fd);
    return added;
}

/*
 * Use Landlock to forbid each use of files that `needs` does not name. Kernels before 5.13 have no
 * Landlock. Return false, with errno set, if a needed use cannot be allowed.
 */
static bool restrict_files(unsigned needs)
{
    const bool reading = needs & SANDBOX_CONNECTIONS;
    const uint64_t every = (LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1;
    const uint64_t read = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
    const struct landlock_ruleset_attr refused = {.handled_access_fs =
                                                      reading ? every & ~read : every};
    int rules = (int)syscall(SYS_landlock_create_ruleset, &refused, sizeof(refused), 0);
    if (rules < 0)
        return true;
    const bool complete = !(needs & SANDBOX_FOLDER) || allow_working_folder(rules);
    syscall(SYS_landlock_restrict_self, rules, 0);
    close(rules);
    return complete;
}

bool sandbox_enter(unsigned needs)
{
    const struct rlimit nothing = {0, 0};
    bool connections = needs & SANDBOX_CONNECTIONS;
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    prctl(PR_SET_DUMPABLE, 0);
    setrlimit(RLIMIT_CORE, &nothing); /* A core dump might contain host keys and passwords. */
    if (SANITIZED)
        return true;
    if (!restrict_files(needs))
        return false;
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    if (!filter) {
        errno = ENOMEM;
        return false;
    }
    int error = allow_memory(filter);
    if (!error)
        error = allow_all(filter, allowed, COUNT(allowed));
    if (!error && connections)
        error = allow_all(filter, connecting, COUNT(connecting));
    if (!error && connections)
        error = allow_threads(filter);
    if (!error)
        error = allow_sockets(filter, needs);
    if (!error && needs & SANDBOX_FOLDER)
        error = allow_files(filter);
    if (!error && needs & SANDBOX_CLIENTS)
        error = allow_all(filter, serving, COUNT(serving));
    if (!error && needs & SANDBOX_COPIES)
        error = allow_all(filter, copies, COUNT(copies));
    return load_filter(filter, error);
}

/* Load a filter that allows every system call except those that `add_rules` denies. */
static bool deny(int (*add_rules)(scmp_filter_ctx filter))
{
    if (SANITIZED)
        return true;
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    if (!filter) {
        errno = ENOMEM;
        return false;
    }
    return load_filter(filter, add_rules(filter));
}

static int deny_copies(scmp_filter_ctx filter)
{
    return rule_all(filter, SCMP_ACT_ERRNO(EPERM), copies, COUNT(copies));
}

bool sandbox_alone(void)
{
    return deny(deny_copies);
}

bool sandbox_keep_capabilities(uint64_t kept)
{
    struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3];
    if (syscall(SYS_capget, &head, data))
        return false;
    for (size_t i = 0; i < COUNT(data); i++) {
        data[i].permitted &= (uint32_t)(kept >> 32 * i);
        data[i].effective = data[i].permitted;
        data[i].inheritable = 0;
    }
    return !syscall(SYS_capset, &head, data);
}

/*
 * Deny the calls in `powers`, signals and new processes. Three uses stay allowed: signal 0, by
 * which a library may test whether a process exists; signals to the process itself, for abort(3);
 * and clone(2) with CLONE_THREAD, for threads.
 */
static int deny_powers(scmp_filter_ctx filter)
{
    const uint32_t denied = SCMP_ACT_ERRNO(EPERM);
    int error = rule_all(filter, denied, powers, COUNT(powers));
    if (!error)
        error = seccomp_rule_add(filter, denied, SCMP_SYS(kill), 1, SCMP_A1(SCMP_CMP_NE, 0));
    if (!error)
        error = seccomp_rule_add(filter, denied, SCMP_SYS(tgkill), 1,
                                 SCMP_A0(SCMP_CMP_NE, (scmp_datum_t)getpid()));
    if (!error)
        error = seccomp_rule_add(filter, denied, SCMP_SYS(clone), 1,
                                 SCMP_A0(SCMP_CMP_MASKED_EQ, CLONE_THREAD, 0));
    return error ? error : seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0);
}

bool sandbox_leave_power(uint64_t kept)
{
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return sandbox_keep_capabilities(kept) && deny(deny_powers);
}
