#include "agent/schema/yang_log.h"

#include <string.h>

#include "base/log.h"

/*
 * Log an error without its quoted value and list keys. The value may contain quotes itself, so it
 * extends to the last quote.
 */
static void log_error_line(const char *message, const char *path)
{
    size_t before = strcspn(message, "\"");
    const char *last = strrchr(message, '"');
    const char *rest = last && last > message + before ? last + 1 : "";
    size_t keyless = path ? strcspn(path, "[") : 0;
    log_debug(AREA_YANG, "%.*s%s%s %.*s%s", (int)before, message, last ? "..." : "", rest,
              (int)keyless, path ? path : "", path && path[keyless] ? "[...]" : "");
}

void yang_log(LY_LOG_LEVEL level, const char *message, const char *path)
{
    if (level == LY_LLERR)
        log_error_line(message, path);
    else
        log_line(level == LY_LLWRN ? LOG_LEVEL_INFO : LOG_LEVEL_DEBUG, AREA_YANG, "%s%s%s", message,
                 path ? " " : "", path ? path : "");
}
