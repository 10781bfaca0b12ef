/*
 * The request for an operation of privilege.h, and its answer. They exist as structs, and requests
 * are serialised for transport between two processes of the same Noria version.
 *
 * The reader need not trust the sender: a request that is truncated, too long, or lacks a string
 * that its operation needs is an error. Each operation checks the values of its arguments itself.
 * Any thread.
 */
#ifndef NORIA_PRIVILEGE_REQUEST_H
#define NORIA_PRIVILEGE_REQUEST_H

#include "base/message.h"
#include "privilege/privilege.h"

/** An operation of privilege.h. */
enum operation {
    OPEN_NETLINK = 1,
    OPEN_TABLE,
    OPEN_SYSCTLS,
    WRITE_SYSCTLS,
    PROMOTE_SECONDARIES,
    OPEN_SOCKET,
    OPEN_PING,
    MARK,
    BIND,
    OPEN_FIFO,
    START_PROGRAM,
    SIGNAL_PROGRAM,
    FORGET_PROGRAM,
    SIGNAL_DAEMON,
    SHARES_NAMESPACE,
    USES_VOLUME,
    WRITE_FILE,
    RENAME_FILE,
    REMOVE_FILE,
    END_VOLUME_USER,
    KILL_VOLUME_USER,
    FIND_FILE,
    OPEN_FILE,
    TAKE_STATUS,
    OPEN_FILTER,
    CHANGE_FILTER,
    READ_FILTER,
    OPEN_NEIGHBOURS,
    OPEN_PROBES,
    OPEN_SYNC_TAP,
    ENLARGE_BUFFER,
    OPERATION_END,
};

/** The maximum number of descriptors that are passed with a request. */
#define REQUEST_FILES 3

/** An operation and its arguments. Each operation uses only a few of the fields. */
struct request {
    enum operation operation;
    const char *namespace;
    const char *path; /**< The path of a file. */
    const char *name; /**< An interface, a user, or the new path of a file. */
    /** A protocol, a PID, a firewall mark, or an option, depending on the operation. */
    int64_t number;
    int64_t detail; /**< Netlink groups, a signal, or a minor number, depending on the operation. */
    const void *data; /**< A socket address, netlink messages, or the contents of a file. */
    size_t size;      /**< The size of `data`, in bytes. */
    struct privilege_socket socket;
    const struct privilege_sysctl *sysctls;
    size_t count; /**< The number of sysctls. */
    struct privilege_program program;
    /** The descriptors to pass, including a program's standard ones. -1 means none. */
    int files[REQUEST_FILES];
};

/** The result of a request. */
struct answer {
    int64_t result; /**< The operation's return value, unless that is a descriptor. */
    int error;      /**< The errno value, if the operation has failed. */
    /**
     * An extra result that depends on the operation: why a program did not start, its exit status,
     * the index of the failed sysctl, or the sequence number of the failed netlink message.
     */
    int detail;
    pid_t process; /**< The PID of the server that has answered. exchange_learn() sets it. */
    int files[MESSAGE_FILES]; /**< The descriptors that the operation has opened. -1 means none. */
};

/** Carry out a request in the calling process. Any thread. */
void request_carry_out(struct request *request, struct answer *answer);

/**
 * Serialise a request, without its descriptors.
 * @param[out] octets The bytes, which the caller frees.
 * @return False if out of memory.
 */
bool request_write(const struct request *request, char **octets, size_t *size);

/**
 * Parse a serialised request.
 * @param[out] request The request, without descriptors. Its strings point into `octets`. On
 *     success, free it with request_clear().
 * @return False if the request is malformed, or if out of memory.
 */
bool request_read(char *octets, size_t size, struct request *request);

/** Free what request_read() has allocated. */
void request_clear(struct request *request);

#endif
