/*
 * The kernel's list of connections, /proc/net/ip_vs_conn. Any thread.
 */
#ifndef NORIA_IPVS_KERNEL_CONNECTION_H
#define NORIA_IPVS_KERNEL_CONNECTION_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/** One end of a connection. */
struct ipvs_end {
    uint16_t family;
    uint8_t address[16];
    uint16_t port;
};

/** A line of the list. */
struct ipvs_connection {
    char protocol[8]; /**< In small letters. */
    struct ipvs_end client, virtual, real;
    char state[24];
    uint32_t expires; /**< Seconds. */
    char engine[16];  /**< Persistence engine, or "". */
    char data[256];   /**< What that ties connections by. */
};

/** Open the list. @param path Of the namespace, or NULL. @return For fclose(); NULL with errno. */
FILE *ipvs_connections_open(const char *path);

/** Read the next connection. @return false at the end, and after an error. */
bool ipvs_connections_next(FILE *list, struct ipvs_connection *connection);

#endif
