#include "agent/group/datagram.h"

#include <openssl/sha.h>
#include <string.h>

#include "agent/group/internal.h"
#include "base/ip_address.h"

/*
 * Hash the key twice. The key is also used for HMAC, and HMAC replaces a long key with its hash.
 * Publishing bytes of a single hash would therefore expose part of the effective HMAC key.
 */
uint64_t group_datagram_cookie(const struct group *group)
{
    const char *key = group->membership.key.text;
    unsigned char first[SHA256_DIGEST_LENGTH] = {0}, second[SHA256_DIGEST_LENGTH] = {0};
    uint64_t cookie;
    SHA256((const unsigned char *)key, strlen(key), first);
    SHA256(first, sizeof(first), second);
    memcpy(&cookie, second, sizeof(cookie));
    return cookie;
}

void group_datagram_get_ports(const struct group *group, uint16_t *first, uint16_t *last)
{
    *first = group->membership.port;
    *last = (uint16_t)(*first + roster_link_span(&group->membership.roster) - 1);
}

void group_send_datagram(const struct group *group, uint32_t member, const void *data, size_t size)
{
    const struct membership *membership = &group->membership;
    const struct roster_member *other = roster_find(&membership->roster, member);
    if (!other || group->is_copy)
        return;
    ROSTER_EACH_LINK(&membership->roster, link) {
        union socket_address to;
        if (!socket_address_parse(other->addresses[link], membership->port + link, &to))
            continue;
        AUTO_CLOSE const int fd =
            socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (fd >= 0)
            sendto(fd, data, size, 0, &to.any, sizeof(to));
    }
}
