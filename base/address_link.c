#include "base/address_link.h"

#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static bool is_about(const struct nlmsghdr *message, const struct ifaddrs *entry)
{
    const struct sockaddr_in *wanted = (const void *)entry->ifa_addr;
    bool same_address = false, same_label = false;
    int size = (int)IFA_PAYLOAD(message);
    for (const struct rtattr *one = IFA_RTA(NLMSG_DATA(message)); RTA_OK(one, size);
         one = RTA_NEXT(one, size))
        if (one->rta_type == IFA_LOCAL)
            same_address = !memcmp(RTA_DATA(one), &wanted->sin_addr, sizeof(wanted->sin_addr));
        else if (one->rta_type == IFA_LABEL)
            same_label = !strcmp(RTA_DATA(one), entry->ifa_name);
    return same_address && same_label;
}

/*
 * Find the interface index of `entry` in the kernel's address dump. Non-blocking reads are enough,
 * because the kernel has each part of the dump ready at once.
 * @return 0 if the dump does not list the entry.
 */
static unsigned read_index(int fd, const struct ifaddrs *entry)
{
    alignas(struct nlmsghdr) char answer[8192];
    for (ssize_t size; (size = recv(fd, answer, sizeof(answer), MSG_DONTWAIT)) > 0;)
        for (const struct nlmsghdr *message = (const void *)answer; NLMSG_OK(message, size);
             message = NLMSG_NEXT(message, size))
            if (message->nlmsg_type == RTM_NEWADDR && is_about(message, entry))
                return ((const struct ifaddrmsg *)NLMSG_DATA(message))->ifa_index;
    return 0;
}

static unsigned find_index(int fd, const struct ifaddrs *entry)
{
    const struct {
        struct nlmsghdr head;
        struct ifaddrmsg body;
    } request = {.head = {.nlmsg_len = sizeof(request),
                          .nlmsg_type = RTM_GETADDR,
                          .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
                 .body = {.ifa_family = AF_INET}};
    return fd >= 0 && send(fd, &request, sizeof(request), 0) > 0 ? read_index(fd, entry) : 0;
}

void address_link_name(int fd, const struct ifaddrs *entry, char name[IF_NAMESIZE])
{
    if (entry->ifa_addr->sa_family != AF_INET || !if_indextoname(find_index(fd, entry), name))
        snprintf(name, IF_NAMESIZE, "%.*s", (int)strcspn(entry->ifa_name, ":"), entry->ifa_name);
    if (fd >= 0)
        close(fd);
}

bool address_link_is(const struct ifaddrs *entry, const char *interface)
{
    const size_t length = strcspn(entry->ifa_name, ":");
    return !strncmp(entry->ifa_name, interface, length) && !interface[length];
}
