/*
 * The servers to which the commands drain, resume and override-weight give an order: one real
 * server, all real servers of a virtual server, a host, or a tag. Main thread.
 */
#ifndef NORIA_CLIENT_TARGET_H
#define NORIA_CLIENT_TARGET_H

#include "cli/operate/operate.h"
#include "view/format.h"

#define OPERATIONS "urn:noria:yang:noria-operations"

/** With the member's name, this is the reason of a drain that a maintenance has ordered. */
#define MAINTENANCE_REASON "noria group maintenance "

/** The target of a command, and the command's options. Exactly one of the first three is set. */
struct target {
    const char *server; /**< The virtual server's name. */
    const char *host;   /**< The host's address. */
    const char *tag;
    /** The real server's address and port, owned by this struct. NULL means all real servers. */
    char *address, *port;
    const char *reason; /**< May be NULL. */
    /** The values of options. Each is empty if it is not given. Times are in seconds. */
    struct format timeout, duration, weight;
    struct format host_text; /**< The buffer that `host` points to. */
    struct format server_text;
    struct format real_text; /**< The real server as the user has named it, in one word. */
    bool wait, force;
};

/**
 * Read a command line. End the target with target_release(), also after a failure.
 * @param target Is all zero.
 * @return STATUS_WELL, or another status after printing an error.
 */
enum status target_read(struct session *session, int argc, char **argv, struct target *target);

/** Free what a target owns. */
void target_release(struct target *target);

/** The inputs wait and only-wait of a request. All zero means no wait. */
struct target_wait {
    uint32_t seconds;
    bool gives_no_order;
};

/** Build the XML of the action or RPC with this name, such as "drain". The caller frees it. */
char *target_make_request(const struct target *target, const char *name, struct target_wait wait);

#endif
