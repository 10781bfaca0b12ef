#include "backends/ipvs/kernel/connection.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/ip_address.h"
#include "privilege/privilege.h"

#define LINE_SIZE 512

/* Parse an address, which is hexadecimal for IPv4 ("C0A80001") or like "2001:0db8:..." for IPv6. */
static bool parse_address(const char *text, struct ipvs_end *end)
{
    if (strchr(text, ':')) {
        struct ip_address address;
        const bool is_valid = ip_parse(text, &address);
        end->family = AF_INET6;
        memcpy(end->address, address.octets, sizeof end->address);
        return is_valid;
    }
    memset(end->address, 0, sizeof end->address);
    char *rest;
    uint32_t number = htonl((uint32_t)strtoul(text, &rest, 16));
    end->family = AF_INET;
    memcpy(end->address, &number, sizeof number);
    return rest != text && !*rest;
}

/*
 * Copy the rest of a line, and replace unprintable bytes by '?'. The text comes from a client, so
 * it may contain bytes that are invalid in XML.
 */
static void copy_printable(const char *line, char *text, size_t size)
{
    size_t length = strcspn(line, "\n");
    if (length >= size)
        length = size - 1;
    for (size_t i = 0; i < length; i++)
        text[i] = (char)(line[i] >= ' ' && line[i] <= '~' ? line[i] : '?');
    text[length] = '\0';
}

/* Parse a line of the list. Return false for the heading, or a malformed line. */
static bool parse_line(const char *line, struct ipvs_connection *connection)
{
    char client[48], virtual[48], real[48];
    char ports[3][8], expires[16];
    int data = 0;
    *connection = (struct ipvs_connection){0};
    /* A persistence engine's data comes last on the line, and may contain anything. */
    int found = sscanf(
        line, "%7s %47s %7[0-9A-F] %47s %7[0-9A-F] %47s %7[0-9A-F] %23s %15[0-9]%*1[ ]%15s%*1[ ]%n",
        connection->protocol, client, ports[0], virtual, ports[1], real, ports[2],
        connection->state, expires, connection->engine, &data);
    if (found < 9)
        return false;
    if (data)
        copy_printable(line + data, connection->data, sizeof connection->data);
    for (char *c = connection->protocol; *c; c++)
        if (*c >= 'A' && *c <= 'Z')
            *c = (char)(*c - 'A' + 'a');
    connection->client.port = (uint16_t)strtoul(ports[0], NULL, 16);
    connection->virtual.port = (uint16_t)strtoul(ports[1], NULL, 16);
    connection->real.port = (uint16_t)strtoul(ports[2], NULL, 16);
    connection->expires = (uint32_t)strtoul(expires, NULL, 10);
    return parse_address(client, &connection->client) &&
           parse_address(virtual, &connection->virtual) && parse_address(real, &connection->real);
}

FILE *ipvs_connections_open(const char *path)
{
    const int fd = privilege_open_table(path, PRIVILEGE_IP_VS_CONN);
    FILE *list = fd >= 0 ? fdopen(fd, "r") : NULL;
    if (!list && fd >= 0)
        close(fd);
    return list;
}

bool ipvs_connections_next(FILE *list, struct ipvs_connection *connection)
{
    for (char line[LINE_SIZE]; fgets(line, sizeof line, list);)
        if (parse_line(line, connection))
            return true;
    return false;
}
