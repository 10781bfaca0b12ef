/*
 * The queue of instructions that the agent has for its child process noria-snmp, such as new
 * settings or a notification to send. noria-snmp fetches them in the order of the queue.
 */
#ifndef NORIA_SNMP_INSTRUCTION_H
#define NORIA_SNMP_INSTRUCTION_H

#include "agent/snmp/messages.h"

/** One queued message for noria-snmp. */
struct instruction {
    struct instruction *next;
    enum snmp_message kind;
    uint32_t number; /**< The ID of the socket that the instruction is about. */
    int file;        /**< A borrowed descriptor to pass along, or -1. */
    struct octets octets;
};

/** A queue of instructions. Zero it and call instructions_clear() before use. */
struct instructions {
    struct instruction *first, **last;
    size_t count;
};

/** Free all instructions, and leave the queue empty. */
void instructions_clear(struct instructions *instructions);

/** Append an empty instruction for the caller to fill in. The queue owns it. */
struct instruction *instructions_add(struct instructions *instructions, enum snmp_message kind);

/**
 * Remove and return the first instruction, or NULL if the queue is empty. Free it with
 * instruction_free().
 */
struct instruction *instructions_take(struct instructions *instructions);

/** Drop the instructions with the given kind and number. Return whether there were any. */
bool instructions_drop(struct instructions *instructions, enum snmp_message kind, uint32_t number);

/** Remove all instructions from the queue, and return them as a list for instructions_return(). */
struct instruction *instructions_take_all(struct instructions *instructions);

/**
 * Append the instructions of one kind from a list to the queue, and free the rest of the list.
 * @param first The list from instructions_take_all().
 */
void instructions_return(struct instructions *instructions, struct instruction *first,
                         enum snmp_message kind);

/** Wipe and free an instruction. `instruction` may be NULL. */
void instruction_free(struct instruction *instruction);

#endif
