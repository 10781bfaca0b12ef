/*
 * Delivers one e-mail, through a local program or by SMTP. This blocks, so it runs on the mailer's
 * thread.
 */
#ifndef NORIA_MAIL_DELIVERY_H
#define NORIA_MAIL_DELIVERY_H

#include <stdatomic.h>

#include "agent/mail/settings.h"

/** The buffer size for an error message, including the NUL. */
#define MAIL_ERROR_SIZE 256

/** The result of trying to deliver a message. */
enum mail_result {
    MAIL_SENT,
    MAIL_LATER,   /**< A temporary failure. */
    MAIL_REFUSED, /**< A permanent failure. */
};

/**
 * Send a message.
 * @param addresses The recipients' addresses, ended by NULL.
 * @param message The message in SMTP's format (mail_message()).
 * @param hurry Another thread may set this flag to make the delivery end promptly.
 * @param[in,out] error Must be "" on entry. It gets a description of any failure. After MAIL_SENT
 *     it is "", or says that some addresses did not get the message.
 */
enum mail_result mail_deliver(const struct mail_settings *settings, char *const *addresses,
                              const char *message, const atomic_bool *hurry,
                              char error[MAIL_ERROR_SIZE]);

#endif
