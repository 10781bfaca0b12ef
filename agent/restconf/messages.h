/*
 * What the agent and noria-restconf say to each other, in messages (base/ipc.h).
 *
 * noria-restconf speaks HTTP and TLS, and knows nothing of RESTCONF. A request with a short body is
 * one ASK. A longer body is announced first, so that only a user who has logged in can fill memory.
 */
#ifndef NORIA_RESTCONF_MESSAGES_H
#define NORIA_RESTCONF_MESSAGES_H

/** Kinds of messages. Those about a request have its number. */
enum restconf_message {
    /**
     * From the agent: serve new clients so; the present ones go on. Texts: enum serve_text. Files:
     * the socket that listens, and the identity (agent/http/identity.h).
     */
    RESTCONF_SERVE = 1,
    /** From the agent. Texts: enum answer_text. File: the body, in place of its text. */
    RESTCONF_ANSWER,
    /** From the child. The number is 1 if it serves with the last identity, and else 0. */
    RESTCONF_SERVING,
    /**
     * From the child: a request whose body is still to come. Texts: enum ask_text. An answer with
     * the status 100 has an empty file for the body, and the limit as its length.
     */
    RESTCONF_ANNOUNCE,
    /** From the child: a whole request. Texts: enum ask_text. File: a body that was announced. */
    RESTCONF_ASK,
};

/** The longest body that travels as a text, in octets. */
#define RESTCONF_SHORT_BODY 16384

/** Texts of RESTCONF_SERVE: numbers. */
enum serve_text { SERVE_CONNECTIONS, SERVE_LOGIN_SECONDS };

/** Texts of an answer. */
enum answer_text {
    ANSWER_STATUS,
    ANSWER_USER,   /**< Who has logged in, or "". */
    ANSWER_LENGTH, /**< Of the file. */
    ANSWER_BODY,
    ANSWER_HEADERS, /**< From here on: a name, its value, and so on. */
};

/** Texts of a request; "" is what the client did not say. */
enum ask_text {
    ASK_METHOD,
    ASK_URI,       /**< Path and query, not decoded. */
    ASK_HOST,      /**< The client's address. */
    ASK_CERTIFIED, /**< The common name in a valid certificate of the client. */
    ASK_LENGTH,    /**< Of the body. What is beyond the limit was counted, and dropped. */
    ASK_BODY,
    ASK_AUTHORIZATION, /**< From here on: headers. */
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
