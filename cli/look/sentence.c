/*
 * Turn events into sentences for 'noria log'.
 */
#include "cli/look/sentence.h"

#include <string.h>

#include "agent/schema/libyang_fields.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/quantity.h"
#include "cli/grammar/value.h"
#include "cli/grammar/wording.h"
#include "view/data.h"
#include "view/format.h"
#include "view/table.h"
#include "view/template.h"

/*
 * The maximum number of a commit's changes that a sentence names, unless the caller asks for all of
 * them.
 */
#define CHANGES_MAX 8

#define REAL "{@} of virtual server {virtual-server}"
#define SELECTED "servers with the [tag {tag}|address {address}]"
#define TERMS "[ until {until}][: {reason}]"
/* A server's drain outlasts its time "until", which only cuts the connections. */
#define SERVER_TERMS "[{kind=drain}[ (connections are cut at {until})]| until {until}][: {reason}]"

/*
 * The sentence templates for general events. An engine can supply the templates for its own events
 * in its struct view_section.
 */
static const struct event_sentence sentences[] = {
    {"real-server-state-change", "cause", "flap-damping",
     "Real server " REAL " is {state}: its checks are steady again"},
    {"real-server-state-change", "cause", "configuration",
     "Real server " REAL " is {state} after a commit"},
    {"real-server-state-change", NULL, NULL,
     "Real server " REAL " is {state}[ (check {check})][: {error}]"},
    {"sorry-server-state-change", NULL, NULL,
     "Sorry server " REAL " is {state}[ (check {check})][: {error}]"},
    {"quorum-change", "state", "lost",
     "Virtual server {virtual-server} has lost its quorum[: the weights that are up come to "
     "{weight-up}, and {quorum} is needed]"},
    {"quorum-change", NULL, NULL, "Virtual server {virtual-server} has its quorum"},
    {"order-change", "kind", "none",
     "The order on [[real server {@} of ]virtual server {virtual-server}|the tag "
     "{tag}|the " SELECTED "] has ended[ in {reached}][, taken back by {owner}]"},
    {"order-change", "reached", "*",
     "The " SELECTED " have the order {kind}[ {weight}][ by {owner}][ in {reached}]" SERVER_TERMS},
    {"order-change", "tag", "*",
     "The tag {tag} has the order {kind}[ {weight}][ by {owner}][{kind=drain}| until {until}][: "
     "{reason}]"},
    {"order-change", "address", "*",
     "Real server " REAL " has the order {kind}[ {weight}][ by {owner}]" SERVER_TERMS},
    {"order-change", NULL, NULL,
     "All real servers of virtual server {virtual-server} have the order {kind}[ {weight}][ by "
     "{owner}]" SERVER_TERMS},
    {"resource-order", "kind", "none",
     "The order on {resource} has ended[, taken back by {owner}]"},
    {"resource-order", "owner", "*", "{owner} ordered {kind} for {resource}" TERMS},
    {"resource-order", NULL, NULL, "The order {kind} holds for {resource}" TERMS},
    {"watched-commit", NULL, NULL,
     "The watched commit by {user} ended as {outcome}[: {reason}][; {unseen}]"},
    {"planned-move", "state", "*",
     "The {kind}[ of {instance}][ by {owner}] is {state}[: {reason}]"},
    {"planned-move", NULL, NULL, "The {kind}[ of {instance}][ by {owner}] was refused: {reason}"},
    {"drain-progress", "event", "ended", "Real server " REAL " has drained"},
    {"drain-progress", "event", "timed-out",
     "The drain of real server " REAL " has timed out[; connections cut off: {connections-left}]"},
    {"drain-progress", "event", "cancelled", "The drain of real server " REAL " was cancelled"},
    {"drain-progress", NULL, NULL,
     "Real server " REAL " is draining[; connections left: {connections-left}]"},
    {"route-change", "virtual-server", "*",
     "Virtual server {virtual-server} has {state} the route to {address}[ and {more} more] in "
     "table "
     "{table}[: {reason}]"},
    {"route-change", NULL, NULL,
     "Director {director} has {state} the route to {address}[ and {more} more] in table {table}[: "
     "{reason}]"},
    {"director-drained", NULL, NULL,
     "Director {director} has drained: it gets no packets of clients"},
    {"host-drained", NULL, NULL, "Host {address} has drained[: {reason}]"},
    {"alarm-notification", "perceived-severity", "cleared",
     "The alarm {alarm-type-id}[ {alarm-type-qualifier}] on {resource} has cleared"},
    {"alarm-notification", NULL, NULL,
     "The {perceived-severity} alarm {alarm-type-id}[ {alarm-type-qualifier}] was raised on "
     "{resource}[: {alarm-text}]"},
    {"status-change", NULL, NULL, "The status is {status} now. {summary}"},
    {"unexpected-restart", NULL, NULL, "The last run of the agent did not end in order"},
    {"backend-status-change", "name", "access", "The agent has started"},
    {"backend-status-change", NULL, NULL, "Backend {name} is {oper-status}[: {reason}]"},
    {"self-test", NULL, NULL, "A self-test was sent[: {message}]"},
    {"events-lost", NULL, NULL, "Events are missing here[: {count}]"},
    {"netconf-confirmed-commit", "confirm-event", "timeout",
     "The last commit was not confirmed in time, and is taken back"},
    {"netconf-confirmed-commit", "confirm-event", "cancel",
     "The commit that waited to be confirmed was cancelled[ by {username}]"},
    {"netconf-confirmed-commit", "confirm-event", "complete",
     "{username} confirmed the last commit"},
    {"netconf-confirmed-commit", NULL, NULL,
     "The commit of {username} is taken back unless it is confirmed[ within {timeout}]"},
    {"netconf-session-start", NULL, NULL,
     "{username} began session {session-id}[ from {source-host}]"},
    {"netconf-session-end", NULL, NULL,
     "Session {session-id} of {username} has ended ({termination-reason})"},
    {"netconf-capability-change", NULL, NULL,
     "The agent's YANG modules or capabilities have changed"},
    {0},
};

