/*
 * The messages (base/ipc.h) between the agent and its child process noria-restconf.
 *
 * noria-restconf speaks HTTP and TLS, and knows nothing of RESTCONF. A request with a short body is
 * a single RESTCONF_ASK. A longer body is announced first, so that only an authenticated user can
 * fill memory.
 */
#ifndef NORIA_RESTCONF_MESSAGES_H
#define NORIA_RESTCONF_MESSAGES_H

/** The kinds of messages. A message about a request carries that request's number. */
enum restconf_message {
    /**
     * From the agent: serve new clients with these settings. Existing clients continue. The texts
     * are an enum serve_text. The files are the listening socket and the TLS identity
     * (agent/http/identity.h).
     */
    RESTCONF_SERVE = 1,
    /**
     * From the agent: the reply to a request. The texts are an enum answer_text. A long body comes
     * as a file instead.
     */
    RESTCONF_ANSWER,
    /** From the child: the number is 1 if it serves with the latest identity, otherwise 0. */
    RESTCONF_SERVING,
    /**
     * From the child: a request whose body is still to come. The texts are an enum ask_text. To
     * accept the body, the agent replies with the status 100, an empty file for the body, and the
     * size limit as the length.
     */
    RESTCONF_ANNOUNCE,
    /**
     * From the child: a complete request. The texts are an enum ask_text. An announced body comes
     * as the file.
     */
    RESTCONF_ASK,
};

/** The longest body, in bytes, that is sent as a text instead of a file. */
#define RESTCONF_SHORT_BODY 16384

/** The texts of RESTCONF_SERVE, which are both numbers. */
enum serve_text { SERVE_CONNECTIONS, SERVE_LOGIN_SECONDS };

/** The texts of RESTCONF_ANSWER, in order. */
enum answer_text {
    ANSWER_STATUS,
    ANSWER_USER,   /**< The user who has logged in, or "". */
    ANSWER_LENGTH, /**< The length of the body in the file. */
    ANSWER_BODY,
    ANSWER_HEADERS, /**< From here on, pairs of a header's name and value. */
};

/** The texts of a request, in order. Whatever the client did not send is "". */
enum ask_text {
    ASK_METHOD,
    ASK_URI,       /**< Path and query, not decoded. */
    ASK_HOST,      /**< The client's address. */
    ASK_CERTIFIED, /**< The common name in a valid certificate of the client. */
    ASK_LENGTH,    /**< The body's length. Bytes beyond the limit are counted but dropped. */
    ASK_BODY,
    ASK_AUTHORIZATION, /**< From here on, the values of HTTP headers. */
    ASK_ACCEPT,
    ASK_CONTENT_TYPE,
    ASK_ORIGIN,
    ASK_IF_MATCH,
    ASK_IF_NONE_MATCH,
    ASK_IF_MODIFIED_SINCE,
    ASK_IF_UNMODIFIED_SINCE,
    ASK_TEXTS,
};

#endif
