/*
 * The mailer collects events for each recipient, and sends them by e-mail.
 *
 * It has a thread of its own, so waiting for mail servers delays nobody else. These functions are
 * for the core thread, unless their comment says otherwise.
 */
#ifndef NORIA_MAIL_MAILER_H
#define NORIA_MAIL_MAILER_H

#include "agent/mail/delivery.h"

struct agent;
struct mailer;

/** The mailer's statistics. */
struct mailer_figures {
    uint32_t waiting, sent, failed;
    int64_t last_sent; /**< Nanoseconds since 1970 UTC, or 0 if nothing has been sent. */
    char last_error[MAIL_ERROR_SIZE]; /**< "" if there is none. */
};

/**
 * Start the mailer and its thread.
 * @param settings The function takes over one reference.
 * @return NULL if out of resources.
 */
struct mailer *mailer_new(struct agent *agent, struct mail_settings *settings);

/**
 * Replace the mailer's settings.
 * @param settings The function takes over one reference.
 * @return The previous settings, with one reference.
 */
struct mail_settings *mailer_exchange(struct mailer *mailer, struct mail_settings *settings);

/** Read the mailer's statistics. Any thread. */
void mailer_read(struct mailer *mailer, struct mailer_figures *figures);

/**
 * Send the collected events if that can be done quickly, then stop and free the mailer. The
 * argument may be NULL.
 */
void mailer_free(struct mailer *mailer);

#endif
