/*
 * Detects whether systemd runs on this node, in the same way as sd_booted(3).
 */
#include "backends/cluster/model/service.h"

#include <sys/stat.h>

char *const *service_command(char *const *systemd, char *const *alone)
{
    struct stat status;
    return stat("/run/systemd/system", &status) ? alone : systemd;
}
