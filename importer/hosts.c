#include "importer/hosts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/ip_address.h"

#define BLANKS " \t\r\n"

static bool is_wanted(const char *address, int family, bool loopback)
{
    const int own = ip_family(address);
    return own != AF_UNSPEC && (family == AF_UNSPEC || family == own) &&
           (loopback || (strncmp(address, "127.", 4) != 0 && strcmp(address, "::1") != 0));
}

static bool line_has(char *rest, const char *host)
{
    for (char *name = strtok_r(NULL, BLANKS, &rest); name; name = strtok_r(NULL, BLANKS, &rest))
        if (!strcasecmp(name, host))
            return true;
    return false;
}

char *hosts_find(const struct import *import, const char *host, int family, bool loopback)
{
    AUTO_FCLOSE FILE *hosts = import->alone ? NULL : fopen("/etc/hosts", "re");
    AUTO_FREE char *line = NULL;
    size_t room = 0;
    while (hosts && getline(&line, &room, hosts) > 0) {
        char *rest = NULL;
        line[strcspn(line, "#")] = '\0';
        const char *address = strtok_r(line, BLANKS, &rest);
        if (address && is_wanted(address, family, loopback) && line_has(rest, host))
            return xstrdup(address);
    }
    return NULL;
}
