/*
 * A link connects a transport (SSH channel, local socket) with the thread of its session.
 *
 * The transport passes one complete message at a time to the session, after checking it (frame.h).
 * It sends the session's replies and notifications in order. So an idle session sleeps in poll(2),
 * and the transport stays responsive during a long operation.
 *
 * Messages are passed in memory, because libnetconf2 would need some 40 system calls per request on
 * a socket. Only the hello messages go through a socket, for libnetconf2. Afterwards that socket
 * signals when the link is cut (closed).
 *
 * The transport's thread and the session's thread each hold one reference. Any thread with a
 * reference may cut the link.
 */
#ifndef NORIA_NETCONF_LINK_H
#define NORIA_NETCONF_LINK_H

#include <pthread.h>
#include <stdatomic.h>

#include "agent/netconf/wire/frame.h"

/**
 * The connection between a transport (SSH channel or local socket) and the thread of its NETCONF
 * session. Code outside link.c only reads the descriptors and some of the transport's flags.
 */
struct link {
    atomic_uint refs;
    int near; /**< The transport's socket. Readable when a hello arrives or the link ends. */
    int wake; /**< Readable when the session has produced output. */
    int far;  /**< The session's socket. Hangs up when the link is cut. */
    int bell; /**< Wakes the session for a message, an event, or room for more events. */
    atomic_uint *too_long; /**< Counts the messages that are too long. Borrowed. */
    atomic_bool cut;
    atomic_bool dropped; /**< Pending and future output is to be discarded. */
    pthread_mutex_t lock;
    /* Only the transport's thread uses these fields: */
    struct frame_reader in;
    struct text out;      /**< The output buffer. */
    size_t sent;          /**< How many bytes of `out` have been sent. */
    bool input_ended;     /**< The client sends no more. */
    bool hello_in_chunks; /**< The client's hello uses chunked framing. */
    bool greeted;         /**< The transport has seen that the hellos were exchanged. */
    bool abandoned;       /**< The client has hung up. */
    bool gone;            /**< The session has hung up. */
    /* Guarded by the lock: */
    bool greeting;        /**< True until the NETCONF hellos have been exchanged. */
    bool chunked;         /**< The session uses chunked framing (base:1.1). */
    bool busy;            /**< The session is working on a message. The transport sets this. */
    bool done;            /**< The session has finished with the message. */
    struct xml_look look; /**< The result of scanning the message before parsing. */
    struct text message;  /**< The message that the session is working on. */
    struct text said;     /**< The session's framed output that the transport has not taken yet. */
    bool starved;         /**< The session is waiting for buffer space to send notifications. */
};

/**
 * How long, in milliseconds, the transport waits for a client to read the remaining output of an
 * ended session. If the client reads nothing in that time, the connection is closed.
 */
#define LINK_LINGER_MS 10000

/**
 * Create a link.
 * @param message_max The longest message that is accepted, in bytes.
 * @param too_long A counter of longer messages. It must outlive the link.
 * @return The link, with two references, or NULL if out of descriptors.
 */
struct link *link_new(size_t message_max, atomic_uint *too_long);

/** Release a reference. The link may be NULL. */
void link_unref(struct link *link);

/**
 * Close the link. Both ends see it end, and pending output is still sent. Any thread with a
 * reference.
 */
void link_cut(struct link *link);

/** Close the link and discard its pending output. Any thread with a reference. */
void link_drop(struct link *link);

/* Functions for the transport's thread: */

/**
 * Whether the link accepts more input from the client. While the session has enough requests
 * pending, further input is left unread. This backpressure lets a client pipeline any number of
 * requests.
 */
bool link_wants_input(const struct link *link);

/** Pass bytes from the client to the link. If they are not NETCONF, the link is cut. */
void link_input(struct link *link, const void *bytes, size_t length);

/** Signal the end of the client's input. The link ends once all requests are answered. */
void link_input_end(struct link *link);

/** Signal that the client reads no more replies. link->far then reports POLLRDHUP. */
void link_abandon(struct link *link);

/**
 * Fetch the session's output. Call it when link->near is readable, or when link->wake is readable
 * and all earlier output has been sent. This way a slow client delays only its own session.
 * @return false if the session has ended, so that no output will follow what is already pending.
 */
bool link_output(struct link *link);

/**
 * Return the bytes that are waiting to be sent. They are borrowed until the next call.
 * @param[out] length Their number, or 0 if there are none.
 */
const char *link_unsent(const struct link *link, size_t *length);

/** Record that count bytes from link_unsent() have been sent. */
void link_sent(struct link *link, size_t count);

/* Functions for the session's thread: */

/**
 * Whether a client's message is waiting for the session to handle it. Call it after link_heard().
 */
bool link_waits(struct link *link);

/** Return the message that the session is working on. It is borrowed until link_reply(). */
const struct text *link_message(const struct link *link);

/** Return the result of scanning the current message. It is borrowed until link_reply(). */
const struct xml_look *link_look(const struct link *link);

/** Record that the hello messages have been exchanged, and which framing applies. */
void link_greeted(struct link *link, bool chunked);

/**
 * Send the reply to the current message, and finish with that message.
 * @param xml The complete reply. The link may take its memory; the caller still frees it.
 */
void link_reply(struct link *link, struct text *xml);

/** Whether there is room for a notification. If not, link->bell becomes readable once there is. */
bool link_has_room(struct link *link);

/** Send a notification to the client. `xml` is the complete message, as for link_reply(). */
void link_notify(struct link *link, struct text *xml);

/** Wake the session by link->bell. Any thread with a reference. */
void link_wake(struct link *link);

/** Clear link->bell after it has woken the session. */
void link_heard(struct link *link);

#endif
