/*
 * The origin of a request: who asks for a change, a read or an operation.
 */
#ifndef NORIA_CORE_ORIGIN_H
#define NORIA_CORE_ORIGIN_H

#include <stdbool.h>
#include <stdint.h>

/** Whether a change of running goes back to an earlier configuration. */
enum rollback_kind {
    ROLLBACK_NONE,
    ROLLBACK_EDITED,   /**< To an old revision that was edited since: guards hold, data stay. */
    ROLLBACK_REVISION, /**< To an old revision as it was. */
    ROLLBACK_TRIAL,    /**< A confirmed commit is taken back. */
};

/** Who asks. */
struct origin {
    const char *user;     /**< Login name. */
    const char *protocol; /**< "netconf", "snmp", "local". */
    uint32_t session;     /**< NETCONF session-id; 0 for those that have none. */
    const char *host;     /**< Address of the client, or NULL if it is this node. */
    bool recovery;        /**< The recovery session (RFC 8341), or the agent itself: access control
                             does not concern it. */
    const char *comment;  /**< What a change is for, or NULL. */
    enum rollback_kind rollback; /**< Set by agent/transaction alone. */
};

#endif
