#include "agent/schema/secret_keys.h"

#include <string.h>

/* The only list whose key is a secret; a predicate follows. */
static const char list[] = "/noria-agent:snmp-agent/community[";

/* A key may have quotes and brackets, and the list has only leaves: the last step is what stays. */
void secret_keys_remove(char *path)
{
    if (!path || strncmp(path, list, strlen(list)) != 0)
        return;
    char *key = path + strlen(list) - 1;
    const char *end = strrchr(key, ']');
    const char *rest = end && end[1] == '/' ? end + 1 : "";
    memmove(key, rest, strlen(rest) + 1);
}
