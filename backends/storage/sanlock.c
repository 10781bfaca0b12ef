#include "backends/storage/sanlock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* DEFAULT_WATCHDOG_FIRE_TIMEOUT of sanlock. */
#define WATCHDOG 60

/* A node has a line "2 timestamp 30", and then lines with four spaces and "last_live=32". */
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

/* Whether the next line with a key has a value. */
static bool has_value(const char *text, const char *key, const char *value)
{
    const char *line = strstr(text, key);
    return line && !strncmp(line + strlen(key), value, strlen(value));
}

/* A lockspace has a line "s lvm_vg:1:/dev/mapper/vg-lvmlock:0", and then indented lines. */
enum sanlock_lease sanlock_lease_read(const char *status, const char *group)
{
    char heading[128];
    snprintf(heading, sizeof(heading), "\ns lvm_%.44s:", group); /* SANLK_NAME_LEN is 48 */
    const char *space = strstr(status, heading);
    if (!space || !has_value(space, " list=", "spaces\n") ||
        !has_value(space, " space_dead=", "0\n"))
        return SANLOCK_ABSENT;
    return has_value(space, " renewal_last_result=", "1\n") ? SANLOCK_RENEWED : SANLOCK_FAILING;
}
