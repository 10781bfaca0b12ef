/*
 * Metrics of the network interfaces, from one rtnetlink dump (rtnetlink(7)).
 */
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <string.h>
#include <unistd.h>

#include "agent/node/metrics.h"
#include "base/array.h"
#include "privilege/privilege.h"

static int add_interface(struct nl_msg *message, void *arg)
{
    struct metric_table *table = arg;
    struct nlattr *attributes[IFLA_STATS64 + 1] = {NULL};
    struct rtnl_link_stats64 counts = {0};
    const struct ifinfomsg *link = nlmsg_data(nlmsg_hdr(message));
    if (nlmsg_parse(nlmsg_hdr(message), sizeof(*link), attributes, IFLA_STATS64, NULL) ||
        !attributes[IFLA_IFNAME] || !attributes[IFLA_STATS64])
        return NL_OK;
    /*
     * The kernel's struct may be longer or shorter than ours. The counters that we use are at its
     * start.
     */
    nla_memcpy(&counts, attributes[IFLA_STATS64], sizeof(counts));
    const char *name = nla_get_string(attributes[IFLA_IFNAME]);
    double *row = metric_table_add(table, &name);
    const uint64_t values[] = {
        (link->ifi_flags & IFF_RUNNING) != 0,
        counts.rx_bytes,
        counts.tx_bytes,
        counts.rx_packets,
        counts.tx_packets,
        counts.rx_errors,
        counts.tx_errors,
        counts.rx_dropped,
        counts.tx_dropped,
    };
    for (size_t i = 0; i < COUNT(values); i++)
        row[i] = metric_whole(values[i]);
    return NL_OK;
}

static enum outcome read_interfaces(struct backend *backend, const struct snapshot *running,
                                    struct metric_table *table, struct error *err)
{
    struct ifinfomsg all = {.ifi_family = AF_UNSPEC};
    struct nl_sock *sock = allocated(nl_socket_alloc());
    nl_socket_modify_cb(sock, NL_CB_VALID, NL_CB_CUSTOM, add_interface, table);
    int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    int error = fd < 0 ? -NLE_FAILURE : nl_socket_set_fd(sock, NETLINK_ROUTE, fd);
    if (fd >= 0 && error)
        close(fd);
    if (!error)
        error = nl_send_simple(sock, RTM_GETLINK, NLM_F_DUMP, &all, sizeof(all));
    if (error >= 0)
        error = nl_recvmsgs_default(sock);
    nl_socket_free(sock);
    return error < 0 ? fail(err, TAG_OPERATION_FAILED, NULL,
                            "The network interfaces cannot be read: %s.", nl_geterror(error))
                     : DONE;
}

static const struct metric interface_metrics[] = {
    {"up", NULL, METRIC_GAUGE, "1 while the interface can carry packets, else 0.", false},
    {"received-bytes", "bytes", METRIC_COUNTER, "Octets received.", false},
    {"sent-bytes", "bytes", METRIC_COUNTER, "Octets sent.", false},
    {"received-packets", NULL, METRIC_COUNTER, "Packets received.", false},
    {"sent-packets", NULL, METRIC_COUNTER, "Packets sent.", false},
    {"received-errors", NULL, METRIC_COUNTER, "Packets received with errors.", false},
    {"sent-errors", NULL, METRIC_COUNTER, "Packets that could not be sent.", false},
    {"received-drops", NULL, METRIC_COUNTER, "Packets received and dropped.", false},
    {"sent-drops", NULL, METRIC_COUNTER, "Packets dropped before they were sent.", false},
    {0},
};

const struct metric_source node_interface_source = {
    .resource = "node-interface",
    .labels = (const char *const[]){"interface", NULL},
    .metrics = interface_metrics,
    .read = read_interfaces,
};