/*
 * Return a phrase for the cause of a VRRP state change, or NULL if the cause is "unknown". A cause
 * that is not in the table is returned as it is.
 */
static const char *describe_cause(const char *cause)
{
    static const char *const words[][2] = {
        {"startup", "it has started"},
        {"configuration", "the configuration has changed"},
        {"order", "an operator ordered it"},
        {"order-ended", "an operator's order has ended"},
        {"master-lost", "the former master is silent or has given up"},
        {"not-ready", "it has given way"},
        {"preempted", "it has preempted a master of lower priority"},
        {"higher-priority", "another node has a higher priority"},
        {"priority", "this node's priority has changed"},
        {"interface", "an interface is missing or down"},
        {"quorum-lost", "a tracked virtual server has lost its quorum"},
        {"agent", "a backend of the agent is down"},
        {"tracked", "something that it tracks has failed"},
        {"address-removed", "another program, such as systemd-networkd, removed its address"},
        {"recovered", "the fault is over"},
        {"keepalived-ended", "keepalived has ended"},
        {"unknown", NULL},
    };
    for (size_t i = 0; i < COUNT(words); i++)
        if (!strcmp(words[i][0], cause))
            return words[i][1];
    return cause;
}

/* Write a text, with each YANG path in it replaced by readable words. */
static void write_message(FILE *out, const char *text)
{
    AUTO_FREE char *words = wording_of_message(text);
    fputs(words, out);
}

/*
 * Write a leaf's value in a human-readable form.
 * @param leaf The leaf's schema node. May be NULL.
 */
static void write_value(FILE *out, const struct lysc_node *leaf, const char *value)
{
    const struct lysc_type *type = leaf ? value_type(leaf) : NULL;
    char quantity[QUANTITY_SIZE];
    if (type && quantity_write(value, value_units(leaf), quantity))
        fputs(quantity, out);
    else if (type && type->basetype == LY_TYPE_IDENT && strchr(value, ':'))
        fputs(strchr(value, ':') + 1, out);
    else if (type && value_type_is(type, "date"))
        fputs(format_moment(value).text, out);
    else
        write_message(out, value);
}

