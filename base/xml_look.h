/*
 * A client's XML before libyang parses it, and after libyang has printed it.
 *
 * libyang follows nested elements by recursion and knows no limit, so a wire looks at each message
 * first. Pure.
 */
#ifndef NORIA_XML_LOOK_H
#define NORIA_XML_LOOK_H

#include "base/text.h"

/** The deepest nesting of elements that is taken. */
#define XML_DEPTH_MAX 256

/** The longest start tag that is taken: libyang's time for an XPath in one grows with its square.
 */
#define XML_TAG_MAX 16384

/** What a look at a message found. */
struct xml_look {
    bool wild;     /**< Not to be parsed: it has what follows, or too long a start tag. */
    bool has_nul;  /**< It has a NUL byte. */
    bool too_deep; /**< Elements are nested deeper than XML_DEPTH_MAX. */
    bool too_long; /**< It is the beginning of a message beyond the limit; set by the caller. */
    bool has_message_id; /**< The outermost element has the attribute message-id. */
    const char *edits;   /**< Another has this attribute of edits without a prefix; or NULL. */
    size_t outermost;    /**< How many elements are in no other one. */
    bool has_remarks;    /**< Elements have comments or processing instructions in them. */
};

/** Look at a message without parsing it. What is not well-formed is left for the parser to find. */
struct xml_look xml_look(const char *message, size_t length);

/**
 * Where the start tag of the outermost element has room for a declaration of the default namespace.
 * @return An offset in the message; 0: there is such a declaration, or no whole start tag.
 */
size_t xml_undeclared(const char *message, size_t length);

/** Take away a byte order mark at the beginning (XML 1.0, 4.3.3), which libyang does not know. */
void xml_drop_mark(struct text *message);

/** Escape carriage returns. libyang prints them bare, which reads as a line feed (XML 1.0, 2.11).
 */
void xml_escape_returns(struct text *xml);

#endif
