/*
 * A request for an operation of privilege.h, and its answer: as structures, and as octets between
 * two processes of one version of Noria.
 *
 * Who reads octets need not trust their sender: what is cut off, too long or without a text that
 * its operation needs is an error. What the operation makes of its arguments is its own affair.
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
    OPERATION_END,
};

/** Descriptors that a request takes along. */
#define REQUEST_FILES 3

/** An operation with its arguments; each uses a few of them. */
struct request {
    enum operation operation;
    const char *namespace;
    const char *path; /**< Of a file. */
    const char *name; /**< An interface, a user, or the new path of a file. */
    int64_t number;   /**< A protocol, a process, a mark, or a choice. */
    int64_t detail;   /**< Groups, a signal, or a minor. */
    const void *data; /**< An address, messages, or what a file is to hold. */
    size_t size;      /**< Of the data. */
    struct privilege_socket socket;
    const struct privilege_sysctl *sysctls;
    size_t count; /**< Of the sysctls. */
    struct privilege_program program;
    int files[REQUEST_FILES]; /**< Descriptors, those of the program, too; -1: none. */
};

/** What became of it. */
struct answer {
    int64_t result; /**< What the operation returned, unless that is a descriptor. */
    int error;      /**< Its errno, if it failed. */
    int detail;     /**< A program's fault or status; the sysctl or message that failed. */
    pid_t process;  /**< That has answered; set by exchange_learn(). */
    int files[MESSAGE_FILES]; /**< Descriptors; -1: none. */
};

/** Carry it out in this process. Any thread. */
void request_carry_out(struct request *request, struct answer *answer);

/**
 * Write a request, without its descriptors.
 * @param[out] octets To be freed.
 * @return false for want of memory.
 */
bool request_write(const struct request *request, char **octets, size_t *size);

/**
 * Read a request.
 * @param[out] request Without descriptors; its texts are in the octets. To be cleared after
 * success.
 * @return false: it is malformed, or there is no memory for it.
 */
bool request_read(char *octets, size_t size, struct request *request);

/** Free what reading has made. */
void request_clear(struct request *request);

#endif
