#include "backends/vrrp/static_routes.h"

#include <errno.h>
#include <glob.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/vrrp.h"
#include "base/ip_address.h"
#include "base/string_match.h"
#include "privilege/privilege.h"

#define STATIC_ROUTE VRRP_TOP "/static-route"

/* Return the number of a name in one of iproute2's files, or 0. */
static uint32_t find_in_file(const char *path, const char *name)
{
    AUTO_FCLOSE FILE *file = fopen(path, "re");
    char line[256], number[16], word[128];
    while (file && fgets(line, sizeof(line), file))
        if (sscanf(line, "%15s %127s", number, word) == 2 && *number != '#' && !strcmp(word, name))
            return (uint32_t)strtoul(number, NULL, 0);
    return 0;
}

/* Return the number of a table or protocol, or 0 if iproute2's `list` lacks its name. */
static uint32_t find_number(const char *list, const char *name)
{
    char *end;
    const uint32_t literal = (uint32_t)strtoul(name, &end, 0);
    if (!*end)
        return literal;
    AUTO_FREE char *pattern = xformat("/{etc,usr/share}/iproute2/%s{,.d/*.conf}", list);
    glob_t files = {0};
    uint32_t number = 0;
    glob(pattern, GLOB_BRACE, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc && !number; i++)
        number = find_in_file(files.gl_pathv[i], name);
    globfree(&files);
    return number;
}

/* Return 0 or an errno value. The kernel has answered when send(2) returns. */
static int send_request(const struct nlmsghdr *request)
{
    struct {
        struct nlmsghdr header;
        struct nlmsgerr body;
    } answer = {0};
    AUTO_CLOSE const int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    if (fd < 0 || send(fd, request, request->nlmsg_len, 0) < 0 ||
        recv(fd, &answer, sizeof(answer), MSG_DONTWAIT) < 0)
        return errno;
    return -answer.body.error;
}

/* Return 0 or an errno value. The protocol keeps the routes of other programs safe. */
static int delete_route(const struct lyd_node *route, const char *destination)
{
    const char *interface = leaf_value(route, "interface"), *slash = strchr(destination, '/');
    const char *table_name = leaf_value(route, "table"), *maker = leaf_value(route, "protocol");
    const uint32_t table = table_name ? find_number("rt_tables", table_name) : RT_TABLE_MAIN;
    const uint32_t protocol = maker ? find_number("rt_protos", maker) : RTPROT_KEEPALIVED;
    const unsigned link = interface ? if_nametoindex(interface) : 0;
    AUTO_FREE char *text = xstrndup(destination, (size_t)(slash - destination));
    struct ip_address address, gateway;
    if (interface && !link)
        return ESRCH;
    if (!ip_parse(text, &address) || !table || !protocol)
        return EINVAL;
    struct rtmsg body = {.rtm_family = address.family,
                         .rtm_dst_len = (uint8_t)strtoul(slash + 1, NULL, 10),
                         .rtm_tos = (uint8_t)leaf_number(route, "type-of-service"),
                         .rtm_protocol = (uint8_t)protocol,
                         .rtm_scope = RT_SCOPE_NOWHERE};
    struct nl_msg *request = allocated(nlmsg_alloc_simple(RTM_DELROUTE, NLM_F_REQUEST | NLM_F_ACK));
    nlmsg_append(request, &body, sizeof(body), NLMSG_ALIGNTO);
    nla_put(request, RTA_DST, address.length / 8, address.octets);
    nla_put_u32(request, RTA_TABLE, table);
    nla_put_u32(request, RTA_PRIORITY, (uint32_t)leaf_number(route, "metric"));
    nla_put_u32(request, RTA_OIF, link);
    if (ip_parse(leaf_value(route, "gateway"), &gateway) && gateway.family == address.family)
        nla_put(request, RTA_GATEWAY, gateway.length / 8, gateway.octets);
    const int error = send_request(nlmsg_hdr(request));
    nlmsg_free(request);
    return error;
}

static void withdraw_route(const struct lyd_node *route, const char *destination)
{
    const int error = delete_route(route, destination);
    if (error && error != ESRCH)
        log_warning(AREA_VRRP, "cannot delete the static route to %s: %s", destination,
                    strerror(error));
    CHILDREN(route, "further-route", further)
        withdraw_route(further, destination);
}

void vrrp_static_routes_withdraw(const struct vrrp *vrrp, const struct snapshot *next)
{
    if (!vrrp->process.wanted || same_string(vrrp->process.config_id, VRRP_BEFORE_2_3_2))
        return;
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, STATIC_ROUTE, entry) {
        const struct entry *after = next ? snapshot_find(next, entry->unit, entry->key) : NULL;
        if (after != entry &&
            (!after || lyd_compare_single(entry->node, after->node, LYD_COMPARE_FULL_RECURSION)))
            withdraw_route(entry->node, leaf_value(entry->node, "destination"));
    }
}
