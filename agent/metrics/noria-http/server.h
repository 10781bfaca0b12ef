/*
 * Servers of HTTP, on one thread that waits for no client.
 *
 * How many clients there are, what they may send, and how long they may take is bounded here. For
 * each page the agent is asked; the connection is held meanwhile.
 */
#ifndef NORIA_HTTP_SERVER_H
#define NORIA_HTTP_SERVER_H

#include <microhttpd.h>
#include <stdbool.h>
#include <stdint.h>

/** Serve what the agent says, until its socket ends. @return The exit status. */
int serve(int agent);

/** A request. */
struct request;

/** What the requests of a server have in common. Zero-initialise it. */
struct requests {
    int agent;      /**< The socket. */
    int64_t server; /**< Its number. */
    bool ending;    /**< Nothing is held any more. */
    struct request *first;
    unsigned streams; /**< Clients that follow changes. */
};

/**
 * Answer a request; the library calls it, again when the connection goes on. request.c
 * @param[in,out] state Of the request.
 */
enum MHD_Result request_on_call(struct requests *requests, struct MHD_Connection *connection,
                                const char *url, const char *method, struct request **state);

/** Whether its answer is a stream, which has no end. NULL is legal. */
bool request_is_stream(const struct request *request);

/** The request has been answered, or its client has gone. NULL is legal. */
void request_end(struct request *request);

struct ipc_message;

/** Take an answer of the agent. @return false: it is for none of these requests. */
bool requests_answer(struct requests *requests, struct ipc_message *message);

/** Tell browsers that follow /events that the node's state has changed. */
void requests_change(struct requests *requests, int64_t number);

/** Give up requests that the agent does not answer. */
void requests_cut(struct requests *requests);

/** Let go of all connections that are held, and hold none again. */
void requests_release(struct requests *requests);

#endif
