/*
 * Framing: cuts what a client sends into messages (RFC 6242, 4.2 and 4.3), and looks at each
 * message before it is parsed.
 *
 * libnetconf2 2.0.24 reads a byte or six at a time, takes a wrong chunk for a reason to follow a
 * null pointer, and knows no limit; libyang follows nested elements by recursion. So nothing that
 * a client sends reaches them before it has been through here. A plain value; one thread.
 */
#ifndef NORIA_NETCONF_FRAME_H
#define NORIA_NETCONF_FRAME_H

#include "base/text.h"
#include "base/xml_look.h"

/** What has been received and not yet cut. Zero-initialise it and set the limit; end it with
 * text_free(&received). */
struct frame_reader {
    struct text received;
    size_t limit;     /**< The longest message that is taken, in bytes. */
    size_t start;     /**< Where the next message begins; what comes before was handed over. */
    size_t position;  /**< How far it has been looked at. */
    size_t message;   /**< Chunked framing: where the message ends, as far as it is together. */
    size_t remaining; /**< Chunked framing: bytes of the present chunk still to come. */
    bool beyond;      /**< Chunked framing: the present chunk makes the message too long. */
    bool skipping;    /**< The rest of a message that is too long is dropped. */
};

/** Add what came from the client. */
void frame_add(struct frame_reader *reader, const void *bytes, size_t length);

/** How many bytes were received that are in no message that was handed over. */
size_t frame_waiting(const struct frame_reader *reader);

/** What frame_next() found. */
enum frame_result {
    FRAME_MORE,      /**< No whole message yet. */
    FRAME_MESSAGE,   /**< A message. */
    FRAME_BROKEN,    /**< Wrong framing: the session has to end. */
    FRAME_NO_MEMORY, /**< The session has to end, though the client has done no wrong. */
    FRAME_TOO_LONG,  /**< The beginning of a message beyond the limit; the rest will be skipped. */
};

/**
 * The next message of what has been received.
 * @param chunked Whether base:1.1 was agreed on, so that framing is by chunks.
 * @param[in,out] message Empty. A message; or of one that is too long what ends with its first
 * start tag, or nothing if that is itself too long. To be freed with text_free().
 */
enum frame_result frame_next(struct frame_reader *reader, bool chunked, struct text *message);

/**
 * Whether libyang may have a message. Where the element in the outermost one is an <action>, it
 * frees what it has not set if there is anything wrong in that start tag, or a text behind it.
 * @param well_formed Whether the message is, which is asked for in such a case alone.
 */
bool frame_is_safe(const char *message, size_t length, bool (*well_formed)(void *arg), void *arg);

/**
 * The outermost element of a message without its content, "<rpc .../>", so that a message which is
 * not to be parsed can be replied to.
 * @param[in,out] envelope Empty; to be freed with text_free().
 * @return false if the start tag is not whole, or longer than XML_TAG_MAX.
 */
bool frame_envelope(const struct text *message, struct text *envelope);

/** Take out comments and processing instructions, which libyang does not know within a text. */
void frame_strip(struct text *message);

#endif
