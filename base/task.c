#include "base/task.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool read_start(pid_t task, const char *file, char *text, size_t size)
{
    char path[64];
    snprintf(path, sizeof(path), "/proc/%d/task/%d/%s", (int)task, (int)task, file);
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return false;
    const ssize_t length = read(fd, text, size - 1);
    close(fd);
    text[length > 0 ? length : 0] = '\0';
    return length > 0;
}

/*
 * This reads "status" rather than "stat", because reading "stat" may block while the process hangs
 * in execve(2).
 */
enum task_state task_state(pid_t task)
{
    static const char label[] = "\nState:\t";
    char text[160];
    const char *line = read_start(task, "status", text, sizeof(text)) ? strstr(text, label) : NULL;
    if (!line)
        return TASK_UNKNOWN;
    const char letter = line[strlen(label)];
    return letter == 'R' ? TASK_RUNS : letter == 'T' ? TASK_STOPPED : TASK_SLEEPS;
}

unsigned long task_sleeps(pid_t task)
{
    static const char label[] = "\nvoluntary_ctxt_switches:\t";
    char text[8192];
    const char *line = read_start(task, "status", text, sizeof(text)) ? strstr(text, label) : NULL;
    return line ? strtoul(line + strlen(label), NULL, 10) : 0;
}

bool task_any_runs(pid_t process)
{
    char path[32];
    snprintf(path, sizeof(path), "/proc/%d/task", (int)process);
    DIR *threads = opendir(path);
    bool found = false;
    if (!threads)
        return false;
    for (const struct dirent *entry; !found && (entry = readdir(threads));) {
        const pid_t task = (pid_t)strtol(entry->d_name, NULL, 10);
        found = task && task != gettid() && task_state(task) == TASK_RUNS;
    }
    closedir(threads);
    return found;
}

pid_t task_first_child(pid_t task)
{
    char text[16];
    return read_start(task, "children", text, sizeof(text)) ? (pid_t)strtol(text, NULL, 10) : 0;
}

bool task_wait_channel(pid_t task, char *name, size_t size)
{
    return read_start(task, "wchan", name, size) && *name != '0';
}
