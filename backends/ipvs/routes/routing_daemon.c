#include "backends/ipvs/routes/routing_daemon.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/process.h"

static const char *const well_known[] = {"bird",   "bird6", "zebra", "gobgpd",
                                         "exabgp", "holod", NULL};

/*
 * Return whether a process is in the given network namespace. Without privileges, the namespace of
 * another user's process cannot be identified. The inode of its /proc/PID/net/dev still shows
 * whether the process shares the agent's namespace.
 */
static bool is_in(pid_t process, const struct namespace_id *namespace)
{
    struct namespace_id id;
    struct stat own, other;
    char path[48];
    snprintf(path, sizeof path, "/proc/%d/ns/net", (int)process);
    if (!namespace_find(path, &id))
        return namespace_same(&id, namespace);
    snprintf(path, sizeof path, "/proc/%d/net/dev", (int)process);
    return !stat(path, &other) && !stat("/proc/thread-self/net/dev", &own) &&
           !namespace_find(NULL, &id) &&
           (own.st_ino == other.st_ino) == namespace_same(&id, namespace);
}

/*
 * Fill in *found if the process has one of the names and runs in the namespace. Otherwise leave
 * *found unchanged.
 */
static void examine(pid_t process, const char *const *names, const struct namespace_id *namespace,
                    struct ipvs_routing_daemon *found)
{
    const struct process_stat seen = process_read(process);
    while (*names && strcmp(*names, seen.name) != 0)
        names++;
    if (*names && is_in(process, namespace))
        *found = (struct ipvs_routing_daemon){process, seen.state, *names};
}

bool ipvs_routing_daemon_runs(const struct ipvs_routing_daemon *daemon)
{
    return daemon->state && strchr("RSD", daemon->state);
}

struct ipvs_routing_daemon
ipvs_routing_daemon_find(const char *wanted, const struct namespace_id *namespace, pid_t last)
{
    const char *const one[] = {wanted, NULL}, *const *names = wanted ? one : well_known;
    struct ipvs_routing_daemon found = {.name = wanted};
    examine(last, names, namespace, &found);
    DIR *folder = ipvs_routing_daemon_runs(&found) ? NULL : opendir("/proc");
    if (!folder)
        return found;
    for (const struct dirent *entry;
         !ipvs_routing_daemon_runs(&found) && (entry = readdir(folder));)
        examine((pid_t)strtol(entry->d_name, NULL, 10), names, namespace, &found);
    closedir(folder);
    return found;
}
