#include "agent/schema/secret_keys.h"

#include <string.h>

#include "base/string_match.h"

/* The path of the only list whose key is a secret, up to the start of the key predicate. */
static const char list[] = "/noria-agent:snmp-agent/community[";

/*
 * The key may itself contain quotes and brackets, so it is not parsed. The list's children are all
 * leaves, so it is safe to remove everything from the "[" up to the path's last step.
 */
void secret_keys_remove(char *path)
{
    if (!path || !starts_with(path, list))
        return;
    char *key = path + strlen(list) - 1;
    const char *end = strrchr(key, ']');
    const char *rest = end && end[1] == '/' ? end + 1 : "";
    memmove(key, rest, strlen(rest) + 1);
}
