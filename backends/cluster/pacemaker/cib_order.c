/*
 * A move or a ban is stored as a location constraint. Its expiry is a rule in the constraint, so it
 * ends on time even if no agent runs.
 */
#include "backends/cluster/pacemaker/cib_order.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "backends/cluster/pacemaker/cib_merge.h"
#include "backends/cluster/pacemaker/cib_node_order.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_stop.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

#define PREFER CIB_ORDERED "prefer-"
#define SECOND 1000000000
#define TIME_SIZE sizeof("2026-12-26 10:00:00Z")

bool cib_takes_order(const struct cluster_command *order)
{
    const enum cluster_verb verb = order->verb;
    if (verb == CLUSTER_STANDBY || verb == CLUSTER_MAINTENANCE || verb == CLUSTER_ONLINE)
        return order->until || order->ends;
    return verb == CLUSTER_STOP || verb == CLUSTER_START || verb == CLUSTER_MOVE ||
           verb == CLUSTER_BAN || verb == CLUSTER_CLEAR;
}

static bool is_clone(const xmlNode *element)
{
    return xml_is(element, "clone") || xml_is(element, "master");
}

#define STAYS "Somebody else has ordered that before: it stays so until that order has ended, too."

/*
 * Append a sentence to the warning for the operator, unless the warning already contains it.
 * Duplicates are possible because the same command may be applied to the CIB several times.
 */
static void warn(const struct cluster_command *order, const char *sentence)
{
    if (!order->warning || strstr(order->warning, sentence))
        return;
    const size_t length = strlen(order->warning);
    snprintf(order->warning + length, CLUSTER_WARNING_SIZE - length, "%s%s", length ? " " : "",
             sentence);
}

/* Stopping and starting. */

static bool says_stopped(const xmlNode *owner)
{
    const char *role = cib_option(owner, CIB_TARGET_ROLE);
    return role && !strcasecmp(role, "Stopped");
}

static void stop(struct cib *cib, xmlNode *resource, const struct cluster_command *order)
{
    const long long end = order->until / SECOND, present = cib_stop_until(resource);
    if (end && order->yields && says_stopped(resource) && (!present || present > end))
        warn(order, STAYS);
    cib_stop_begin(cib, resource, end, order->yields);
}

static void end_stops(struct cib *cib, xmlNode *resource)
{
    cib_stop_end(cib, resource, 0);
    if (says_stopped(resource))
        cib_pairs_remove(cib, (struct cib_sets){resource, "meta_attributes", NULL},
                         CIB_TARGET_ROLE);
}

static void end_timed_stop(struct cib *cib, xmlNode *resource, const struct cluster_command *order)
{
    const struct cib_sets options = {resource, "meta_attributes", NULL};
    if (order->unmarked && says_stopped(resource) &&
        !cib_stop_is_order(cib_pairs_find(options, CIB_TARGET_ROLE)))
        cib_pairs_remove(cib, options, CIB_TARGET_ROLE);
    cib_stop_end(cib, resource, order->until / SECOND);
}

/*
 * Cancel the stop of a resource, or reject the command if the resource's container is stopped.
 * Operators cannot address the group inside a clone directly, so starting the clone also cancels
 * that group's stop.
 */
static enum outcome start(struct cib *cib, xmlNode *resource, struct error *err)
{
    const xmlNode *cause = cib_stop_cause(resource->parent);
    xmlNode *group = is_clone(resource) ? (xmlNode *)xml_find(resource, "group") : NULL;
    if (cause && is_clone(cause->parent))
        cause = cause->parent;
    if (cause)
        return refuse(err, TAG_IN_USE, NULL,
                      "%s is in %s, which is stopped. Start that: 'noria call cluster resource %s "
                      "start'.",
                      cib_id(resource), cib_id(cause), cib_id(cause));
    end_stops(cib, resource);
    if (group)
        end_stops(cib, group);
    if (!cib_option(resource, CIB_TARGET_ROLE) &&
        (says_stopped(cib_find(cib, xml_value(resource, "template"))) ||
         says_stopped(xml_find(cib->configuration, "rsc_defaults"))))
        cib_pairs_set(cib, (struct cib_sets){resource, "meta_attributes", NULL}, NULL,
                      CIB_TARGET_ROLE, "Started");
    return DONE;
}

/* Moving and banning. */

/*
 * Format a time for the CIB. It is rounded up to a whole second, so that no time-limited move or
 * ban ends early.
 */
static const char *time_text(int64_t nanoseconds, char text[TIME_SIZE])
{
    const time_t seconds = (time_t)(nanoseconds / SECOND + (nanoseconds % SECOND > 0));
    struct tm parts;
    if (!gmtime_r(&seconds, &parts) || !strftime(text, TIME_SIZE, "%Y-%m-%d %H:%M:%SZ", &parts))
        *text = '\0';
    return text;
}

/*
 * Return whether a constraint has an end date at or before `time`. Only dates in the format of
 * time_text() are recognised.
 */
