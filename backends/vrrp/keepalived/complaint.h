/*
 * Translate the messages of "keepalived -t" into the terms of Noria's configuration. Pure
 * functions. Any thread.
 */
#ifndef NORIA_VRRP_COMPLAINT_H
#define NORIA_VRRP_COMPLAINT_H

#include "base/outcome.h"

/**
 * Evaluate the messages of a failed "keepalived -t". That test also fails for mere warnings.
 * @param configuration The generated text that was tested.
 * @return DONE if all messages are harmless, so that keepalived will behave as configured.
 *     Otherwise REFUSED, and the error names the object and the setting of the first harmful
 *     message.
 */
enum outcome vrrp_complaints_judge(const char *messages, const char *configuration,
                                   struct error *err);

#endif
