#include "backends/ipvs/model/named.h"

#include <arpa/inet.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/model/ports.h"

char *ipvs_path(const struct lyd_node *node, const char *below)
{
    AUTO_FREE char *base = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
    return xformat("%s%s", base, below);
}

static bool parse_address(const char *text, uint16_t *family, uint8_t address[16])
{
    memset(address, 0, 16);
    *family = text && strchr(text, ':') ? AF_INET6 : AF_INET;
    return text && inet_pton(*family, text, address) == 1;
}

bool ipvs_desired_enabled(const struct lyd_node *node)
{
    return strcmp(leaf_value_or(node, "enabled", "true"), "true") == 0;
}

const char *ipvs_desired_director(const struct lyd_node *node)
{
    return leaf_value_or(node, "director", "main");
}

bool ipvs_service_id_read(const struct lyd_node *node, struct ipvs_service_id *id)
{
    *id = (struct ipvs_service_id){0};
    id->mark = leaf_number(node, "firewall-mark");
    if (id->mark) {
        const char *family = leaf_value_or(node, "address-family", "ipv4");
        id->family = strcmp(family, "ipv6") == 0 ? AF_INET6 : AF_INET;
        return true;
    }
    const char *protocol = leaf_value_or(node, "protocol", "tcp");
    id->protocol = strcmp(protocol, "udp") == 0    ? IPPROTO_UDP
                   : strcmp(protocol, "sctp") == 0 ? IPPROTO_SCTP
                                                   : IPPROTO_TCP;
    id->port = (uint16_t)leaf_number(node, "port");
    if (!parse_address(leaf_value(node, "address"), &id->family, id->address))
        return false;
    if (child_node(node, IPVS_EXTRA_PORT)) {
        id->mark = ipvs_ports_mark(id);
        id->port = 0;
    }
    return true;
}

bool ipvs_desired_destination_id(const struct lyd_node *node, const struct ipvs_service_id *service,
                                 struct ipvs_destination_id *id)
{
    return ipvs_destination_id_parse(leaf_value(node, "address"),
                                     (uint16_t)leaf_number(node, "port"), service, id);
}

bool ipvs_destination_id_parse(const char *address, uint16_t port,
                               const struct ipvs_service_id *service,
                               struct ipvs_destination_id *id)
{
    *id = (struct ipvs_destination_id){.port = port};
    if (id->port == 0)
        id->port = service->port; /* 0 for a mark or for all ports: the client's */
    return parse_address(address, &id->family, id->address);
}
