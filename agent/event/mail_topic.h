/*
 * Topics of e-mail: which events and alarms are told, to whom, and in which words. Data.
 *
 * Whoever tells an event names its topic in its struct backend_ops. What has no words of its own is
 * told by its name and its leaves.
 */
#ifndef NORIA_EVENT_MAIL_TOPIC_H
#define NORIA_EVENT_MAIL_TOPIC_H

#include <libyang/libyang.h>
#include <stdio.h>

/** What may be told of: bits. */
enum mail_kind {
    MAIL_REAL_SERVER = 1 << 0,
    MAIL_QUORUM = 1 << 1,
    MAIL_VRRP = 1 << 2,
    MAIL_ORDER = 1 << 3,
    MAIL_ALARM = 1 << 4,
    MAIL_BACKEND = 1 << 5,
    MAIL_SELF_TEST = 1 << 6,
};

/** A topic: an event, or an alarm whose reminders are sent to those who ask for the kind. */
struct mail_topic {
    enum mail_kind kind; /**< 0 ends a list. */
    const char *module;  /**< Of the event; NULL: it is an alarm. */
    const char *event;   /**< Name of the YANG notification; NULL: each one of the module. */
    const char *alarm;   /**< The alarm's type. */
    /**
     * Writes the event as part of a sentence, or NULL.
     * @param about Description of the virtual server that it is of, or NULL.
     */
    void (*put)(FILE *stream, const struct lyd_node *event, const char *about);
};

/** The topic of an event, or NULL. */
const struct mail_topic *mail_topic_of_event(const struct lyd_node *event);

/** Kinds that an alarm's type belongs to, as bits: MAIL_ALARM is always among them. */
unsigned mail_kinds_of_alarm(const char *type);

#endif