static bool write_leaf(FILE *out, const char *name, const void *arg)
{
    const struct lyd_node *event = arg;
    const char *kind = after_prefix(name, "kind=");
    if (kind)
        return data_is(event, "kind", kind);
    const struct lyd_node *leaf = data_find(event, strcmp(name, "@") ? name : "address");
    const char *value = leaf ? lyd_get_value(leaf) : NULL;
    if (value && !strcmp(name, "cause"))
        value = describe_cause(value);
    else if (value && !strcmp(name, "quorate"))
        value = strcmp(value, "true") ? "no" : "yes";
    /* A team's order has one event for each virtual server. A wider order may reach thousands. */
    if (!value || !*value || (!strcmp(name, "reached") && data_next(leaf)))
        return false;
    if (out && *name == '@')
        fputs(format_endpoint(event).text, out);
    else if (out)
        write_value(out, leaf->schema, value);
    return true;
}

/* Sentences for commits. */

struct changes {
    FILE *out;
    size_t count, most;
    /*
     * The path of the previous change, used to skip repeats. All changed secrets below one node are
     * reported with that node's path.
     */
    const char *last;
};

/*
 * Count one change of a commit. Write its verb and path, unless it repeats the previous path or the
 * sentence already names the maximum number of changes.
 * @return Whether the change was written. The caller then adds the old and new values.
 */
static bool begin_change(struct changes *changes, const char *verb, const char *path)
{
    if (changes->last && !strcmp(changes->last, path))
        return false;
    changes->last = path;
    if (changes->count++ >= changes->most)
        return false;
    fprintf(changes->out, "%s%s ", changes->count > 1 ? "; " : ": ", verb);
    write_message(changes->out, path);
    return true;
}

static void write_setting(FILE *out, const char *before, const struct lysc_node *leaf,
                          const char *value)
{
    bool quoted = !*value || strchr(value, ' ');
    fprintf(out, "%s%s", before, quoted ? "'" : "");
    write_value(out, leaf, value);
    fputs(quoted ? "'" : "", out);
}

static void write_change(struct changes *changes, const struct lyd_node *change)
{
    const struct ly_ctx *ctx = LYD_CTX(change);
    const char *path = data_text(change, "path");
    const struct lysc_node *leaf = lys_find_path(ctx, NULL, path, 0);
    const char *unset = leaf && libyang_has_default(leaf) ? libyang_default(leaf, 0) : NULL;
    const char *old = data_find(change, "old-value") ? data_text(change, "old-value") : unset;
    const char *now = data_find(change, "new-value") ? data_text(change, "new-value") : unset;
    leaf = leaf && leaf->nodetype == LYS_LEAF ? leaf : NULL;
    if (old && now && !strcmp(old, now))
        old = NULL;
    if (!begin_change(changes, old && now ? "changed" : now ? "set" : "deleted", path))
        return;
    if (old)
        write_setting(changes->out, now ? " from " : " ", leaf, old);
    if (now)
        write_setting(changes->out, " to ", leaf, now);
}

/*
 * A rename is an edit that deletes an entry, followed by an edit that creates it with a changed
 * name. Return that change if `edit` is the second of the two, and otherwise NULL.
 */
static const struct lyd_node *find_rename(const struct lyd_node *edit)
{
    return data_is(edit, "operation", "create") && data_find(edit, "change/old-value")
               ? data_find(edit, "change")
               : NULL;
}

const char *sentence_former_name(const struct lyd_node *event, const char *name)
{
    DATA_FOR(event, "edit", edit) {
        const struct lyd_node *change = find_rename(edit);
        if (change && (!name || data_is(change, "new-value", name)))
            return data_text(change, "old-value");
    }
    return NULL;
}

