/*
 * A standby's request for the master's table: when it is due, and what has come of it. A loss asks
 * for the next copy, and leaves the last whole one valid. Pure functions. Any thread. Times are in
 * milliseconds.
 */
#ifndef NORIA_IPVS_SYNC_REQUEST_H
#define NORIA_IPVS_SYNC_REQUEST_H

#include <stdint.h>

#include "agent/steering/connection_table.h"

/** Agents send a note each second. After so long without one, the other agent counts as silent. */
#define SYNC_SILENCE_MS 5000

/** A request. {0} with any token asks for nothing. */
struct sync_request {
    uint32_t token;
    int64_t due;       /**< When it is to be sent, or 0. */
    int64_t ended_at;  /**< When the last copy ended, or 0. */
    int64_t heard_at;  /**< When a master or its daemon was last heard, or 0. */
    int64_t lacked_at; /**< When the node last may have missed a connection. A whole copy sets 0. */
    bool is_sent;      /**< The copy for this token may have begun. */
    bool is_answered;  /**< A master has answered since the last whole copy. The owner sets it. */
    bool has_lost;     /**< A sign of a loss waits for the next request. */
    bool wants_copy;   /**< One more copy is wanted, even if it is a part. The owner sets it. */
    bool has_part, has_whole;
};

/** Ask now. A copy that has begun goes on. */
void sync_request_begin(struct sync_request *request, int64_t now);

/** Lack nothing any more, since this node is the master. */
void sync_request_end(struct sync_request *request);

/** Return whether the request is due. If so, it counts as sent. */
bool sync_request_send(struct sync_request *request, int64_t now);

/**
 * Take what the recorder has noticed. The end of a silence is a sign of a loss, too.
 * @param heard_at When a master or its daemon was last heard.
 * @param hears_agent Whether notes come. A sign waits for them, and for the end of a running copy.
 */
void sync_request_hear(struct sync_request *request, int64_t heard_at, bool hears_agent,
                       bool has_lost, int64_t now);

/** Take the master's last answer to the request. */
void sync_request_end_copy(struct sync_request *request, bool whole, int64_t now);

/**
 * Let time act: each missed connection is reported again, or expires.
 * @param coverage The seconds that this takes, or 0 for the usual time-out of TCP.
 */
void sync_request_age(struct sync_request *request, uint32_t coverage, int64_t now);

/** Return what the node has of the master's table. */
enum connection_table_progress sync_request_get_progress(const struct sync_request *request,
                                                         int64_t now);

#endif
