#include "backends/health/mail_topics.h"

#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "base/string_match.h"

static void put_virtual_server(FILE *stream, const struct lyd_node *event, const char *about)
{
    fprintf(stream, "%s%s%s%s", leaf_value_or(event, "virtual-server", ""), about ? " (" : "",
            about ? about : "", about ? ")" : "");
}

static void put_server(FILE *stream, const struct lyd_node *event, const char *about)
{
    const char *error = leaf_value(event, "error"), *check = leaf_value(event, "check");
    bool v6 = strchr(leaf_value_or(event, "address", ""), ':');
    fprintf(stream, "%s server %s%s%s:%s of ",
            starts_with(event->schema->name, "sorry") ? "sorry" : "real", v6 ? "[" : "",
            leaf_value_or(event, "address", ""), v6 ? "]" : "", leaf_value_or(event, "port", ""));
    put_virtual_server(stream, event, about);
    fprintf(stream, " is %s",
            leaf_is(event, "cause", "other-role") ? "back, in another role"
                                                  : leaf_value_or(event, "state", ""));
    if (check)
        fprintf(stream, " (check %s%s%s)", check, error ? ": " : "", error ? error : "");
}

static void put_quorum(FILE *stream, const struct lyd_node *event, const char *about)
{
    fputs("the quorum of ", stream);
    put_virtual_server(stream, event, about);
    fprintf(stream, " is %s: real servers of weight %s serve, the quorum is %s",
            leaf_value_or(event, "state", ""), leaf_value_or(event, "weight-up", ""),
            leaf_value_or(event, "quorum", ""));
}

const struct mail_topic health_mail_topics[] = {
    {.kind = MAIL_REAL_SERVER,
     .module = "noria-health",
     .event = "real-server-state-change",
     .put = put_server},
    {.kind = MAIL_REAL_SERVER,
     .module = "noria-health",
     .event = "sorry-server-state-change",
     .put = put_server},
    {.kind = MAIL_QUORUM, .module = "noria-health", .event = "quorum-change", .put = put_quorum},
    {.kind = MAIL_REAL_SERVER, .alarm = "real-server-down"},
    {.kind = MAIL_REAL_SERVER, .alarm = "noria-health:sorry-server-down"},
    {.kind = MAIL_QUORUM, .alarm = "quorum-lost"},
    {.kind = 0},
};
