/*
 * What "keepalived -t" prints, in the words of Noria's configuration. Pure; any thread.
 */
#ifndef NORIA_VRRP_COMPLAINT_H
#define NORIA_VRRP_COMPLAINT_H

#include "base/outcome.h"

/**
 * Judge the messages of a test that has failed. keepalived fails it for each warning, too.
 * @param configuration The generated text that was tested.
 * @return DONE if keepalived does what is configured in spite of all messages. Else REFUSED, with
 *         the path of the object and the name of the setting of the first other message.
 */
enum outcome vrrp_complaints_judge(const char *messages, const char *configuration,
                                   struct error *err);

#endif
