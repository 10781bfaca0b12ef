/*
 * Reminders are periodic e-mails about what is still wrong, for recipients who ask for them.
 *
 * They are made from the list of alarms, which survives a restart of the agent. The functions
 * depend only on their arguments. Any thread.
 */
#ifndef NORIA_MAIL_REMINDER_H
#define NORIA_MAIL_REMINDER_H

#include "agent/event/alarm_list.h"
#include "agent/mail/message.h"

/**
 * Whether a recipient should be reminded of an alarm. The alarm must be active, and must be of a
 * category and virtual server that the recipient gets e-mail about.
 */
bool mail_reminds_of(const struct mail_recipient *recipient, const struct alarm *alarm);

/**
 * Fill an empty digest with the alarms that a recipient should be reminded of, and mark it as a
 * reminder.
 * @return Whether there were any such alarms.
 */
bool mail_digest_remind(struct mail_digest *digest, const struct mail_recipient *recipient,
                        struct alarm *const *alarms, size_t count);

#endif
