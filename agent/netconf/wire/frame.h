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

/** The deepest nesting of elements that is taken. */
#define FRAME_DEPTH_MAX 256

/** The longest start tag that is taken: libyang's time for an XPath in one grows with its square.
 */
#define FRAME_TAG_MAX 16384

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

/** What a look at a message found. */
struct frame_look {
    bool wild;           /**< Not to be parsed: it has what follows, or too long a start tag. */
    bool has_nul;        /**< It has a NUL byte. */
    bool too_deep;       /**< Elements are nested deeper than FRAME_DEPTH_MAX. */
    bool too_long;       /**< It is the beginning of a message beyond the limit (link.c). */
    bool has_message_id; /**< The outermost element has the attribute message-id. */
    const char *edits;   /**< Another has this attribute of edits without a prefix; or NULL. */
    size_t outermost;    /**< How many elements are in no other one. */
    bool has_remarks;    /**< Elements have comments or processing instructions in them. */
};

/**
 * Whether libyang may have a message. Where the element in the outermost one is an <action>, it
 * frees what it has not set if there is anything wrong in that start tag, or a text behind it.
 * @param well_formed Whether the message is, which is asked for in such a case alone.
 */
bool frame_is_safe(const char *message, size_t length, bool (*well_formed)(void *arg), void *arg);

/** Look at a message without parsing it. What is not well-formed is left for the parser to find. */
struct frame_look frame_look(const char *message, size_t length);

/**
 * The outermost element of a message without its content, "<rpc .../>", so that a message which is
 * not to be parsed can be replied to.
 * @param[in,out] envelope Empty; to be freed with text_free().
 * @return false if the start tag is not whole, or longer than FRAME_TAG_MAX.
 */
bool frame_envelope(const struct text *message, struct text *envelope);

/**
 * Where the start tag of the outermost element has room for a declaration of the default namespace.
 * @return An offset in the message; 0: there is such a declaration, or no whole start tag.
 */
size_t frame_undeclared(const char *message, size_t length);

/** Take away a byte order mark at the beginning (XML 1.0, 4.3.3), which libyang does not know. */
void frame_drop_mark(struct text *message);

/** Take out comments and processing instructions, which libyang does not know within a text. */
void frame_strip(struct text *message);

#endif
