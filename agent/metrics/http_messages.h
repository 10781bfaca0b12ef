/*
 * What the agent and noria-http say to each other, in messages (base/ipc.h).
 *
 * noria-http talks to browsers and scrapers, and knows nothing of the node: it asks for each page.
 * Requests and servers have numbers; what is said of one that there is not any more is left alone.
 */
#ifndef NORIA_METRICS_HTTP_MESSAGES_H
#define NORIA_METRICS_HTTP_MESSAGES_H

/** Kinds of messages. */
enum http_message {
    /* From the agent. The number is the server's, where nothing else is said. */

    /**
     * Serve at a socket. Files: the socket, which listens; for TLS, one with the texts of the
     * certificate and of its key, each ended by a zero.
     */
    HTTP_SERVE = 1,
    HTTP_RETIRE, /**< Take no more clients: another server has the socket. */
    HTTP_END,    /**< Cut all clients, and forget it. */
    /**
     * The answer to a request, whose number it has. Texts: enum http_answer_text, and then names
     * and values of headers. File: what is sent, instead of the text.
     */
    HTTP_ANSWER,
    HTTP_CHANGED, /**< Something has changed on the node; the number grows. */

    /* From noria-http. */

    HTTP_ASK, /**< A request, whose number it has. Texts: enum http_ask_text. */
};

/** Texts of an answer, by their positions. */
enum http_answer_text {
    HTTP_STATUS, /**< "200". */
    HTTP_BODY,   /**< Of a short answer. "events": a stream that tells of changes. */
    HTTP_LENGTH, /**< Octets of the file, or "" if there is none. */
    HTTP_HEADERS,
};

/** What stands for the body of a stream. */
#define HTTP_STREAM "events"

/** Texts of a request, by their positions; "" is what the client did not say. */
enum http_ask_text {
    HTTP_SERVER, /**< Its number. */
    HTTP_PATH,
    HTTP_HOST, /**< The client's address. */
    HTTP_AUTHORIZATION,
    HTTP_ACCEPT,
    HTTP_ENCODINGS, /**< Accept-Encoding. */
    HTTP_ASK_TEXTS,
};

#endif
