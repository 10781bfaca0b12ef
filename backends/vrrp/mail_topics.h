/*
 * The VRRP events and alarms that are reported by e-mail.
 */
#ifndef NORIA_VRRP_MAIL_TOPICS_H
#define NORIA_VRRP_MAIL_TOPICS_H

#include "agent/event/mail_topic.h"

/** The e-mail topics of VRRP. An entry with kind 0 ends the array. */
extern const struct mail_topic vrrp_mail_topics[];

#endif
