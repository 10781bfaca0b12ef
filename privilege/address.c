#include "privilege/address.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "privilege/privilege.h"
#include "privilege/root.h"

struct request {
    struct nlmsghdr head;
    struct ifaddrmsg body;
    uint8_t attributes[3 * RTA_SPACE(16)];
};

static void add_attribute(struct request *request, uint16_t type, const void *value, size_t size)
{
    const struct rtattr head = {RTA_LENGTH(size), type};
    uint8_t *end = (uint8_t *)request + request->head.nlmsg_len;
    memcpy(end, &head, sizeof(head));
    memcpy(end + sizeof(head), value, size);
    request->head.nlmsg_len += head.rta_len;
}

/* Make a request about an address. Return false if its interface is missing, with errno set. */
static bool make_request(int fd, const struct privilege_address *address, uint16_t type,
                         struct request *request)
{
    const size_t size = address->family == AF_INET6 ? 16 : 4;
    struct ifreq link = {0};
    snprintf(link.ifr_name, sizeof(link.ifr_name), "%s", address->interface);
    if (ioctl(fd, SIOCGIFINDEX, &link) < 0)
        return false;
    *request = (struct request){.head = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct ifaddrmsg)),
                                         .nlmsg_type = type,
                                         .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK},
                                .body = {.ifa_family = address->family,
                                         .ifa_prefixlen = address->prefix_length,
                                         .ifa_index = link.ifr_ifindex}};
    add_attribute(request, IFA_LOCAL, address->address, size);
    if (!address->any_prefix)
        add_attribute(request, IFA_ADDRESS, address->address, size);
    return true;
}

/*
 * Send a request, and return 0 or an errno value. The kernel has replied by the time that send()
 * returns, so recv() need not block.
 */
static int send_request(int fd, const struct request *request)
{
    struct {
        struct nlmsghdr head;
        struct nlmsgerr body;
    } reply = {0};
    if (send(fd, request, request->head.nlmsg_len, 0) < 0)
        return errno;
    while (reply.head.nlmsg_type != NLMSG_ERROR)
        if (recv(fd, &reply, sizeof(reply), MSG_DONTWAIT) < 0)
            return errno;
    return -reply.body.error;
}

int privilege_add_expiring_address(int fd, const struct privilege_address *address,
                                   unsigned seconds)
{
    const struct ifa_cacheinfo lifetime = {.ifa_valid = seconds};
    struct request request;
    if (!make_request(fd, address, RTM_NEWADDR, &request))
        return errno;
    request.head.nlmsg_flags |= NLM_F_CREATE | NLM_F_EXCL;
    request.body.ifa_scope = RT_SCOPE_HOST;
    request.body.ifa_flags = address->family == AF_INET6 ? IFA_F_NODAD : 0;
    add_attribute(&request, IFA_CACHEINFO, &lifetime, sizeof(lifetime));
    return send_request(fd, &request);
}

int privilege_delete_address(int fd, const char *namespace, const struct privilege_address *address)
{
    struct request request;
    if (!make_request(fd, address, RTM_DELADDR, &request))
        return errno;
    /*
     * Turn promote_secondaries on temporarily. Without it, the kernel deletes a subnet's secondary
     * addresses together with the primary address.
     */
    errno = 0;
    const bool promoted = address->family == AF_INET &&
                          (address->prefix_length < 32 || address->any_prefix) &&
                          privilege_promote_secondaries(namespace, address->interface, true);
    if (!promoted && root_was_silent(errno))
        return errno;
    const int error = send_request(fd, &request);
    if (promoted)
        privilege_promote_secondaries(namespace, address->interface, false);
    return error;
}
