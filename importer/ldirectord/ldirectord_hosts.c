/*
 * Resolve the host names in ldirectord's file, as in "web1:80 gate" or the range "web1->web9:80
 * gate".
 */
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "base/text.h"
#include "importer/hosts.h"
#include "importer/ldirectord/ldirectord.h"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/*
 * Return the length of the host name at the start of a text. The "->" of a range is not part of the
 * name.
 */
static size_t host_length(const char *text)
{
    size_t length = strspn(text, LETTERS "0123456789._-");
    return length && text[length] == '>' ? length - 1 : length;
}

/*
 * Write the host name at the start of a text to `out`, replaced by its address if /etc/hosts has
 * one. Return the text after the host name.
 */
static const char *put_host(const struct import *import, const char *text, int family,
                            struct text *out)
{
    size_t length = host_length(text);
    AUTO_FREE char *host = xstrndup(text, length);
    AUTO_FREE char *address =
        strpbrk(host, LETTERS) ? hosts_find(import, host, family, true) : NULL;
    text_printf(out, address && family == AF_INET6 ? "[%s]" : "%s", address ? address : host);
    return text + length;
}

static void look_up(const struct import *import, struct setting *setting, int family)
{
    struct text value = {0};
    const char *rest = put_host(import, setting->value, family, &value);
    if (starts_with(rest, "->")) {
        text_add_string(&value, "->");
        rest = put_host(import, rest + 2, family, &value);
    }
    text_add_string(&value, rest);
    free(setting->value);
    setting->value = text_take(&value);
}

void ldirectord_look_up(const struct import *import, struct section *section)
{
    static const struct {
        const char *key;
        int family;
    } keys[] = {{"virtual", AF_INET},   {"real", AF_INET},   {"fallback", AF_INET},
                {"virtual6", AF_INET6}, {"real6", AF_INET6}, {"fallback6", AF_INET6}};
    for (size_t i = 0; i < section->count; i++)
        for (size_t k = 0; k < COUNT(keys); k++)
            if (!strcmp(section->settings[i].key, keys[k].key))
                look_up(import, &section->settings[i], keys[k].family);
}
