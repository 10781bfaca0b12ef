#include "cli/configure/elections.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "cli/group/group.h"
#include "cli/terminal.h"
#include "view/data.h"

#define TRACKERS                                                                                   \
    "<track-script/><track-process/><track-interface/><track-bfd/><track-file/>"                   \
    "<track-virtual-server/><track-agent/>"
#define SETTINGS                                                                                   \
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><name/><enabled/><interface/><if-index/>" \
    "<priority/><preempt/><track-readiness/>" TRACKERS "</instance>"                               \
    "<sync-group><name/><member/>" TRACKERS "</sync-group></vrrp>"
#define MEMBER_ROWS                                                                                \
    "<group-sync xmlns=\"" GROUP_SYNC_NAMESPACE "\"><member-value/><placement/></group-sync>"

#define OWNER 255
#define WARNINGS_MAX 10
#define WARNING_SIZE 512

/* The members' settings, and the warnings so far. */
struct review {
    struct lyd_node *vrrp[GROUP_MEMBERS_MAX];    /* Owned. NULL for a member without VRRP. */
    struct session *sessions[GROUP_MEMBERS_MAX]; /* Owned, except the first. The trees need them. */
    size_t count;
    char *warnings[WARNINGS_MAX]; /* Owned. */
    size_t warning_count;
    bool cut; /* There are more warnings. */
};

