#include "agent/snmp/boots.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/snmp/start.h"
#include "base/log.h"

void snmp_boots_keep(const char *folder)
{
    char path[PATH_MAX], text[24] = "";
    snprintf(path, sizeof(path), "%s/boots", folder);
    const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd >= 0 && read(fd, text, sizeof(text) - 1) > 0 &&
        strtoul(text, NULL, 10) >= snmpv3_local_snmpEngineBoots())
        snmp_library_boot_after(strtoul(text, NULL, 10));
    const int length = snprintf(text, sizeof(text), "%010lu\n", snmpv3_local_snmpEngineBoots());
    if (fd < 0 || pwrite(fd, text, (size_t)length, 0) != length || fsync(fd))
        log_error(AREA_SNMP, "the number of boots cannot be kept in %s: %s", path, strerror(errno));
    if (fd >= 0)
        close(fd);
}
