#include "agent/steering/connection_table.h"

#include "agent/steering/internal.h"

void connection_table_set_sender(struct agent *agent, const struct connection_table_sender *sender)
{
    if (agent->steering)
        agent->steering->table_sender = sender;
}

void connection_table_send(struct agent *agent, void (*done)(void *arg), void *arg)
{
    const struct connection_table_sender *sender =
        agent->steering ? agent->steering->table_sender : NULL;
    if (sender)
        sender->send(sender->self, done, arg);
    else
        done(arg);
}
