/*
 * What /proc says of a process. Any thread.
 */
#ifndef NORIA_BASE_PROCESS_H
#define NORIA_BASE_PROCESS_H

#include <sys/types.h>

/** The first fields of proc_pid_stat(5). All are 0 if there is no such process. */
struct process_stat {
    char name[16];
    char state; /**< 'S' sleeps, 'T' is stopped, 'Z' has ended, and so on. */
    pid_t parent, group;
};

/** Read a process. @param pid May be 0. */
struct process_stat process_read(pid_t pid);

/** The state of the process in a pid file; 0 if there is none, or if it has another name. */
char process_state_by_file(const char *pid_file, const char *name);

#endif