static bool ends_by(const xmlNode *constraint, int64_t time)
{
    char text[TIME_SIZE];
    const xmlNode *date = xml_find(xml_find(constraint, "rule"), "date_expression");
    const char *end = date ? xml_value_or(date, "end", "") : "";
    return strlen(end) == TIME_SIZE - 1 && end[TIME_SIZE - 2] == 'Z' &&
           strcmp(end, time_text(time, text)) <= 0;
}

static const char *node_of(const xmlNode *constraint)
{
    const xmlNode *expression = xml_find(xml_find(constraint, "rule"), "expression");
    return xml_value_or(constraint, "node",
                        expression ? xml_value_or(expression, "value", "") : "");
}

void cib_order_list_moves(const struct cib *cib, int64_t now, struct cluster_gaps *gaps)
{
    CIB_EACH(constraint, xml_find(cib->configuration, "constraints")) {
        const char *resource = xml_value(constraint, "rsc");
        char text[2 * CIB_ID_SIZE];
        if (!resource || !starts_with(xml_value_or(constraint, "id", ""), PREFER) ||
            ends_by(constraint, now))
            continue;
        snprintf(text, sizeof(text),
                 "Told to run on %s. 'noria call cluster resource %s clear' ends that.",
                 node_of(constraint), resource);
        cluster_gaps_add(gaps, CLUSTER_GAP_MOVE, resource, text);
    }
}

/*
 * Return whether an operator's new command (move, ban or clear) replaces or cancels the constraint
 * of an earlier move or ban on the same resource.
 */
static bool is_ended_by(const xmlNode *constraint, const struct cluster_command *order, int64_t now)
{
    const bool moves = starts_with(xml_value(constraint, "id"), PREFER);
    if (ends_by(constraint, now - SECOND))
        return true;
    if (order->verb != CLUSTER_CLEAR)
        return moves ? order->verb == CLUSTER_MOVE : !strcasecmp(node_of(constraint), order->node);
    return !order->ends || (moves == (order->ends == CLUSTER_MOVE) &&
                            (!order->until || ends_by(constraint, order->until)));
}

/*
 * Return whether a constraint already has the same effect as an operator's new move or ban, and
 * lasts longer.
 */
static bool outlasts(const xmlNode *constraint, const struct cluster_command *order)
{
    const bool moves = starts_with(xml_value(constraint, "id"), PREFER);
    const bool timed = xml_find(constraint, "rule");
    return moves == (order->verb == CLUSTER_MOVE) &&
           !strcasecmp(node_of(constraint), order->node) &&
           (!timed || (ends_by(constraint, INT64_MAX) && !ends_by(constraint, order->until)));
}

static xmlNode *add_named(struct cib *cib, xmlNode *parent, const char *kind, const char *id,
                          const char *suffix)
{
    char whole[CIB_ID_SIZE + 16];
    xmlNode *element = cib_add(cib, parent, kind);
    snprintf(whole, sizeof(whole), "%s%s", id, suffix);
    cib_set_new_id(cib, element, whole);
    return element;
}

static void add_rule(struct cib *cib, xmlNode *constraint, const char *id, const char *score,
                     const struct cluster_command *order)
{
    char end[TIME_SIZE];
    xmlNode *rule = add_named(cib, constraint, "rule", id, "-rule");
    xmlNode *where = add_named(cib, rule, "expression", id, "-expr");
    xmlNode *when = add_named(cib, rule, "date_expression", id, "-lifetime");
    cib_set(cib, rule, "score", score);
    cib_set(cib, rule, "boolean-op", "and");
    if (constraint && strcmp(xml_value_or(constraint, "role", ""), "Started") != 0)
        cib_set(cib, rule, "role", xml_value(constraint, "role"));
    cib_set(cib, where, "attribute", "#uname");
    cib_set(cib, where, "operation", "eq");
    cib_set(cib, where, "value", order->node);
    cib_set(cib, where, "type", "string");
    cib_set(cib, when, "operation", "lt");
    cib_set(cib, when, "end", time_text(order->until, end));
}

/*
 * Return the role for the constraint of an operator's move or ban. A move of a promotable clone
 * moves its primary.
 */
static const char *role_of(const struct cib *cib, const xmlNode *resource, enum cluster_verb verb)
{
    bool promotable = xml_is(resource, "master") ||
                      (is_clone(resource) && cib_is_true(cib_option(resource, "promotable")));
    CIB_EACH(child, xml_is(resource, "bundle") ? resource : NULL)
        promotable = promotable || cib_score(xml_value(child, "promoted-max")) > 0 ||
                     cib_score(xml_value(child, "masters")) > 0;
    return promotable && verb == CLUSTER_MOVE ? cib_role_in(cib, "Promoted") : "Started";
}

