/*
 * All that the agent does with the rights of root, on one page.
 *
 * An operation takes plain data and gives a descriptor or an errno. Nothing of the caller's runs
 * within it, so that another process could carry it out. It checks all of its arguments; what no
 * part of the agent has reason to ask for is refused with EPERM, a malformed argument with EINVAL,
 * and the log says what was refused.
 *
 * A namespace is the path of a file that stands for a network namespace (base/namespace.h), or
 * NULL: the agent's own. The calling thread never goes there.
 *
 * Any thread. Where nothing else is said, an operation returns -1 with errno if it fails.
 */
#ifndef NORIA_PRIVILEGE_H
#define NORIA_PRIVILEGE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/* -- The kernel's tables: netlink.c, tables.c ------------------------------------------------- */

/**
 * Open a netlink socket (netlink(7)), which never blocks if it listens to groups.
 * @param protocol NETLINK_ROUTE or NETLINK_GENERIC.
 * @param groups Bits of the groups that it listens to, RTMGRP_*; 0: none.
 */
int privilege_open_netlink(const char *namespace, int protocol, uint32_t groups);

/** Tables of IPVS and conntrack in /proc. */
enum privilege_table {
    PRIVILEGE_IP_VS,                /**< Virtual servers: ip_vs. */
    PRIVILEGE_IP_VS_CONN,           /**< Connections: ip_vs_conn. */
    PRIVILEGE_CONNTRACK_COUNT,      /**< The sysctl nf_conntrack_count. */
    PRIVILEGE_CONNTRACK_STATISTICS, /**< stat/nf_conntrack. */
};

/** Open a table for reading. */
int privilege_open_table(const char *namespace, enum privilege_table table);

/* -- Noria's table in nftables: filter.c ------------------------------------------------------ */

/** The name of the table, of the family inet. filter_message.h names two more, for NAT. */
#define PRIVILEGE_FILTER_TABLE "noria"

/**
 * Begin to work on the table of a namespace, which lives on until the descriptor is closed.
 * @return A socket that never blocks. It gets a byte when another program may have changed the
 *         table.
 */
int privilege_open_filter(const char *namespace);

/**
 * Change the table in one transaction of the kernel.
 * @param filter Of privilege_open_filter().
 * @param messages Of netlink, without the beginning and the end of a batch. They add and delete the
 *        table, its chains, rules, sets and elements.
 * @param dry_run The kernel only checks the messages.
 * @param[out] failed The sequence number of the message that the kernel has refused, or 0.
 */
int privilege_change_filter(int filter, const void *messages, size_t size, bool dry_run,
                            uint32_t *failed);

/**
 * Read from the table. What is not there is no error.
 * @param messages Requests of netlink for the table, its chains, rules, sets or elements.
 * @return A file with the kernel's answers. EAGAIN: other programs kept changing rules meanwhile.
 */
int privilege_read_filter(const char *namespace, const void *messages, size_t size);

/* -- Parameters of the kernel: sysctl.c ------------------------------------------------------- */

/** A parameter that sysctl.c lists. */
struct privilege_sysctl {
    const char *name;      /**< Below /proc/sys/net/ipv4: "vs/conntrack", "conf/%s/rp_filter". */
    const char *interface; /**< What stands for %s: an interface, or "all". */
    const char *value;     /**< To be written, without a line end. */
};

/**
 * Open parameters for reading.
 * @param[out] fds One for each; -1: the kernel has no such parameter.
 */
int privilege_open_sysctls(const char *namespace, const struct privilege_sysctl *sysctls,
                           size_t count, int *fds);

/**
 * Write parameters, whose values have to be in their range.
 * @param go_on Whether to write the rest after an error.
 * @param[out] failed The first one that could not be written; undefined without an error.
 */
int privilege_write_sysctls(const char *namespace, const struct privilege_sysctl *sysctls,
                            size_t count, bool go_on, size_t *failed);

/**
 * Say what becomes of the other IPv4 addresses of a subnet when the first one is removed.
 * @param promote Whether another one takes its place (promote_secondaries), or all go.
 * @return Whether it was the other way before; false if it cannot be set, too.
 */
bool privilege_promote_secondaries(const char *namespace, const char *interface, bool promote);

/* -- Sockets: sockets.c ----------------------------------------------------------------------- */

/** A socket for connections or datagrams by IP. */
struct privilege_socket {
    const char *namespace;
    int family, type, protocol; /**< As of socket(2). */
    uint32_t mark;              /**< Of its packets, for rules of the firewall; 0: none. */
    const char *interface;      /**< That it is bound to; "": none. */
};

/** Open a socket, which never blocks. One without namespace, mark and interface needs no rights. */
int privilege_open_socket(const struct privilege_socket *wanted);

/** The only protocol that there are raw sockets for. */
#define PROTOCOL_VRRP 112

/** Open a raw socket for VRRP, which never blocks. */
int privilege_open_vrrp(bool is_v6);

/** Open a raw socket for ICMP, or ICMPv6, which gets replies to echoes alone and never blocks. */
int privilege_open_ping(bool is_v6);

