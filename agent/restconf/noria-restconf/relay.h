/*
 * Requests on their way to the agent, and its answers on their way back (../messages.h).
 *
 * The library leaves a connection alone while its request waits for the agent.
 */
#ifndef NORIA_RESTCONF_RELAY_H
#define NORIA_RESTCONF_RELAY_H

#include <microhttpd.h>

#include "agent/restconf/noria-restconf/clients.h"
#include "base/ipc.h"

/** One request. */
struct relayed;

/** All requests. */
struct relay {
    int agent;                     /**< The socket. */
    const struct clients *clients; /**< Borrowed. */
    struct relayed *first;         /**< The oldest. */
    int64_t last;                  /**< The number of the last request. */
};

/** A request line has come. @return To be ended with relay_end(); NULL for want of memory. */
struct relayed *relay_begin(struct relay *relay, struct MHD_Connection *connection,
                            struct client *client, const char *uri);

/** Go on with a request, as an MHD_AccessHandlerCallback does. */
enum MHD_Result relay_go_on(struct relayed *request, const char *method, const char *data,
                            size_t *size);

/** The request has been answered, or its client has gone. NULL is legal. */
void relay_end(struct relay *relay, struct relayed *request);

/** Send the agent what waits for that. @return false: its socket is full. */
bool relay_send(struct relay *relay);

/** Take a RESTCONF_ANSWER, and its file if that is needed. */
void relay_take_answer(struct relay *relay, struct ipc_message *message);

/** Stop waiting for answers whose clients were cut. */
void relay_give_up(struct relay *relay);

#endif
