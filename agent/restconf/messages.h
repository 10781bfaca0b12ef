/*
 * The messages (base/ipc.h) between the agent and its child process noria-restconf.
 *
 * noria-restconf speaks HTTP and TLS, and knows nothing of RESTCONF. A request with a short body is
 * a single RESTCONF_ASK. For a longer body, the headers are sent first in a RESTCONF_ANNOUNCE, so
 * that only an authenticated user can make the server buffer a large body.
 */
#ifndef NORIA_RESTCONF_MESSAGES_H
#define NORIA_RESTCONF_MESSAGES_H

/** The kinds of messages. A message about a request carries that request's number. */
enum restconf_message {
    /**
     * From the agent: serve new clients with these settings. Existing clients continue. The
     * message's strings are indexed by enum serve_text. Its descriptors are the listening socket
     * and the file with the TLS certificate and key (agent/http/identity.h).
     */
    RESTCONF_SERVE = 1,
    /**
     * From the agent: the reply to a request. The message's strings are indexed by enum
     * answer_text. A long body is passed as a file descriptor instead of a string.
     */
    RESTCONF_ANSWER,
    /**
     * From the child, in reply to RESTCONF_SERVE: the message's number is 1 if the child serves
     * with the new TLS certificate, otherwise 0.
     */
    RESTCONF_SERVING,
    /**
     * From the child: a request whose body is still to come. The message's strings are indexed by
     * enum ask_text. To accept the body, the agent replies with the status 100, an empty file to
     * hold the body, and the size limit in ANSWER_LENGTH.
     */
    RESTCONF_ANNOUNCE,
    /**
     * From the child: a complete request. The message's strings are indexed by enum ask_text. The
     * first descriptor is the client's socket, which the agent only polls for a hang-up. After a
     * RESTCONF_ANNOUNCE, the second one has the body.
     */
    RESTCONF_ASK,
    /** From the child: it has closed a client for max-connections. The string is its address. */
    RESTCONF_FULL,
};

/**
 * The longest body, in bytes, that is passed as a string in the IPC message instead of as a file.
 */
#define RESTCONF_SHORT_BODY 16384

/** The indexes of the strings in a RESTCONF_SERVE message. Both strings are decimal numbers. */
enum serve_text { SERVE_CONNECTIONS, SERVE_LOGIN_SECONDS };

/** The indexes of the strings in a RESTCONF_ANSWER message. */
enum answer_text {
    ANSWER_STATUS,
    ANSWER_USER,   /**< The user who has logged in, or "". */
    ANSWER_LENGTH, /**< The length of the body in the file. */
    ANSWER_BODY,
    ANSWER_HEADERS, /**< From here on, pairs of a header's name and value. */
};

/**
 * The indexes of the strings in a RESTCONF_ASK or RESTCONF_ANNOUNCE message. A string is "" if the
 * client did not send that item.
 */
enum ask_text {
    ASK_METHOD,
    ASK_URI,       /**< Path and query, not decoded. */
    ASK_HOST,      /**< The client's address. */
    ASK_CERTIFIED, /**< The common name in the client's certificate. */
    ASK_DISTRUST,  /**< Why that certificate is void. The name counts only if this is "". */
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
