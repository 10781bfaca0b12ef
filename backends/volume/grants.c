/*
 * The programs that the volume backend may run as root.
 */
#include "privilege/grants.h"

static const struct granted_program programs[] = {
    /* DRBD */
    {.name = "dd"},
    {.name = "drbdadm"},
    {.name = "drbdmeta"},
    {.name = "drbdsetup"},
    {.name = "modprobe"},
    {.name = "noria-import"},
    /* File systems and services */
    {.name = "install"},
    {.name = "mkdir"},
    {.name = "mkfs"},
    {.name = "mount"},
    {.name = "nsenter", .options = {"--target", "1", "--mount"}},
    {.name = "stat"},
    {.name = "systemctl"},
    {.name = "umount"},
    /* The tools that agent/disk runs */
    {.name = "blkdiscard"},
    {.name = "blockdev"},
    {.name = "cmp"},
    {.name = "fallocate"},
    {.name = "wipefs"},
    {.name = NULL},
};

const struct grants volume_grants = {.programs = programs};
