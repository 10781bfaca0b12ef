/*
 * Splits a client's byte stream into NETCONF messages (RFC 6242, 4.2 and 4.3), and checks each
 * message before it is parsed.
 *
 * libnetconf2 2.0.24 reads one to six bytes at a time, dereferences a null pointer on a malformed
 * chunk, and has no size limit. libyang parses nested elements recursively. So all input from
 * clients passes through this code before it reaches either library. A reader is a plain value, for
 * use by one thread.
 */
#ifndef NORIA_NETCONF_FRAME_H
#define NORIA_NETCONF_FRAME_H

#include "base/text.h"
#include "base/xml_look.h"

/**
 * The input that has not been split into messages yet. Zero-initialise it and set the limit. Free
 * it with text_free(&received).
 */
struct frame_reader {
    struct text received;
    size_t limit;    /**< The longest message that is accepted, in bytes. */
    size_t start;    /**< The offset of the next message. Earlier bytes have been returned. */
    size_t position; /**< The offset up to which the input has been scanned. */
    /** Chunked framing: the end of the part of the message that is assembled so far. */
    size_t message;
    size_t remaining; /**< Chunked framing: bytes still missing from the current chunk. */
    bool beyond;      /**< Chunked framing: the current chunk makes the message too long. */
    bool skipping;    /**< True while the rest of an oversized message is being discarded. */
};

/** Append bytes received from the client. If there is no memory, frame_next() reports that. */
void frame_add(struct frame_reader *reader, const void *bytes, size_t length);

/** Return how many received bytes have not been returned in a message yet. */
size_t frame_waiting(const struct frame_reader *reader);

/** What frame_next() found. */
enum frame_result {
    FRAME_MORE,      /**< No whole message yet. */
    FRAME_MESSAGE,   /**< A complete message has been extracted. */
    FRAME_BROKEN,    /**< The framing is invalid, so the session must end. */
    FRAME_NO_MEMORY, /**< Out of memory: the session has to end. */
    FRAME_TOO_LONG, /**< The start of a message that exceeds the limit. The rest will be skipped. */
};

/**
 * Extract the next message from the received input.
 * @param chunked Whether base:1.1 was negotiated, which means chunked framing.
 * @param[in,out] message Must be empty, and receives the message. For a message that is too long,
 *     it receives the part up to the end of the first start tag, or nothing if that part is too
 *     long as well. Free it with text_free().
 */
enum frame_result frame_next(struct frame_reader *reader, bool chunked, struct text *message);

/**
 * Whether a message is safe to pass to libyang. If the child of the outermost element is an
 * <action>, and its start tag is malformed or followed by text, libyang frees an uninitialised
 * pointer.
 * @param well_formed Returns whether the message is well-formed. It is called only for a message
 *     with an <action>.
 */
bool frame_is_safe(const char *message, size_t length, bool (*well_formed)(void *arg), void *arg);

/**
 * Copy a message's outermost element without its content, "<rpc .../>". With this copy, the caller
 * can reply to a message that is unsafe to parse.
 * @param[in,out] envelope Must be empty, and receives the copy. Free it with text_free().
 * @return false if the start tag is incomplete or longer than XML_TAG_MAX.
 */
bool frame_envelope(const struct text *message, struct text *envelope);

/**
 * Remove XML comments and processing instructions, which libyang cannot parse inside text content.
 */
void frame_strip(struct text *message);

#endif
