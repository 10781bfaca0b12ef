#include "agent/steering/connection_table.h"

#include "agent/steering/internal.h"

void connection_table_set_sender(struct agent *agent, const struct connection_table_sender *sender)
{
    if (agent->steering)
        agent->steering->table_sender = sender;
}

static const struct connection_table_sender *get_sender(const struct agent *agent)
{
    return agent->steering ? agent->steering->table_sender : NULL;
}

void connection_table_send(struct agent *agent, void (*done)(void *arg), void *arg)
{
    const struct connection_table_sender *sender = get_sender(agent);
    if (!(sender && sender->send(sender->self, done, arg)) && done)
        done(arg);
}

void connection_table_ask(struct agent *agent)
{
    const struct connection_table_sender *sender = get_sender(agent);
    if (sender)
        sender->ask(sender->self);
}

enum connection_table_progress connection_table_get_progress(const struct agent *agent)
{
    const struct connection_table_sender *sender = get_sender(agent);
    return sender ? sender->get_progress(sender->self) : CONNECTION_TABLE_UNUSED;
}

bool connection_table_has_standby(const struct agent *agent)
{
    const struct connection_table_sender *sender = get_sender(agent);
    return sender && sender->has_standby(sender->self);
}