/* Print a warning, unless it was printed for another member. */
static __attribute__((format(printf, 3, 4))) void
warn(struct review *review, const struct lyd_node *instance, const char *format, ...)
{
    char text[WARNING_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    AUTO_FREE char *line = xformat("VRRP instance %s: %s", data_text(instance, "name"), text);
    for (size_t i = 0; i < review->warning_count; i++)
        if (!strcmp(review->warnings[i], line))
            return;
    review->cut = review->warning_count == WARNINGS_MAX;
    if (review->cut)
        return;
    review->warnings[review->warning_count++] = xstrdup(line);
    terminal_print(WARNING, "%s\n", line);
}

/* Priorities, as keepalived computes them. */

static const struct lyd_node *find_enabled(const struct lyd_node *vrrp, const char *name)
{
    DATA_FOR(vrrp, "instance", instance)
        if (data_is(instance, "name", name) && !data_is(instance, "enabled", "false"))
            return instance;
    return NULL;
}

static const struct lyd_node *find_sync_group(const struct lyd_node *instance)
{
    DATA_FOR(lyd_parent(instance), "sync-group", group)
        DATA_FOR(group, "member", member)
            if (data_is(instance, "name", lyd_get_value(member)))
                return group;
    return NULL;
}

static bool is_file(const struct lyd_node *tracker)
{
    return !strcmp(LYD_NAME(tracker), "track-file");
}

/* Return 0 also for a node that is no tracker. */
static long read_weight(const struct lyd_node *tracker)
{
    return data_find(tracker, "weight") ? strtol(data_text(tracker, "weight"), NULL, 10)
                                        : is_file(tracker);
}

static const char *read_key(const struct lyd_node *tracker)
{
    return strcmp(LYD_NAME(tracker), "track-agent") ? lyd_get_value(lyd_child(tracker)) : "";
}

/*
 * Return what the trackers of an instance or sync group add if only `failed` fails, which may be
 * NULL. A file counts as 0 while it works, and may then hold any number.
 */
static long sum_weights(const struct lyd_node *node, const struct lyd_node *failed)
{
    long sum = 0;
    for (const struct lyd_node *tracker = lyd_child(node); tracker; tracker = tracker->next) {
        const long weight = read_weight(tracker);
        if (!is_file(tracker) && (weight > 0) != data_is(tracker, "reverse", "true"))
            sum += labs(weight);
        if (failed && !strcmp(LYD_NAME(tracker), LYD_NAME(failed)) &&
            !strcmp(read_key(tracker), read_key(failed)))
            sum -= is_file(tracker) || !weight ? OWNER : labs(weight);
    }
    return sum;
}

static long compute_priority(const struct lyd_node *instance, const struct lyd_node *failed)
{
    const long base =
        data_find(instance, "priority") ? (long)data_number(instance, "priority") : 100;
    const long sum =
        base + sum_weights(instance, failed) + sum_weights(find_sync_group(instance), failed);
    return base == OWNER ? OWNER : MAX(1, MIN(sum, OWNER - 1));
}

/*
 * Return why an instance stays master after a failure, or NULL if it does not. The caller frees the
 * text. An unknown peer is taken to have the same setting for preemption.
 */
static char *explain_stay(const struct review *review, const struct lyd_node *instance,
                          const struct lyd_node *failed)
{
    const char *name = data_text(instance, "name");
    const long own = compute_priority(instance, failed);
    bool has_peer = false;
    long best = 0; /* among the peers that preempt */
    for (size_t i = 0; i < review->count; i++) {
        const struct lyd_node *peer = find_enabled(review->vrrp[i], name);
        if (!peer || peer == instance)
            continue;
        has_peer = true;
        if (!data_is(peer, "preempt/enabled", "false"))
            best = MAX(best, compute_priority(peer, NULL));
    }
    if (own == OWNER)
        return xstrdup("priority 255 ignores weights");
    if (has_peer ? !best : data_is(instance, "preempt/enabled", "false"))
        return xformat("%s has nopreempt", name);
    if (has_peer && best <= own)
        return xformat("%s then has priority %ld, and no member that preempts has more than %ld",
                       name, own, best);
    return NULL;
}

/* The rules. */

/* A sync group moves only if each of its instances loses the election. */
static void check_weight(struct review *review, const struct lyd_node *instance,
                         const struct lyd_node *tracker)
{
    const long weight = read_weight(tracker);
    if (!weight || (is_file(tracker) && labs(weight) == OWNER - 1)) /* a failure is a fault */
        return;
    AUTO_FREE char *reason = explain_stay(review, instance, tracker);
    const struct lyd_node *group = reason ? NULL : find_sync_group(instance);
    DATA_FOR(group, "member", member) {
        const struct lyd_node *other = find_enabled(lyd_parent(instance), lyd_get_value(member));
        if (other && !reason)
            reason = explain_stay(review, other, tracker);
    }
    if (reason)
        warn(review, instance,
             "a failure of %s%s%s alone will move nothing, because %s%s. %s, and that failure "
             "moves the addresses.",
             LYD_NAME(tracker), *read_key(tracker) ? " " : "", read_key(tracker),
             group ? "its sync group's " : "", reason,
             is_file(tracker) ? "Set the weight to 0" : "Leave the weight out");
}

static void check_instance(struct review *review, const struct lyd_node *instance)
{
    const struct lyd_node *owners[] = {instance, find_sync_group(instance)};
    for (size_t i = 0; i < COUNT(owners); i++)
        for (const struct lyd_node *child = lyd_child(owners[i]); child; child = child->next)
            check_weight(review, instance, child);
    if (data_is(instance, "preempt/enabled", "false") && data_number(instance, "preempt/hold-time"))
        warn(review, instance,
             "preempt hold-time has no effect with nopreempt. Delete one of them.");
    if (data_is(instance, "track-readiness", "true") && data_number(instance, "priority") == OWNER)
        warn(review, instance,
             "track-readiness has no effect with priority 255. Use a lower priority.");
}

/* The agent accepts a missing interface, because it may appear later. */
static void check_interface(struct review *review, const struct lyd_node *instance,
                            const struct lyd_node *user, const char *member)
{
    if (data_find(user, "interface") && !data_find(user, "if-index") &&
        !data_is(user, "reverse", "true"))
        warn(review, instance,
             "%s has no interface %s. Create that interface, or correct its name.",
             member ? member : "this node", data_text(user, "interface"));
}

/* Read a member's own settings, and check its interfaces. */
static void add_member(struct review *review, struct session *session)
{
    review->sessions[review->count] = session;
    struct lyd_node **vrrp = &review->vrrp[review->count++];
    session_get(session, SETTINGS, vrrp, NULL);
    DATA_FOR(*vrrp, "instance", instance) {
        if (data_is(instance, "enabled", "false"))
            continue;
        check_interface(review, instance, instance, session_member(session));
        DATA_FOR(instance, "track-interface", tracker)
            check_interface(review, instance, tracker, session_member(session));
    }
}

/* A member that cannot be asked is left out. The commit has named those that are away. */
static void add_others(struct review *review, struct session *session)
{
    AUTO_TREE struct lyd_node *data = NULL;
    session_get(session, GROUP_FILTER, &data, NULL);
    DATA_FOR(data_find(data_sibling(data, "device-group"), "status"), "member", member) {
        CLEANUP(error_clear) struct error err = {0};
        struct session *there;
        if (data_is(member, "local", "true") || data_is(member, "state", "away") ||
            review->count == GROUP_MEMBERS_MAX)
            continue;
        if (session_open_member(session, data_text(member, "name"), &there, &err) == DONE)
            add_member(review, there);
        else
            session_close(there);
    }
}

void elections_warn(struct session *session, bool with_members)
{
    struct review review = {0};
    add_member(&review, session);
    if (with_members)
        add_others(&review, session);
    for (size_t i = 0; i < review.count; i++)
        DATA_FOR(review.vrrp[i], "instance", instance)
            if (!review.cut && !data_is(instance, "enabled", "false"))
                check_instance(&review, instance);
    if (review.cut)
        terminal_print(WARNING, "Further warnings about VRRP are left out.\n");
    for (size_t i = 0; i < review.count; i++)
        lyd_free_all(review.vrrp[i]);
    for (size_t i = 1; i < review.count; i++)
        session_close(review.sessions[i]);
    for (size_t i = 0; i < review.warning_count; i++)
        free(review.warnings[i]);
}

/* Return a datastore's settings as text, or NULL if it has no instance. The caller frees it. */
static char *print_settings(struct session *session, NC_DATASTORE datastore)
{
    AUTO_TREE struct lyd_node *data = NULL;
    char *text = NULL;
    session_get_config(session, datastore, SETTINGS MEMBER_ROWS, &data, NULL);
    if (data_find(data_sibling(data, "vrrp"), "instance"))
        lyd_print_mem(&text, data, LYD_XML, LYD_PRINT_WITHSIBLINGS | LYD_PRINT_SHRINK);
    return text;
}

bool elections_will_change(struct session *session)
{
    AUTO_FREE char *after = print_settings(session, NC_DATASTORE_CANDIDATE);
    AUTO_FREE char *before = after ? print_settings(session, NC_DATASTORE_RUNNING) : NULL;
    return after && !same_string(before, after);
}
