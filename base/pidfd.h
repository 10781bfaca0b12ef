/*
 * Descriptors of processes. glibc has a function for them only from 2.36 on. Any thread.
 */
#ifndef NORIA_BASE_PIDFD_H
#define NORIA_BASE_PIDFD_H

#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

/** A descriptor that gets readable when the process ends. @return To be closed; -1 with errno. */
static inline int pidfd_of(pid_t process)
{
    return (int)syscall(SYS_pidfd_open, process, 0);
}

#endif
