#include "agent/restconf/judge.h"

#include "agent/restconf/certificate.h"
#include "agent/restconf/request.h"
#include "base/clock.h"

/* Warn 21 days before expiry. An ACME client should have renewed the certificate at 30 days. */
#define WARNING_NS (21 * INT64_C(86400000000000))

enum { EXPIRES, NOT_RENEWED };

static const struct condition_kind kinds[] = {
    [EXPIRES] = {"noria-restconf:certificate-expires", "certificate expires",
                 .severity = ALARM_WARNING, .alarm = true,
                 .over = "RESTCONF no longer serves that certificate."},
    [NOT_RENEWED] = {"certificate-not-renewed", "old certificate", .severity = ALARM_WARNING,
                     /*
                      * The delay allows for certificate and key being replaced one after the other.
                      */
                     .delay = 5, .wait = WAIT_HIDDEN,
                     .advice = "Mend the files; the agent reads them again by itself."},
};

const struct condition_table restconf_conditions = CONDITION_TABLE(kinds);

void restconf_judge(const struct restconf_observation *seen, struct judgement *judgement)
{
    char end[CLOCK_TEXT_SIZE];
    const bool over = seen->end <= seen->now;
    if (seen->end && seen->end - WARNING_NS < seen->now)
        judgement_add(judgement, EXPIRES, RESTCONF, "RESTCONF's certificate %s on %.10s. %s%s.",
                      over ? "expired" : "expires", clock_text(seen->end, end),
                      seen->file ? "Renew "
                                 : "For a new one, remove " CERTIFICATE_FILE
                                   " from the state folder",
                      seen->file ? seen->file : "")
            ->severity = over ? ALARM_MAJOR : ALARM_WARNING;
    if (seen->end && seen->refusal)
        judgement_add(judgement, NOT_RENEWED, RESTCONF,
                      "RESTCONF keeps the certificate that it had. %s", seen->refusal);
}
