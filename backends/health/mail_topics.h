/*
 * The e-mail topics for real servers and quorums.
 */
#ifndef NORIA_HEALTH_MAIL_TOPICS_H
#define NORIA_HEALTH_MAIL_TOPICS_H

#include "agent/event/mail_topic.h"

/** The topics, terminated by an entry whose `kind` is 0. */
extern const struct mail_topic health_mail_topics[];

#endif
