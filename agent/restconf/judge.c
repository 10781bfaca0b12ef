#include "agent/restconf/judge.h"

#include "agent/event/conditions.h"
#include "agent/restconf/certificate.h"
#include "agent/restconf/request.h"
#include "agent/restconf/token.h"
#include "base/clock.h"

#define HOUR_NS INT64_C(3600000000000)

/* Warn 21 days before expiry. An ACME client should have renewed the certificate at 30 days. */
#define WARNING_NS (HOUR_NS * 24 * 21)

/* A token warns in its last week. One that is first seen in its last day was meant to be short. */
#define TOKEN_WARNING_NS (HOUR_NS * 24 * 7)
#define TOKEN_SHORT_NS (25 * HOUR_NS)

enum { EXPIRES, NOT_RENEWED, TOKEN_EXPIRES };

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
    [TOKEN_EXPIRES] = {"noria-restconf:token-expires", "token expires", .severity = ALARM_WARNING,
                       .alarm = true,
                       .advice = "Give its clients a new token, and delete this one.",
                       .over = "The token was deleted, or lasts longer."},
};

const struct condition_table restconf_conditions = CONDITION_TABLE(kinds);

/* Tokens are secrets for the access rules, so the alarm's resource is not the token's entry. */
static void judge_token(const struct restconf_observation *seen, const struct lyd_node *token,
                        struct judgement *judgement)
{
    const int64_t left = token_end(token) - seen->now;
    const char *name = leaf_value(token, "name");
    if (left > TOKEN_WARNING_NS || token_revoked(seen->agent, token) ||
        (left < TOKEN_SHORT_NS &&
         !condition_has_alarm(seen->agent, &kinds[TOKEN_EXPIRES], RESTCONF, name, NULL)))
        return;
    judgement_add(judgement, TOKEN_EXPIRES, RESTCONF, "The token %s %s on %.10s.", name,
                  left > 0 ? "expires" : "expired", leaf_value(token, "expires"));
    judgement_qualify(judgement, name);
}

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
    for (size_t i = 0; seen->end && i < seen->tokens.count; i++)
        judge_token(seen, seen->tokens.entries[i]->node, judgement);
}
