#include "agent/snmp/instruction.h"

#include <stdlib.h>

void instruction_free(struct instruction *instruction)
{
    if (instruction)
        octets_free(&instruction->octets);
    free(instruction);
}

struct instruction *instructions_add(struct instructions *instructions, enum snmp_message kind)
{
    struct instruction *instruction = xcalloc(1, sizeof(*instruction));

    instruction->kind = kind;
    instruction->file = -1;
    *instructions->last = instruction;
    instructions->last = &instruction->next;
    instructions->count++;
    return instruction;
}

struct instruction *instructions_take(struct instructions *instructions)
{
    struct instruction *first = instructions->first;
    if (!first)
        return NULL;
    instructions->first = first->next;
    instructions->count--;
    if (!instructions->first)
        instructions->last = &instructions->first;
    return first;
}

void instructions_clear(struct instructions *instructions)
{
    while (instructions->first)
        instruction_free(instructions_take(instructions));
    instructions->last = &instructions->first;
}

struct instruction *instructions_take_all(struct instructions *instructions)
{
    struct instruction *first = instructions->first;
    *instructions = (struct instructions){.last = &instructions->first};
    return first;
}

void instructions_return(struct instructions *instructions, struct instruction *first,
                         enum snmp_message kind)
{
    while (first) {
        struct instruction *instruction = first;
        first = instruction->next;
        instruction->next = NULL;
        if (instruction->kind != kind) {
            instruction_free(instruction);
            continue;
        }
        *instructions->last = instruction;
        instructions->last = &instruction->next;
        instructions->count++;
    }
}

bool instructions_drop(struct instructions *instructions, enum snmp_message kind, uint32_t number)
{
    bool found = false;
    struct instruction **at = &instructions->first;
    while (*at) {
        struct instruction *instruction = *at;
        if (instruction->kind != kind || instruction->number != number) {
            at = &instruction->next;
            continue;
        }
        *at = instruction->next;
        instructions->count--;
        instruction_free(instruction);
        found = true;
    }
    instructions->last = at;
    return found;
}
