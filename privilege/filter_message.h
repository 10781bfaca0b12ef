/*
 * Which messages of nftables concern Noria's own table, and nothing else. The bytes may come from
 * anybody, and need not be aligned. Pure functions; any thread.
 */
#ifndef NORIA_PRIVILEGE_FILTER_MESSAGE_H
#define NORIA_PRIVILEGE_FILTER_MESSAGE_H

#include <linux/netlink.h>
#include <stdbool.h>
#include <stddef.h>

/**
 * The two tables that keep the hooks of NAT in use; they are changed, but not read. nft(8) prints
 * the space at the end of the first name, and skips it when it loads a saved ruleset. Without the
 * space, the kernel would refuse that whole ruleset, as the table has another owner.
 */
#define PRIVILEGE_NAT_TABLE "nat_hooks_noria"
#define PRIVILEGE_OWNED_NAT_TABLE PRIVILEGE_NAT_TABLE " "
#define PRIVILEGE_LASTING_NAT_TABLE PRIVILEGE_NAT_TABLE "_lasting"

/**
 * Read the header of the first message.
 * @return The distance to the next message; 0: there is no whole one.
 */
size_t privilege_netlink_header(const char *messages, size_t size, struct nlmsghdr *header);

/** Whether an answer or a notification of the kernel, a whole message, is about the table. */
bool privilege_is_of_filter(const char *message);

/**
 * Whether there are requests, and all are whole and stay within the table.
 * @param changes They add and delete, also in the tables for NAT; else they read.
 */
bool privilege_stay_in_filter(const char *messages, size_t size, bool changes);

#endif
