/*
 * The HTTP servers of noria-http. They share one thread, which never blocks on a client.
 *
 * This code limits the number of clients, what they may send, and how long they may take. It asks
 * the agent for each page, and suspends the connection meanwhile.
 */
#ifndef NORIA_HTTP_SERVER_H
#define NORIA_HTTP_SERVER_H

#include <microhttpd.h>
#include <stdint.h>

/**
 * Run the HTTP servers whose sockets the agent passes in, until the socket to the agent closes.
 * @return The exit status.
 */
int serve(int agent);

/** A request. */
struct request;

/** What the requests of a server have in common. Zero-initialise it. */
struct requests {
    int agent;      /**< The socket to the agent. */
    int64_t server; /**< The server's number. */
    bool ending;    /**< The server is stopping, so connections are not suspended any more. */
    struct request *first;
};

/**
 * Handle a request (request.c). libmicrohttpd calls this when the headers have arrived, and again
 * when the suspended connection is resumed.
 * @param[in,out] state The request's state; NULL on the first call.
 */
enum MHD_Result request_on_call(struct requests *requests, struct MHD_Connection *connection,
                                const char *url, const char *method, struct request **state);

/** Free a request after it has been answered, or its client has gone. The argument may be NULL. */
void request_end(struct request *request);

struct ipc_message;

/**
 * Pass a reply from the agent to its request. @return false if the reply is for none of this
 * server's requests.
 */
bool requests_answer(struct requests *requests, struct ipc_message *message);

/** Time out the requests that the agent has not answered. */
void requests_cut(struct requests *requests);

/** Resume all suspended connections, and suspend none from now on. */
void requests_release(struct requests *requests);

#endif
