/*
 * Lets other parts have the IPVS connection table sent to the other directors, before a planned
 * move of addresses. The IPVS backend does the sending. Core thread.
 */
#ifndef NORIA_STEERING_CONNECTION_TABLE_H
#define NORIA_STEERING_CONNECTION_TABLE_H

struct agent;

/** The longest wait of connection_table_send(). The sending itself goes on after that time. */
#define CONNECTION_TABLE_LIMIT_MS 20000

/** The part that sends the table. */
struct connection_table_sender {
    /** Has the contract of connection_table_send(). */
    void (*send)(void *self, void (*done)(void *arg), void *arg);
    void *self;
};

/** Register the sender, which is borrowed. NULL removes it. */
void connection_table_set_sender(struct agent *agent, const struct connection_table_sender *sender);

/**
 * Send this node's connections to the sync daemons of the other directors. A failure is logged.
 * @param done Called exactly once, within CONNECTION_TABLE_LIMIT_MS. If no master sync daemon runs,
 *     it is called before this function returns. It is not called once the agent is ending.
 */
void connection_table_send(struct agent *agent, void (*done)(void *arg), void *arg);

#endif
