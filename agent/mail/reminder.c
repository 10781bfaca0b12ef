#include "agent/mail/reminder.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Whether an alarm's resource is a virtual server, or part of one, that a recipient has not named.
 */
static bool is_of_others(const struct mail_recipient *recipient, const struct alarm *alarm)
{
    static const char before[] = "/virtual-server[name='";
    const char *found = *recipient->servers ? strstr(alarm->resource, before) : NULL;
    if (!found)
        return false;
    const char *name = found + sizeof(before) - 1;
    for (char **server = recipient->servers; *server; server++) {
        size_t length = strlen(*server);
        if (!strncmp(name, *server, length) && !strncmp(name + length, "']", 2))
            return false;
    }
    return true;
}

bool mail_reminds_of(const struct mail_recipient *recipient, const struct alarm *alarm)
{
    return !alarm->cleared && recipient->kinds & mail_kinds_of_alarm(alarm->type) &&
           !is_of_others(recipient, alarm);
}

static void add(struct mail_digest *digest, const struct alarm *alarm)
{
    char *words = xformat("%s%s%s, still: %s (%s)", alarm->type, *alarm->qualifier ? " " : "",
                          alarm->qualifier, alarm_last(alarm)->text, alarm->resource);
    mail_digest_add_words(digest, words, alarm->raised);
}

bool mail_digest_remind(struct mail_digest *digest, const struct mail_recipient *recipient,
                        struct alarm *const *alarms, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (mail_reminds_of(recipient, alarms[i]))
            add(digest, alarms[i]);
    digest->reminder = digest->count > 0;
    return digest->reminder;
}
