/*
 * Detects whether systemd runs on this node, in the same way as sd_booted(3).
 */
#include "backends/cluster/model/service.h"

#include <sys/stat.h>

const struct program_variable service_variables[] = {{"SYSTEMCTL_SKIP_SYSV", "1"}, {NULL, NULL}};

char *const *service_command(char *const *systemd, char *const *alone)
{
    struct stat status;
    return stat("/run/systemd/system", &status) ? alone : systemd;
}
