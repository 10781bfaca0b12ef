/*
 * Statements of a keepalived.conf(5) from its lines, once definitions are put in.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_BUILDER_H
#define NORIA_IMPORT_KEEPALIVED_BUILDER_H

#include "importer/keepalived/keepalived_read.h"

enum { BUILDER_DEPTH = 32 /**< Blocks in blocks at most. */ };

/** A block that is open, or all of it. */
struct level {
    struct statement *opener;
    struct statement **end;   /**< Where its next statement goes. */
    const struct rule *rules; /**< NULL: it has values, or there is no grammar. */
};

/** What is being built; begin it with builder_begin(). It owns nothing. */
struct builder {
    struct import *import;
    struct level levels[BUILDER_DEPTH];
    size_t depth;
    struct statement *opener; /**< What a brace is to follow. */
    bool free_form;           /**< There is no grammar: every word may open a block. */
    size_t surplus;           /**< Closing braces to come whose opening ones were passed over. */
    struct place continued;   /**< A line, up to which what is wrong is noted already. */
    size_t lost;              /**< Depth of a block that holds what is another one's; 0: none. */
};

/** Begin. @param rules As of keepalived_read(). @param[out] first Where the first one will be. */
void builder_begin(struct builder *builder, struct import *import, const struct rule *rules,
                   struct statement **first);

/** Take a line without its comment. */
void builder_take(struct builder *builder, struct place place, const char *text);

/** Note a block that has no end. */
void builder_end(struct builder *builder);

#endif