static void write_commit(FILE *out, const struct lyd_node *event, bool whole)
{
    struct changes changes = {.out = out, .most = whole ? SIZE_MAX : CHANGES_MAX};
    const char *user = data_text(event, "changed-by/username");
    fputs(*user && strcmp(user, "-") != 0 ? user : "The agent", out);
    template_write(out, "[ ({changed-by/source-host})]", write_leaf, event);
    if (data_is(event, "datastore", "startup"))
        fputs(" changed the startup configuration", out);
    else
        template_write(out, " committed[ revision {revision}][ \"{comment}\"]", write_leaf, event);
    DATA_FOR(event, "edit", edit) {
        const struct lyd_node *renamed = find_rename(data_next(edit));
        if (renamed && begin_change(&changes, "renamed", data_text(edit, "target")))
            write_setting(out, " to ", NULL, data_text(renamed, "new-value"));
        if (renamed || find_rename(edit))
            continue;
        DATA_FOR(edit, "change", change) {
            write_change(&changes, change);
        }
        if (!data_find(edit, "change"))
            begin_change(&changes,
                         data_is(edit, "operation", "create")   ? "added"
                         : data_is(edit, "operation", "delete") ? "deleted"
                                                                : "changed",
                         data_text(edit, "target"));
    }
    if (changes.count > changes.most)
        fprintf(out, "; and %zu more", changes.count - changes.most);
}

/* Sentences for all kinds of event. */

static void write_fields(FILE *out, const struct lyd_node *node, size_t *count)
{
    for (; node; node = node->next) {
        if (lyd_child(node)) {
            write_fields(out, lyd_child(node), count);
        } else if (lyd_get_value(node)) {
            fprintf(out, "%s%s ", (*count)++ ? ", " : ": ", LYD_NAME(node));
            write_value(out, node->schema, lyd_get_value(node));
        }
    }
}

/*
 * Return the sentence template of the first table row that matches the event, or NULL if no row
 * matches.
 * @param row The first row of the table. May be NULL.
 */
static const char *find_text(const struct event_sentence *row, const struct lyd_node *event)
{
    for (; row && row->event; row++)
        if (!strcmp(row->event, LYD_NAME(event)) &&
            (!row->leaf || (*row->value == '*' ? data_find(event, row->leaf) != NULL
                                               : data_is(event, row->leaf, row->value))))
            return row->text;
    return NULL;
}

static void write_event(FILE *out, const struct lyd_node *event, bool whole)
{
    const char *name = LYD_NAME(event), *text = find_text(sentences, event);
    if (!strcmp(name, "netconf-config-change"))
        return write_commit(out, event, whole);
    for (const struct view_section *const *section = view_registry; *section && !text; section++)
        text = find_text((*section)->sentences, event);
    if (text && template_write(out, text, write_leaf, event))
        return;
    fprintf(out, "The event %s has happened", name);
    write_fields(out, lyd_child(event), &(size_t){0});
}

char *sentence_of_event(const struct lyd_node *event, bool whole)
{
    struct capture sentence;
    FILE *out = capture_begin(&sentence);
    write_event(out, event, whole);
    if (!fflush(out) && sentence.size && !strchr(".?!", sentence.text[sentence.size - 1]))
        fputc('.', out);
    return capture_end(&sentence);
}

const char *const sentence_repeated_alarms[] = {"real-server-down", "sorry-server-down",
                                                "quorum-lost", NULL};

bool sentence_is_noise(const struct lyd_node *event)
{
    const char *name = LYD_NAME(event), *alarm = data_identity(event, "alarm-type-id");
    /*
     * Each backend reports that it is up whenever the agent starts. Show only the event of the
     * backend "access", as "The agent has started". A backend that goes down is not missed, because
     * it also raises an alarm.
     */
    if (!strcmp(name, "backend-status-change"))
        return !data_is(event, "name", "access");
    return starts_with(name, "netconf-session-") || !strcmp(name, "vrrp-new-master") ||
           data_is(event, "event", "waiting") || string_is_listed(alarm, sentence_repeated_alarms);
}
