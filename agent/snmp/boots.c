#include "agent/snmp/boots.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "agent/snmp/start.h"
#include "base/checked_text.h"
#include "base/log.h"
#include "base/state_folder.h"

#define FILE_NAME "boots"

/* Net-SNMP's boot count is regarded as corrupt if it exceeds the agent's copy by more than this. */
#define AHEAD_MAX 1000

void snmp_boots_keep(const char *folder)
{
    struct state_write write;
    uint64_t boots = 0;
    AUTO_CLOSE const int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0 && !checked_number_read(fd, FILE_NAME, &boots))
        log_warning(AREA_SNMP, "%s/" FILE_NAME " is damaged: Net-SNMP's own count takes its place",
                    folder);
    /*
     * Net-SNMP's file has no checksum, so correct its count if that is not plausible. A valid count
     * exceeds the agent's copy by one, or by a few more if earlier starts failed to write the copy.
     */
    const uint64_t counted = snmpv3_local_snmpEngineBoots();
    if (boots && (counted <= boots || counted > boots + AHEAD_MAX))
        snmp_library_boot_after(boots);
    if (fd < 0 || !state_write_begin(&write, FILE_NAME) ||
        !state_write_end(&write,
                         checked_number_write(fd, FILE_NAME, snmpv3_local_snmpEngineBoots())))
        log_error(AREA_SNMP, "the number of boots cannot be kept in %s/" FILE_NAME ": %s", folder,
                  state_folder_strerror(errno));
}
