/*
 * Puts events into words, and composes e-mails from them (RFC 5322).
 *
 * A digest collects the events for one recipient, and becomes one message. The functions depend
 * only on their arguments, and do not read the clock. Any thread.
 */
#ifndef NORIA_MAIL_MESSAGE_H
#define NORIA_MAIL_MESSAGE_H

#include <stdint.h>
#include <stdio.h>

#include "agent/mail/settings.h"
#include "base/text.h"

/** The maximum number of lines in a message. Further events are only counted. */
#define MAIL_LINES_MAX 500

/** The events collected for one recipient. {0} is an empty digest. */
struct mail_digest {
    struct text lines; /**< The body of the e-mail, with one line for each event. */
    /** The number of events, including those beyond MAIL_LINES_MAX, which get no line. */
    unsigned count;
    uint64_t lost;     /**< The number of events that were missed. */
    unsigned down, up; /**< The numbers of real servers that went down and came up. */
    unsigned quorums;  /**< The number of lost quorums. */
    bool critical;     /**< The node's last status among the events is critical. */
    char *first;       /**< The text of the first event. Owned. */
    int64_t since;     /**< The time of the first event, in nanoseconds since 1970 UTC. */
    bool reminder;     /**< True for a reminder of active alarms, false for new events. */
};

/** Return the enum mail_kind of a notification, or 0 if it is never sent by e-mail. */
unsigned mail_kind_of(const struct lyd_node *event);

/** Whether a recipient wants to know of an event. */
bool mail_wants(const struct mail_recipient *recipient, const struct lyd_node *event);

/**
 * Describe an event in words, on one line.
 * @param about The operator's description of the virtual server that the event concerns, or NULL.
 * @return A string that the caller frees.
 */
char *mail_words(const struct lyd_node *event, const char *about);

/**
 * Add an event to a recipient's digest.
 * @param about See mail_words().
 * @param time In nanoseconds since 1970 UTC.
 */
void mail_digest_add(struct mail_digest *digest, const struct lyd_node *event, const char *about,
                     int64_t time);

/**
 * Add a line of arbitrary text to a digest.
 * @param words The function takes ownership, and joins the text into one line. If NULL, the item is
 *     only counted.
 * @param time In nanoseconds since 1970 UTC.
 */
void mail_digest_add_words(struct mail_digest *digest, char *words, int64_t time);

/** Empty a digest. */
void mail_digest_clear(struct mail_digest *digest);

/**
 * Compose the e-mail for a digest, with SMTP's line endings.
 * @param now The time for the message's date and id, in nanoseconds since 1970 UTC.
 * @return A string that the caller frees.
 */
char *mail_message(const struct mail_settings *settings, const struct mail_recipient *recipient,
                   const struct mail_digest *digest, int64_t now);

#endif