static void add_constraint(struct cib *cib, xmlNode *section, const xmlNode *resource,
                           const struct cluster_command *order)
{
    char id[CIB_ID_SIZE];
    const char *score = order->verb == CLUSTER_MOVE ? "INFINITY" : "-INFINITY";
    if (order->verb == CLUSTER_MOVE)
        snprintf(id, sizeof(id), PREFER "%s", cib_id(resource));
    else
        snprintf(id, sizeof(id), CIB_ORDERED "ban-%s-on-%s", cib_id(resource), order->node);
    xmlNode *constraint = add_named(cib, section, "rsc_location", id, "");
    cib_set(cib, constraint, "rsc", cib_id(resource));
    cib_set(cib, constraint, "role", role_of(cib, resource, order->verb));
    if (order->until) {
        add_rule(cib, constraint, id, score, order);
        return;
    }
    cib_set(cib, constraint, "node", order->node);
    cib_set(cib, constraint, "score", score);
}

static bool is_within(const xmlNode *element, const xmlNode *resource)
{
    while (element && element != resource)
        element = element->parent;
    return element;
}

/*
 * Return the resource that a constraint has to name. For a member of a clone or a bundle, that is
 * the clone or the bundle, because constraints cannot name their members.
 */
static const xmlNode *placed_as(const xmlNode *resource)
{
    const xmlNode *top = resource;
    while (cib_is_resource(top->parent))
        top = top->parent;
    return xml_is(top, "group") ? resource : top;
}

/*
 * Check a constraint that a new move is about to cancel: an earlier move, or a ban from the
 * destination node. Add a warning about the cancelled constraint. Reject a time-limited move that
 * would cancel a longer-lasting constraint, because the move's expiry would not restore that
 * constraint.
 */
static enum outcome check_displaced(const xmlNode *constraint, const struct cluster_command *order,
                                    int64_t now, struct error *err)
{
    const bool moves = starts_with(xml_value(constraint, "id"), PREFER);
    const char *what = moves ? "move" : "ban", *way = moves ? "to" : "from";
    const char *resource = xml_value(constraint, "rsc"), *node = node_of(constraint);
    if (order->verb != CLUSTER_MOVE || ends_by(constraint, now - SECOND) ||
        (moves && !strcasecmp(node, order->node)))
        return DONE;
    if (order->until && !ends_by(constraint, order->until))
        return refuse(err, TAG_IN_USE, NULL,
                      "A timed move would end the %s of %s %s %s for good. End all its moves and "
                      "bans first: 'noria call cluster resource %s clear'.",
                      what, resource, way, node, resource);
    char sentence[CLUSTER_WARNING_SIZE / 2];
    snprintf(sentence, sizeof(sentence), "This has ended the %s of %s %s %s.", what, resource, way,
             node);
    warn(order, sentence);
    return DONE;
}

/*
 * Carry out a move, a ban or a clear. The members of a group run together, so moving one member
 * cancels the moves of the others. The bans of a group's members are cancelled only by an
 * operator's 'clear' of the group.
 */
static enum outcome place(struct cib *cib, const xmlNode *resource,
                          const struct cluster_command *order, int64_t now, struct error *err)
{
    xmlNode *section = (xmlNode *)xml_find(cib->configuration, "constraints");
    const xmlNode *whole = xml_is(resource->parent, "group") ? resource->parent : resource;
    bool holds = false;
    CIB_EACH(constraint, section) {
        const char *id = xml_value_or(constraint, "id", "");
        const xmlNode *of = cib_find(cib, xml_value(constraint, "rsc"));
        bool concerned = of == resource;
        if (order->verb == CLUSTER_MOVE && starts_with(id, PREFER))
            concerned = is_within(of, whole);
        else if (order->verb == CLUSTER_CLEAR && !order->ends)
            concerned = is_within(of, resource);
        if (!concerned || !starts_with(id, CIB_ORDERED))
            continue;
        if (order->yields && outlasts(constraint, order)) {
            holds = true;
        } else if (is_ended_by(constraint, order, now)) {
            if (check_displaced(constraint, order, now, err) != DONE)
                return REFUSED;
            cib_drop(cib, constraint);
        }
    }
    if (holds)
        warn(order, STAYS);
    else if (order->verb != CLUSTER_CLEAR)
        add_constraint(cib, section, resource, order);
    return DONE;
}

enum outcome cib_order(struct cib *cib, const struct cluster_command *order, int64_t now,
                       struct error *err)
{
    if (order->verb < CLUSTER_STOP) {
        cib_node_order(cib, order);
        return DONE;
    }
    xmlNode *resource = cib_find(cib, order->target);
    if (!cib_is_resource(resource) || xml_is(resource, "template"))
        return order->ends ? DONE
                           : refuse(err, TAG_DATA_MISSING, NULL,
                                    "The cluster's configuration has no resource %s. For a part of "
                                    "a bundle, give the order to the bundle.",
                                    order->target);
    if (order->verb == CLUSTER_STOP)
        stop(cib, resource, order);
    else if (order->verb == CLUSTER_START && order->ends)
        end_timed_stop(cib, resource, order);
    else if (order->verb == CLUSTER_START)
        return start(cib, resource, err);
    else
        return place(cib, placed_as(resource), order, now, err);
    return DONE;
}
