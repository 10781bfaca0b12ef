#include "agent/program/shutdown.h"

#include <unistd.h>

#include "base/alloc.h"
#include "base/cleanup.h"

bool shutdown_is_under_way(const char *run_dir)
{
    AUTO_FREE char *sign = xformat("%s/shutdown", run_dir);
    return !access(sign, F_OK);
}
