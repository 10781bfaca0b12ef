/*
 * Detect a twin: another machine that acts as this member, with the same IP address and UUID.
 *
 * If the node's MAC address differs from the recorded one, the node queries the link for its own IP
 * address. If the recorded MAC address replies, the original machine is still running. Neither
 * proxy ARP nor a new network card causes such a reply. The other members detect all other twins
 * (probes.c).
 */
#include <fcntl.h>
#include <ifaddrs.h>
#include <limits.h>
#include <linux/netlink.h>
#include <string.h>

#include "agent/group/internal.h"
#include "base/address_link.h"
#include "base/checked_text.h"
#include "base/file.h"
#include "base/ip_address.h"
#include "base/milliseconds.h"
#include "base/state_folder.h"
#include "privilege/privilege.h"

/*
 * This file holds one number: the member's id in the high bits, and the MAC address of its first
 * link in the low 48 bits. Backups do not include the file.
 */
#define INTERFACE_FILE "group-interface"
#define MAC_BITS 48

/* How long to wait for a twin's reply, in milliseconds. Two queries are sent in this time. */
#define ASKING_MS 1500

struct inquiry {
    char interface[IF_NAMESIZE];
    struct ip_address address;
    uint64_t own, noted; /* The current and the recorded MAC address; 0 if there is none. */
    /*
     * True if an interface of this node has the recorded MAC address. A reply from that address
     * could then come from this node itself.
     */
    bool has_noted;
    bool answered;
};

static uint64_t read_noted(const struct group *group)
{
    char path[PATH_MAX];
    uint64_t stored;
    snprintf(path, sizeof(path), "%s/" INTERFACE_FILE, group->agent->options.state_dir);
    checked_number_read(AT_FDCWD, path, &stored);
    return stored >> MAC_BITS == group->membership.self ? stored & ((UINT64_C(1) << MAC_BITS) - 1)
                                                        : 0;
}

static bool write_file(int folder, const char *data, size_t size)
{
    return file_replace(folder, INTERFACE_FILE, INTERFACE_FILE ".new", data, size);
}

static void note(const struct group *group, uint64_t mac)
{
    char text[CHECKED_NUMBER_SIZE];
    const uint64_t number = (uint64_t)group->membership.self << MAC_BITS | mac;
    if (!state_folder_check())
        state_folder_change(group->agent->options.state_dir, INTERFACE_FILE, text,
                            checked_number_print(number, text), write_file);
}

static void find_interface(struct inquiry *inquiry, const char *address)
{
    struct ifaddrs *all;
    char text[GROUP_ADDRESS_SIZE];
    if (!ip_parse(address, &inquiry->address) || getifaddrs(&all))
        return;
    for (const struct ifaddrs *entry = all; entry && !*inquiry->interface; entry = entry->ifa_next)
        if (entry->ifa_addr && !uv_ip_name(entry->ifa_addr, text, sizeof(text)) &&
            !strcmp(text, address))
            address_link_name(privilege_open_netlink(NULL, NETLINK_ROUTE, 0), entry,
                              inquiry->interface);
    for (const struct ifaddrs *entry = all; entry; entry = entry->ifa_next) {
        const uint64_t mac = neighbours_mac_of(entry);
        if (mac && !strcmp(entry->ifa_name, inquiry->interface))
            inquiry->own = mac;
        inquiry->has_noted = inquiry->has_noted || (mac && mac == inquiry->noted);
    }
    freeifaddrs(all);
}

static void on_heard(void *arg, struct link_address address, uint64_t mac)
{
    struct inquiry *inquiry = arg;
    if (mac == inquiry->noted &&
        ip_equal(ip_of_octets(address.family, address.octets), inquiry->address))
        inquiry->answered = true;
}

/*
 * Read any replies, and send another query for the node's own address unless the search is over.
 * @return true while the search still waits for a reply.
 */
static bool ask(struct group_twin *twin, struct inquiry *inquiry)
{
    if (!twin->asking_ms) {
        twin->neighbours = (struct neighbours){.fds = {-1, -1}};
        twin->asking_ms = milliseconds_now();
    }
    neighbours_read(&twin->neighbours, on_heard, inquiry);
    if (inquiry->answered || milliseconds_now() - twin->asking_ms >= ASKING_MS)
        return false;
    neighbours_probe(&twin->neighbours,
                     (struct link_address){inquiry->interface, inquiry->address.family,
                                           inquiry->address.octets});
    return true;
}

bool group_has_twin(const struct group *group)
{
    return group->membership.self && group->twin.found_for == group->membership.self;
}

bool group_ask_for_twin(struct group *group, const char *address)
{
    if (group_has_twin(group))
        return false;
    struct inquiry inquiry = {.noted = read_noted(group)};
    find_interface(&inquiry, address);
    if (inquiry.own && inquiry.noted && !inquiry.has_noted && ask(&group->twin, &inquiry))
        return true;
    group_stop_asking(group);
    if (inquiry.answered)
        group->twin.found_for = group->membership.self;
    else if (inquiry.own && inquiry.own != inquiry.noted)
        note(group, inquiry.own);
    return false;
}

void group_stop_asking(struct group *group)
{
    if (group->twin.asking_ms)
        neighbours_close(&group->twin.neighbours, &group->agent->loop);
    group->twin.asking_ms = 0;
}