/** The first four octets of a device group's probes, as a number in host order. */
#define PRIVILEGE_PROBE_MARK 0x4e6f5072

/** Open a raw socket for UDP, which gets only datagrams that begin so, and never blocks. */
int privilege_open_probes(bool is_v6);

/** Open a socket for ARP, or for neighbour discovery of IPv6, which never blocks. */
int privilege_open_neighbours(const char *namespace, bool is_v6);

/** Mark what a socket sends from now on. */
int privilege_mark(int fd, uint32_t mark);

/** Bind a socket to an address of IP; its port may be below 1024. */
int privilege_bind(int fd, const struct sockaddr *address, socklen_t size);

/* -- The operator's files, as the node has them and not the service's sandbox: node_files.c ---- */

/**
 * Look a file or a folder up.
 * @return A descriptor (O_PATH) for fstat(2), fstatfs(2) and the like.
 */
int privilege_find_file(const char *path);

/** Open a regular file for reading. @return -1 with errno; EINVAL: it is of another kind. */
int privilege_open_file(const char *path);

/**
 * Open a FIFO for reading and writing, which never blocks. It is made if it is not there.
 * @param user Who owns it from now on, and alone may read it; NULL: who does now.
 * @return -1 with errno; EEXIST: something else is there; ESRCH: there is no such user.
 */
int privilege_open_fifo(const char *path, const char *user);

/* -- Programs: programs.c --------------------------------------------------------------------- */

/** As whom a program runs. To be freed with free(). */
struct program_user {
    bool has_uid; /**< false: the user is the agent's, and only the groups are others. */
    uid_t uid;
    gid_t gid;
    size_t group_count;
    gid_t groups[]; /**< Supplementary groups. */
};

/** What of a start went wrong. */
enum program_fault {
    PROGRAM_STARTED = 0,
    PROGRAM_NO_PROCESS, /**< The node lacks memory, descriptors or processes. */
    PROGRAM_NO_USER,    /**< The agent may not run programs as this user. */
    PROGRAM_NO_FOLDER,  /**< The working folder cannot be entered. */
    PROGRAM_NO_FILE,    /**< The program is missing, or may not be executed. */
};

/** A program that is to be started. */
struct privilege_program {
    char *const *arguments;   /**< Ended by NULL. */
    char *const *environment; /**< Ended by NULL. */
    const char *folder;
    const struct program_user *user; /**< NULL: the agent's. */
    int files[3];                    /**< What becomes descriptor 0, 1 and 2; -1: /dev/null. */
    bool configured; /**< The configuration names it; else it needs a grant (grants.h). */
    bool unconfined; /**< It runs outside the service's sandbox, as each configured one does. */
    enum program_fault fault; /**< Out: what went wrong. */
    int error;                /**< Out: its errno. */
};

/** Start a program as leader of a session. @return Its process, or 0 with fault and error. */
pid_t privilege_start_program(struct privilege_program *program);

/**
 * Signal all of the process group of a program that was started here.
 * @param number SIGTERM or SIGKILL; 0: look whether anybody is left.
 */
int privilege_signal_program(pid_t pid, int number);

/**
 * Take the exit status, as of waitpid(2), of a program that was started here.
 * @return -1 with errno. EINPROGRESS: it runs, or a debugger still has its status. EAGAIN: the
 *         process that has started it is silent.
 */
int privilege_take_status(pid_t pid, int *status);

/** Say that a program that was started here will get no more signals. */
void privilege_forget_program(pid_t pid);

/**
 * Signal a daemon of grants.h, such as keepalived, whoever has started it.
 * @param number SIGHUP, SIGTERM, SIGKILL, SIGUSR1 or SIGRTMIN + 2.
 */
int privilege_signal_daemon(pid_t pid, int number);

/* -- Other processes: processes.c -------------------------------------------------------------- */

/** Kinds of namespaces. */
enum privilege_namespace {
    PRIVILEGE_NETWORK,
    PRIVILEGE_MOUNTS,
};

/**
 * Look whether a process is in the same namespace as the agent.
 * @return 1: it is; 0: it is in another one; -1 with errno: there is no such process, or the agent
 *         may not know.
 */
int privilege_shares_namespace(pid_t pid, enum privilege_namespace kind);

/**
 * Whether a process has a replicated volume open, or runs, works in, maps or has open a file on it.
 * No file system is asked: the disk may hang.
 * @param minor Of the DRBD device.
 */
bool privilege_uses_volume(pid_t pid, unsigned minor);

/**
 * Send SIGTERM to a process of which privilege_uses_volume() is true, but never to process 1.
 * @param kills Send SIGKILL instead.
 */
int privilege_end_volume_user(pid_t pid, unsigned minor, bool kills);

/* -- Configuration files of other systems: files.c -------------------------------------------- */

/** Write a file for which an engine has a grant (grants.h): whole, and durable. */
int privilege_write_file(const char *path, const void *data, size_t size);

/** Give such a file the name of another one in its folder, which it replaces. */
int privilege_rename_file(const char *from, const char *to);

/** Remove such a file; one that is not there is no error. */
int privilege_remove_file(const char *path);

#endif
