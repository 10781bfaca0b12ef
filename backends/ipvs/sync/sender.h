/*
 * The master's side of the exchange: runs one transfer at a time, and tells those who wait for it.
 * Core thread.
 */
#ifndef NORIA_IPVS_SYNC_SENDER_H
#define NORIA_IPVS_SYNC_SENDER_H

#include "backends/ipvs/sync/transfer.h"

struct sync_sender;

/**
 * Make an idle sender. End it with sync_sender_end().
 * @param cache That of the director "main". Borrowed.
 */
struct sync_sender *sync_sender_begin(struct agent *agent, struct ipvs_cache *cache);

/** End a running transfer, and borrow another recorder. With NULL, nothing can be sent. */
void sync_sender_set_recorder(struct sync_sender *sender, const struct sync_recorder *recorder);

/** Name the agent that is to confirm the transfers which nobody has asked for. 0 is none. */
void sync_sender_set_listener(struct sync_sender *sender, uint32_t listener);

/** Give a running transfer up to a second, and free the sender. No callback is called. */
void sync_sender_end(struct sync_sender *sender);

/** Have the whole table sent from its start. */
void sync_sender_send_table(struct sync_sender *sender);

/** The same for the request of another agent, which gets answers. A repeated request is harmless.
 */
void sync_sender_answer_request(struct sync_sender *sender, const struct sync_note *request);

/**
 * Have the table sent, and then its changes for some seconds.
 * @param done As for connection_table_send().
 */
void sync_sender_prepare_move(struct sync_sender *sender, void (*done)(void *arg), void *arg);

/** The same for the note of another agent. In the long run, notes get a third of the time. */
void sync_sender_expect_preemption(struct sync_sender *sender);

/** Let a running transfer send the last changes, and then end: addresses have left this node. */
void sync_sender_finish_move(struct sync_sender *sender);

/** End a running transfer, whose addresses are out of date. */
void sync_sender_cancel_transfer(struct sync_sender *sender);

#endif
