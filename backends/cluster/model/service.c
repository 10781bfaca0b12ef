#include "backends/cluster/model/service.h"

#include "base/systemd.h"

const struct program_variable service_variables[] = {{"SYSTEMCTL_SKIP_SYSV", "1"}, {NULL, NULL}};

char *const *service_command(char *const *systemd, char *const *alone)
{
    return has_systemd() ? systemd : alone;
}
