/*
 * The command 'noria import': it replaces this process with the program noria-import.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/configure/configure.h"
#include "cli/terminal.h"

#define IMPORTER "noria-import"

enum status configure_import(struct session *session, int argc, char **argv)
{
    static char *help[] = {IMPORTER, "--help", NULL};
    char own[PATH_MAX] = "", beside[PATH_MAX + sizeof(IMPORTER)];
    char **arguments = argc > 1 ? argv : help;
    *arguments = IMPORTER;
    if (terminal.json)
        return command_usage("import", "write '--format json' in place of --json");
    const char *slash =
        readlink("/proc/self/exe", own, sizeof(own) - 1) > 0 ? strrchr(own, '/') : NULL;
    if (slash) { /* Prefer the importer in this program's own folder, which has the same version. */
        snprintf(beside, sizeof(beside), "%.*s/" IMPORTER, (int)(slash - own), own);
        execv(beside, arguments);
    }
    execvp(IMPORTER, arguments);
    terminal_error("cannot run " IMPORTER ": %s", strerror(errno));
    return STATUS_UNKNOWN;
}
