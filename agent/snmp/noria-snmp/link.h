/*
 * The link with the agent (agent/snmp/messages.h). There is one, and one thread.
 *
 * When the agent has gone, so does this process: no function returns then.
 */
#ifndef NORIA_SNMP_CHILD_LINK_H
#define NORIA_SNMP_CHILD_LINK_H

#include <stdbool.h>

#include "agent/snmp/messages.h"

/** Begin a question. @return To be written into, until the next one is begun. */
struct octets *link_begin(void);

/** Ask what was written. @return The kind of the answer, which link_answer() has. */
enum snmp_message link_ask(enum snmp_message question);

/** Ask what was written, and do not wait; one question at a time. */
void link_ask_ahead(enum snmp_message question);

/** Whether there is such a question, whose answer has not been taken. */
bool link_is_ahead(void);

/** Whether it has come. */
bool link_has_ahead(void);

/** Take its answer, and wait for it if need be. @param[out] answer To be read until the next one.
 */
enum snmp_message link_take_ahead(struct octets **answer);

/** What was answered, to be read until the next question. */
struct octets *link_answer(void);

/** The file that came with the answer, or -1. @return The caller's. */
int link_file(void);

/** Begin a statement, while a question may be written. @return As link_begin(). */
struct octets *link_begin_statement(void);

/** Say what was written; there is no answer. */
void link_say(enum snmp_message statement);

/** Read what the agent has sent between questions; its socket is standard input. */
void link_read(void);

/** Whether the agent has something to be fetched. */
bool link_is_woken(void);

/** Begin to fetch. */
void link_rest(void);

#endif
