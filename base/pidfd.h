/*
 * Process file descriptors (pidfds). glibc has a wrapper for pidfd_open(2) only from version 2.36
 * on. Any thread.
 */
#ifndef NORIA_BASE_PIDFD_H
#define NORIA_BASE_PIDFD_H

#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

/**
 * Open a file descriptor that becomes readable when a process exits.
 * @return The descriptor, which the caller closes, or -1 with errno set.
 */
static inline int pidfd_of(pid_t process)
{
    return (int)syscall(SYS_pidfd_open, process, 0);
}

#endif
