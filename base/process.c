#include "base/process.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"

/*
 * /proc/PID/stat begins like "17 (bird) S 1 17". The name in parentheses may contain any character.
 */
/* A flag of the kernel's linux/sched.h, which ps(1) shows as 1. */
#define PF_FORKNOEXEC 0x40

struct process_stat process_read(pid_t pid)
{
    char path[32];
    struct process_stat found = {0};
    snprintf(path, sizeof(path), "/proc/%d/stat", (int)pid);
    char *text = pid > 0 ? file_read_at(AT_FDCWD, path, 4096, NULL) : NULL;
    char *begin = text ? strchr(text, '(') : NULL, *end = begin ? strrchr(begin, ')') : NULL;
    if (end && end[1] && end[2]) {
        *end = '\0';
        snprintf(found.name, sizeof(found.name), "%.15s", begin + 1);
        found.state = end[2];
        found.parent = (pid_t)strtol(end + 3, &end, 10);
        found.group = (pid_t)strtol(end, &end, 10);
        for (int skipped = 0; skipped < 3; skipped++) /* session, tty_nr and tpgid */
            (void)strtol(end, &end, 10);
        found.is_fork = strtoul(end, NULL, 10) & PF_FORKNOEXEC;
    }
    free(text);
    return found;
}

char process_state_by_file(const char *pid_file, const char *name)
{
    char *text = file_read_at(AT_FDCWD, pid_file, 64, NULL);
    const struct process_stat found = process_read(text ? (pid_t)strtol(text, NULL, 10) : 0);
    free(text);
    if (strcmp(found.name, name) != 0)
        return 0;
    return found.state;
}
