/*
 * The messages between the agent and its child program noria-http (base/ipc.h).
 *
 * noria-http talks to browsers and scrapers. It knows nothing about the node, and asks the agent
 * for each page. Requests and servers are identified by numbers. A message about a request or
 * server that does not exist any more is ignored.
 */
#ifndef NORIA_METRICS_HTTP_MESSAGES_H
#define NORIA_METRICS_HTTP_MESSAGES_H

/** Kinds of messages. */
enum http_message {
    /*
     * From the agent. A message's number identifies the server, unless its comment says otherwise.
     */

    /**
     * Start serving on a socket. The first attached descriptor is the listening socket. For TLS,
     * the second is a file with the certificate and its key, as NUL-terminated texts.
     */
    HTTP_SERVE = 1,
    HTTP_RETIRE, /**< Accept no more clients, because another server has taken over the socket. */
    HTTP_END,    /**< Disconnect all clients, and forget the server. */
    /**
     * The reply to the HTTP request with this number. The message's strings are those listed in
     * enum http_answer_text, followed by the names and values of headers. If a file is attached, it
     * is sent as the body instead of the string HTTP_BODY.
     */
    HTTP_ANSWER,

    /* From noria-http. */

    /**
     * An HTTP request, identified by the message's number. The message's strings are listed in enum
     * http_ask_text.
     */
    HTTP_ASK,
};

/** The positions of the strings in an HTTP_ANSWER message. */
enum http_answer_text {
    HTTP_STATUS, /**< The status code, such as "200". */
    HTTP_BODY,   /**< The body of a short reply. */
    HTTP_LENGTH, /**< The attached file's size in bytes, or "" if there is no file. */
    HTTP_HEADERS,
};

/**
 * The positions of the strings in an HTTP_ASK message. A string is "" if the client did not send
 * it.
 */
enum http_ask_text {
    HTTP_SERVER, /**< The number of the server that has received the request. */
    HTTP_PATH,
    HTTP_HOST, /**< The client's address. */
    HTTP_AUTHORIZATION,
    HTTP_ACCEPT,
    HTTP_ENCODINGS, /**< Accept-Encoding. */
    HTTP_KIND,      /**< The parameter "kind" of the URL's query. */
    HTTP_ASK_TEXTS,
};

#endif
