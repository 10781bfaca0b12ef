/*
 * What a process gives up before it hears a word from outside, and before it has threads: new
 * privileges, files, other processes, and system calls that it does not need.
 *
 * sandbox_enter() is for child programs (folders noria-NAME), which the agent starts as a user
 * without rights, sandbox_leave_power() for the agent itself.
 */
#ifndef NORIA_SANDBOX_H
#define NORIA_SANDBOX_H

#include <stdbool.h>
#include <stdint.h>

/** What a process needs beside reading, writing, waiting and memory on descriptors that it has. */
enum sandbox_need {
    SANDBOX_COPIES = 1, /**< Copies of itself, until sandbox_alone(). */
    /** Connections of its own; for them, threads, and files that all users may read. */
    SANDBOX_CONNECTIONS = 2,
    SANDBOX_DATAGRAMS = 4, /**< Sockets of UDP. */
    SANDBOX_CLIENTS = 8,   /**< Clients of sockets that it is given, and files to send them. */
};

/**
 * Give up all but that. What is refused fails with EPERM. Kernels without Landlock or seccomp are
 * no error: the user's rights hold.
 * @param needs Of enum sandbox_need.
 * @return false with errno if the kernel has seccomp(2) and refuses the filter.
 */
bool sandbox_enter(unsigned needs);

/** No more copies of this process. @return As sandbox_enter(). */
bool sandbox_alone(void);

/**
 * Give up all capabilities but some, and for ever the system calls that start programs, signal
 * processes or look into them, mount, enter namespaces and change the kernel.
 * @param kept A bit for each capability, 1 << CAP_*; those that the process does not have stay
 * away.
 * @return false with errno.
 */
bool sandbox_leave_power(uint64_t kept);

#endif
