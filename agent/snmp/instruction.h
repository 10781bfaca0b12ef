/*
 * Instructions: what noria-snmp is to know or to do, in the order in which it fetches them.
 */
#ifndef NORIA_SNMP_INSTRUCTION_H
#define NORIA_SNMP_INSTRUCTION_H

#include "agent/snmp/messages.h"

/** An instruction. */
struct instruction {
    struct instruction *next;
    enum snmp_message kind;
    uint32_t number; /**< Of a socket. */
    int file;        /**< Borrowed, or -1. */
    struct octets octets;
};

/** A queue; to begin with instructions_clear(). */
struct instructions {
    struct instruction *first, **last;
    size_t count;
};

/** Free all. */
void instructions_clear(struct instructions *instructions);

/** Add an instruction. @return To be filled, owned by the queue; NULL for want of memory. */
struct instruction *instructions_add(struct instructions *instructions, enum snmp_message kind);

/** Take the first. @return To be freed with instruction_free(), or NULL. */
struct instruction *instructions_take(struct instructions *instructions);

/** Drop those of a kind and number. @return Whether there was one. */
bool instructions_drop(struct instructions *instructions, enum snmp_message kind, uint32_t number);

/** Take all. @return The first, for instructions_return(). */
struct instruction *instructions_take_all(struct instructions *instructions);

/** Add those of a kind, behind all others, and free the rest. @param first Of
 * instructions_take_all().
 */
void instructions_return(struct instructions *instructions, struct instruction *first,
                         enum snmp_message kind);

/** Overwrite and free one; NULL is legal. */
void instruction_free(struct instruction *instruction);

#endif
