/*
 * Build the statements of a keepalived.conf(5) from its lines, after $NAME definitions have been
 * expanded.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_BUILDER_H
#define NORIA_IMPORT_KEEPALIVED_BUILDER_H

#include "importer/keepalived/keepalived_read.h"

enum { BUILDER_DEPTH = 32 /**< The maximum nesting depth of blocks. */ };

/** An open block, or the top level of the file. */
struct level {
    struct statement *opener;
    struct statement **end; /**< Where to append the block's next statement. */
    /**
     * The keywords allowed in the block. NULL if the block holds plain values, or if there is no
     * grammar.
     */
    const struct rule *rules;
};

/**
 * The parser's state while it builds the tree of statements. Initialise it with builder_begin(). It
 * owns nothing.
 */
struct builder {
    struct import *import;
    struct level levels[BUILDER_DEPTH];
    size_t depth;
    struct statement *opener; /**< The last statement, if a '{' is expected after it. */
    bool free_form;           /**< There is no grammar, so any word may open a block. */
    size_t surplus; /**< How many '}' are still expected for blocks whose '{' was skipped. */
    /**
     * Unknown keywords up to this line are not reported, because they are the result of an earlier,
     * reported error.
     */
    struct place continued;
    /**
     * The depth of a block whose '}' is missing, so that the outer block's statements end up inside
     * it. 0 if there is no such block.
     */
    size_t lost;
};

/**
 * Initialise a builder.
 * @param rules The grammar, as for keepalived_read().
 * @param[out] first Receives the first statement once there is one.
 */
void builder_begin(struct builder *builder, struct import *import, const struct rule *rules,
                   struct statement **first);

/** Parse one line, from which the comment has been removed. */
void builder_take(struct builder *builder, struct place place, const char *text);

/** Call at the end of the file. Report a block that is still open. */
void builder_end(struct builder *builder);

#endif
