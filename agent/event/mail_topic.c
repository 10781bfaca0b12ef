#include "agent/event/mail_topic.h"

#include <string.h>

#include "agent/core/backend.h"
#include "agent/datastore/entry.h"

static bool is_about(const struct mail_topic *topic, const struct lyd_node *event)
{
    return topic->module && !strcmp(event->schema->module->name, topic->module) &&
           (!topic->event || !strcmp(event->schema->name, topic->event));
}

const struct mail_topic *mail_topic_of_event(const struct lyd_node *event)
{
    const struct backend_ops *ops;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const struct mail_topic *topic = ops->mail_topics; topic && topic->kind; topic++)
            if (is_about(topic, event))
                return topic;
    return NULL;
}

unsigned mail_kinds_of_alarm(const char *type)
{
    const struct backend_ops *ops;
    unsigned kinds = MAIL_ALARM;
    for (size_t i = 0; (ops = backend_known(i)); i++)
        for (const struct mail_topic *topic = ops->mail_topics; topic && topic->kind; topic++)
            if (topic->alarm && !strcmp(topic->alarm, type))
                kinds |= topic->kind;
    return kinds;
}
