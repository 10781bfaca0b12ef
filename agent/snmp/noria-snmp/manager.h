/*
 * Managers: what they send to the sockets that the agent has handed over is answered here, with
 * what the agent says.
 */
#ifndef NORIA_SNMP_CHILD_MANAGER_H
#define NORIA_SNMP_CHILD_MANAGER_H

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "agent/snmp/manager.h"

/** Before all others. @param engine The agent's; borrowed. */
void managers_begin(const struct snmp_engine_id *engine);

/** Serve a socket. @param file Taken. @param number The agent's for it. */
void managers_add(int file, uint32_t number);

/** Close a socket; its address is free then. There need not be any of that number. */
void managers_close(uint32_t number);

/** Free those, and those whose connection has ended. None is being read. */
void managers_forget(void);

/** How many there are. */
size_t managers_count(void);

/**
 * Write what to wait for.
 * @param polled Room for as many as there are.
 * @return Milliseconds to wait at most; -1: without end.
 */
int managers_poll(struct pollfd *polled);

/** Read what has come, after poll(2), and answer it; send what managers have not taken before. */
void managers_read(const struct pollfd *polled, size_t count);

#endif
