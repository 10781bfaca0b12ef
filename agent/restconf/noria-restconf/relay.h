/*
 * Relays HTTP requests to the agent, and its replies back to the clients (../messages.h).
 *
 * A connection is suspended in libmicrohttpd while its request waits for the agent.
 */
#ifndef NORIA_RESTCONF_RELAY_H
#define NORIA_RESTCONF_RELAY_H

#include <microhttpd.h>

#include "agent/restconf/noria-restconf/clients.h"
#include "base/ipc.h"

/** One HTTP request that is being relayed to the agent. */
struct relayed;

/** All HTTP requests that are being relayed to the agent. */
struct relay {
    int agent;                     /**< The socket to the agent. */
    const struct clients *clients; /**< Borrowed. */
    struct relayed *first;         /**< The list of requests, oldest first. */
};

/** Create a request when its request line has arrived. Free it with relay_end(). */
struct relayed *relay_begin(struct relay *relay, struct MHD_Connection *connection,
                            struct client *client, const char *uri);

/** Continue a request. The parameters and result are those of an MHD_AccessHandlerCallback. */
enum MHD_Result relay_go_on(struct relayed *request, const char *method, const char *data,
                            size_t *size);

/** Free a request that has been answered or whose client has gone. The request may be NULL. */
void relay_end(struct relay *relay, struct relayed *request);

/** Send the pending requests to the agent. Return false if its socket is full. */
bool relay_send(struct relay *relay);

/** Handle a RESTCONF_ANSWER, and take over its descriptor if that is needed. */
void relay_take_answer(struct relay *relay, struct ipc_message *message);

/** Stop waiting for the replies to clients whose connections have been shut down. */
void relay_give_up(struct relay *relay);

#endif
