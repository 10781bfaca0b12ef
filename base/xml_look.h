/*
 * Check a client's XML before libyang parses it, and fix XML after libyang has printed it.
 *
 * libyang parses nested elements recursively and without a limit, so the protocol code scans each
 * message first. Pure functions.
 */
#ifndef NORIA_XML_LOOK_H
#define NORIA_XML_LOOK_H

#include "base/text.h"

/** The maximum accepted nesting depth of elements. */
#define XML_DEPTH_MAX 256

/**
 * The maximum accepted length of a start tag. libyang takes quadratic time for an XPath in an
 * attribute.
 */
#define XML_TAG_MAX 16384

/** The result of scanning a message. */
struct xml_look {
    /**
     * The message must not be parsed: it has a NUL byte, too deep a nesting, or too long a start
     * tag.
     */
    bool wild;
    bool has_nul;  /**< The message contains a NUL byte. */
    bool too_deep; /**< Elements are nested deeper than XML_DEPTH_MAX. */
    /**
     * The text is only the start of a message that exceeds the size limit. The caller sets this.
     */
    bool too_long;
    bool has_message_id; /**< The outermost element has the attribute message-id. */
    /**
     * The name "operation" or "insert" if an inner element has that attribute without a namespace
     * prefix. NULL otherwise.
     */
    const char *edits;
    size_t outermost; /**< The number of top-level elements. */
    bool has_remarks; /**< An element contains a comment or a processing instruction. */
};

/** Scan a message without parsing it. Malformed XML is left for the parser to detect. */
struct xml_look xml_look(const char *message, size_t length);

/**
 * Find where a default namespace declaration can be inserted into the start tag of the outermost
 * element.
 * @return An offset in the message. 0 if the tag already has such a declaration, or if there is no
 *     complete start tag.
 */
size_t xml_undeclared(const char *message, size_t length);

/** Remove a leading byte-order mark (XML 1.0, 4.3.3), which libyang does not understand. */
void xml_drop_mark(struct text *message);

/**
 * Escape carriage returns. libyang prints them unescaped, and a parser would read those as line
 * feeds (XML 1.0, 2.11).
 */
void xml_escape_returns(struct text *xml);

#endif
