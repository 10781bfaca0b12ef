/*
 * E-mail topics, as data. They say which events and alarms are sent by e-mail, to whom, and in
 * which words.
 *
 * A backend that emits an event lists the topic in its struct backend_ops. An event without wording
 * of its own is described by its name and its leaves.
 */
#ifndef NORIA_EVENT_MAIL_TOPIC_H
#define NORIA_EVENT_MAIL_TOPIC_H

#include <libyang/libyang.h>
#include <stdio.h>

/** The categories of e-mail that a recipient can ask for, as bits. */
enum mail_kind {
    MAIL_REAL_SERVER = 1 << 0,
    MAIL_QUORUM = 1 << 1,
    MAIL_VRRP = 1 << 2,
    MAIL_ORDER = 1 << 3,
    MAIL_ALARM = 1 << 4,
    MAIL_BACKEND = 1 << 5,
    MAIL_SELF_TEST = 1 << 6,
    MAIL_STATUS = 1 << 7,
};

/**
 * Assigns an event or an alarm type to an e-mail category. Reminders about such an alarm go to the
 * recipients who have subscribed to that category.
 */
struct mail_topic {
    enum mail_kind kind; /**< 0 ends a list. */
    const char *module;  /**< The event's YANG module, or NULL if the topic is an alarm. */
    const char *event;   /**< The name of the YANG notification; NULL matches all in the module. */
    const char *alarm;   /**< The alarm's type. */
    /**
     * Write a description of the event to `stream`, as a phrase that fits into a sentence. The
     * callback may be NULL.
     * @param about The description of the virtual server that the event concerns, or NULL.
     */
    void (*put)(FILE *stream, const struct lyd_node *event, const char *about);
};

/** Return the e-mail topic that matches an event, or NULL if there is none. */
const struct mail_topic *mail_topic_of_event(const struct lyd_node *event);

/**
 * Return the mask of enum mail_kind that an alarm type belongs to. It always includes MAIL_ALARM.
 */
unsigned mail_kinds_of_alarm(const char *type);

#endif
