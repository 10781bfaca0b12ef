#include "backends/storage/sanlock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/string_match.h"

/* sanlock's DEFAULT_WATCHDOG_FIRE_TIMEOUT, in seconds. */
#define WATCHDOG 60

/*
 * In the output, each node has a heading such as "2 timestamp 30", followed by indented lines such
 * as "last_live=32".
 */
bool sanlock_host_read(const char *status, unsigned id, struct sanlock_host *host)
{
    unsigned number = 0, timeout = 0;
    uint64_t live = 0, checked = 0;
    for (const char *line = status; line && *line; line = strchr(line, '\n')) {
        line += *line == '\n';
        if (*line != ' ' && sscanf(line, "%u timestamp", &number) != 1)
            number = 0;
        if (!number || number != id)
            continue;
        sscanf(line, " last_live=%" SCNu64, &live);
        sscanf(line, " last_check=%" SCNu64, &checked);
        sscanf(line, " io_timeout=%u", &timeout);
    }
    *host = (struct sanlock_host){.renewal = live,
                                  .silence = checked > live ? checked - live : 0,
                                  .fails = 8 * timeout,
                                  .dead = 8 * timeout + WATCHDOG};
    return live && timeout;
}

bool sanlock_is_unwatched(const char *status)
{
    return strstr(status, " use_watchdog=0\n");
}

/* Return whether the first occurrence of `key` in `text` is followed by `value`. */
static bool has_value(const char *text, const char *key, const char *value)
{
    const char *line = strstr(text, key);
    return line && starts_with(line + strlen(key), value);
}

/*
 * In the output, each lockspace has a heading such as "s lvm_vg:1:/dev/mapper/vg-lvmlock:0",
 * followed by indented lines.
 */
enum sanlock_lease sanlock_lease_read(const char *status, const char *group)
{
    char heading[128];
    /* sanlock truncates names to SANLK_NAME_LEN, which is 48. */
    snprintf(heading, sizeof(heading), "\ns lvm_%.44s:", group);
    const char *space = strstr(status, heading);
    if (!space || !has_value(space, " list=", "spaces\n") ||
        !has_value(space, " space_dead=", "0\n"))
        return SANLOCK_ABSENT;
    return has_value(space, " renewal_last_result=", "1\n") ? SANLOCK_RENEWED : SANLOCK_FAILING;
}
