#include "backends/vrrp/judge.h"

#include <net/if.h>
#include <stdlib.h>
#include <string.h>

#include "agent/node/vrrp_addresses.h"
#include "backends/vrrp/model/configured.h"
#include "base/address_link.h"

enum {
    NOT_RUNNING,
    SILENT,
    NOT_STARTED,
    FAULT,
    SPLIT_BRAIN,
    HANDED_OVER,
    HANDING_OVER,
    PRIORITY_ORDERED,
    SUCCESSOR_LOST,
    ADDRESSES_UNKNOWN,
    ADDRESS_MISSING,
    ADDRESS_STRAY,
    STATIC_MISSING,
    LEARNING,
    LATE,
    STRANGER,
    CUT_OFF,
    TRACKED_FAILED,
    TRACKED_FAILED_OFF_DUTY,
    FOREIGN,
};

/*
 * The time that keepalived is allowed for acting on a commit, on an operator's order, or on the
 * first results of its trackers.
 */
#define FOLLOW_SECONDS 10

/* The time allowed for keepalived's start, which may wait ten seconds for the device group. */
#define START_SECONDS 20

static const struct condition_kind kinds[] = {
    /*
     * NOT_RUNNING and SILENT raise no alarm of their own, because the alarm backend-down covers
     * both.
     */
    [NOT_RUNNING] = {"vrrp-not-running", "not running", CONDITION_UNKNOWN, ALARM_WARNING,
                     .wait = WAIT_PENDING, .topic = VRRP_TOPIC_ENGINE, .readiness = READINESS_NOT},
    [SILENT] = {"vrrp-silent", "unknown", CONDITION_UNKNOWN, ALARM_WARNING,
                .topic = VRRP_TOPIC_ENGINE, .readiness = READINESS_NOT},
    [NOT_STARTED] = {"noria-vrrp:vrrp-not-started", "initialize", CONDITION_UNKNOWN, ALARM_MAJOR,
                     .alarm = true, .delay = START_SECONDS, .wait = WAIT_PENDING,
                     .readiness = READINESS_NOT},
    [FAULT] = {"vrrp-fault", "fault", .severity = ALARM_MAJOR, .alarm = true, .wait = WAIT_PENDING,
               .readiness = READINESS_NOT},
    [SPLIT_BRAIN] = {"vrrp-split-brain", "two masters", .severity = ALARM_CRITICAL, .alarm = true,
                     .over = "No other master is heard any more."},
    [HANDED_OVER] = {"vrrp-handed-over", "handed over", CONDITION_ORDERED,
                     .readiness = READINESS_NOT},
    [HANDING_OVER] = {"vrrp-handing-over", "handing over", .severity = ALARM_WARNING,
                      .delay = FOLLOW_SECONDS, .wait = WAIT_PENDING,
                      .readiness = READINESS_NOT_YET},
    [PRIORITY_ORDERED] = {"vrrp-priority-ordered", "priority ordered", CONDITION_ORDERED},
    [SUCCESSOR_LOST] = {"noria-vrrp:vrrp-successor-lost", "no master", .severity = ALARM_CRITICAL,
                        .alarm = true,
                        .advice = "Look at that node, or take the addresses back: 'noria resume', "
                                  "or 'noria group take-back' in a maintenance.",
                        .readiness = READINESS_NOT_YET},
    [ADDRESSES_UNKNOWN] = {"vrrp-addresses-unknown", "unknown", CONDITION_UNKNOWN, ALARM_WARNING},
    [ADDRESS_MISSING] = {"noria-vrrp:vrrp-address-missing", "address missing",
                         .severity = ALARM_CRITICAL, .alarm = true, .delay = FOLLOW_SECONDS,
                         .wait = WAIT_PENDING,
                         .advice = "'noria fail-over' moves the addresses to another node.",
                         .readiness = READINESS_NOT},
    [ADDRESS_STRAY] = {"noria-vrrp:vrrp-address-stray", "holds address", .severity = ALARM_CRITICAL,
                       .alarm = true, .delay = FOLLOW_SECONDS, .wait = WAIT_PENDING,
                       .advice = "Remove what has placed it, such as a bind-address, or delete it "
                                 "by 'ip address del'."},
    [STATIC_MISSING] = {"noria-vrrp:vrrp-static-address-missing", "missing",
                        .severity = ALARM_MAJOR, .alarm = true, .delay = FOLLOW_SECONDS,
                        .wait = WAIT_PENDING, .topic = VRRP_TOPIC_ENGINE},
    /* LATE is never shown: SILENT replaces it before its delay of 60 seconds is over. */
    [LATE] = {"vrrp-late", "late", CONDITION_PENDING, .delay = 60, .wait = WAIT_HIDDEN,
              .topic = VRRP_TOPIC_ENGINE, .readiness = READINESS_NOT_YET},
    [LEARNING] = {"vrrp-learning", "learning", CONDITION_PENDING, .readiness = READINESS_NOT_YET},
    [STRANGER] = {"vrrp-no-member-met", "does not preempt", CONDITION_PENDING,
                  .readiness = READINESS_NOT_YET},
    [CUT_OFF] = {"vrrp-master-unheard", "hears no master", CONDITION_PENDING,
                 .readiness = READINESS_NOT_YET},
    [TRACKED_FAILED] = {"noria-vrrp:vrrp-tracked-failed", "tracked failed",
                        .severity = ALARM_WARNING, .alarm = true, .delay = 5,
                        .readiness = READINESS_NOT},
    /* An operator who has moved the addresses away may stop the service without an alarm. */
    [TRACKED_FAILED_OFF_DUTY] = {"vrrp-tracked-failed-off-duty", "tracked failed",
                                 CONDITION_PENDING, .readiness = READINESS_NOT},
    /* The delay passes over short runs such as 'keepalived -t'. */
    [FOREIGN] = {"noria-vrrp:vrrp-foreign-keepalived", "second keepalived", .severity = ALARM_MAJOR,
                 .alarm = true, .delay = 2, .wait = WAIT_HIDDEN, .topic = VRRP_TOPIC_ENGINE,
                 .advice = "Its end may interrupt the service, so move the addresses away first. "
                           "Then run 'systemctl mask --now keepalived'."},
};

const struct condition_table vrrp_conditions = CONDITION_TABLE(kinds);

/* Checking that the virtual addresses are present or absent. */

static bool is_shared(const struct ifaddrs *link)
{
    return !(link->ifa_flags & (IFF_LOOPBACK | IFF_NOARP));
}

/*
 * Find a configured address in the node's address list. Return NULL if it is not on the expected
 * interface.
 * @param made Whether keepalived creates and names the interface. If so, any interface matches that
 *     is neither loopback nor NOARP.
 */
static const struct ifaddrs *find_address(const struct node_addresses *links,
                                          const struct lyd_node *address, const char *interface,
                                          bool made)
{
    struct ip_address wanted;
    if (!links || !ip_parse(leaf_value(address, "address"), &wanted))
        return NULL;
    EACH_WITH_ADDRESS(&links->index, wanted, at) {
        const struct ifaddrs *link = at->thing;
        if (leaf_is(address, "label", link->ifa_name) || address_link_is(link, interface) ||
            (made && is_shared(link)))
            return link;
    }
    return NULL;
}

static const char *interface_of(const struct lyd_node *address)
{
    return leaf_value_or(address, "interface", leaf_value(lyd_parent(address), "interface"));
}

static const struct ifaddrs *find_virtual(const struct node_addresses *links,
                                          const struct lyd_node *address)
{
    const struct lyd_node *instance = lyd_parent(address);
    return find_address(links, address, interface_of(address),
                        child_node(instance, "virtual-mac") || child_node(instance, "ipvlan") ||
                            leaf_flag(address, "own-mac"));
}

const struct ifaddrs *vrrp_find_on_shared_link(const struct node_addresses *links,
                                               const struct lyd_node *address)
{
    const struct ifaddrs *link = find_virtual(links, address);
    return link && is_shared(link) ? link : NULL;
}

/*
 * Check that one address of an instance is present on a master, and absent otherwise. A problem is
 * reported for the instance as a whole, so its text describes only the first faulty address.
 */
static void judge_address(const struct vrrp_observation *seen, const struct lyd_node *address,
                          struct judgement *judgement)
{
    const struct lyd_node *instance = seen->node;
    const char *text = leaf_value(address, "address");
    const char *interface = interface_of(address);
    const struct ifaddrs *link = find_virtual(seen->links, address);
    const bool master = seen->item->state == VRRP_MASTER;
    if (seen->engine == VRRP_ENGINE_DOWN && !seen->disabled && link && is_shared(link))
        judgement_add_for(judgement, ADDRESS_STRAY, instance,
                          "keepalived has ended and left %s on %s.", text, link->ifa_name);
    if (seen->disabled || seen->item->state == VRRP_INITIALIZE ||
        (seen->late && seen->item->stripped))
        return;
    if (!seen->links)
        judgement_add_for(judgement, ADDRESSES_UNKNOWN, instance,
                          "The agent cannot read the node's addresses.");
    else if (master && !link)
        judgement_add_for(judgement, ADDRESS_MISSING, instance,
                          "This node is master, but %s is not on %s.", text, interface);
    else if (master && !(link->ifa_flags & IFF_RUNNING))
        judgement_add_for(judgement, ADDRESS_MISSING, instance,
                          "This node is master, but %s is on %s, which is down.", text, interface);
    else if (!master && link && is_shared(link) && link->ifa_flags & IFF_RUNNING &&
             !leaf_flag(address, "shared"))
        judgement_add_for(judgement, ADDRESS_STRAY, instance,
                          "This node is not master, but has %s on %s, and so takes clients from "
                          "the master.",
                          text, link->ifa_name);
}

/* Evaluating the state of instances and sync groups. */

static void judge_fail_over(const struct vrrp_observation *seen, struct judgement *judgement)
{
    const struct order *order = seen->fail_over;
    if (seen->item->state != VRRP_FAULT)
        judgement_add_for(judgement, HANDING_OVER, seen->node,
                          "keepalived has not carried out the fail-over that %s has ordered.",
                          order->owner);
    /* The other members must know of the order at once, before they decide a move of their own. */
    if (seen->item->state == VRRP_FAULT && seen->successor_silent)
        judgement_add_for(judgement, SUCCESSOR_LOST, seen->node,
                          "This node has handed the addresses over to %s, and hears no master any "
                          "more.",
                          seen->item->successor);
    else
        judgement_add_for(judgement, HANDED_OVER, seen->node, "Handed over by %s%s%s.",
                          order->owner, *order->reason ? ": " : "", order->reason);
}

static void judge_state(const struct vrrp_observation *seen, struct judgement *judgement)
{
    const struct vrrp_item *item = seen->item;
    if (item->state != VRRP_MASTER && item->state != VRRP_BACKUP && item->state != VRRP_FAULT) {
        /* If keepalived is not running properly, that is reported instead, as the real cause. */
        if (seen->engine == VRRP_ENGINE_RUNNING)
            judgement_add_for(judgement, NOT_STARTED, seen->node,
                              "keepalived reports it as neither master nor backup.")
                ->delay += seen->startup_delay;
    } else if (item->deposed) {
        judgement_add_for(judgement, FAULT, seen->node,
                          "Fault: keepalived has not answered, and another node has become master. "
                          "If you kill keepalived, the agent starts it again.");
    } else if (vrrp_is_stuck(item)) {
        judgement_add_for(judgement, FAULT, seen->node,
                          "Fault: keepalived receives no advertisement, and does not take over. "
                          "If you kill keepalived, the agent starts it again.");
    } else if (seen->fail_over) {
        judge_fail_over(seen, judgement);
    } else if (item->state == VRRP_FAULT) {
        judgement_add_for(judgement, FAULT, seen->node, "Fault: %s.", item->fault)->delay =
            item->fault_may_pass ? FOLLOW_SECONDS : 0;
    } else if (item->order.kind == VRRP_ORDER_PRIORITY) {
        judgement_add_for(judgement, PRIORITY_ORDERED, seen->node, "Priority %d by %s%s%s.",
                          item->order.value, item->order.owner, *item->order.reason ? ": " : "",
                          item->order.reason);
    }
}

/*
 * After a restart of the agent, leave an instance's earlier alarms as they are until the agent has
 * enough information to confirm or clear them.
 */
static void hold_unknown(const struct vrrp_observation *seen, struct judgement *judgement)
{
    const bool never_reported = !seen->item->last_change;
    if (!never_reported && !seen->rivals_unknown)
        return;
    char *path = allocated(lyd_path(seen->node, LYD_PATH_STD, NULL, 0));
    judgement_hold(judgement, never_reported ? EVERY_KIND : SPLIT_BRAIN, path);
    free(path);
}

/* Return whether the instance may take the addresses from the master when its fail-over ends. */
static bool may_preempt(const struct vrrp_observation *seen)
{
    const int64_t priority = (int64_t)leaf_number(seen->node, "priority") + seen->tracked.weight;
    return !*seen->tracked.faults.text && leaf_flag(seen->node, "preempt/enabled") &&
           priority > seen->item->heard_priority;
}

/*
 * The election by weights is keepalived's, so a failed object only counts against planned moves.
 * The end of a fail-over is no move if the instance will not preempt. A database's replica depends
 * on that: its script succeeds only on the leader.
 */
static void judge_tracked(const struct vrrp_observation *seen, struct judgement *judgement)
{
    const bool is_fault = seen->item->state == VRRP_FAULT && !seen->fail_over;
    if (!*seen->tracked.failures.text || is_fault)
        return;
    struct condition *failed = judgement_add_for(
        judgement, seen->fail_over ? TRACKED_FAILED_OFF_DUTY : TRACKED_FAILED, seen->node,
        "A tracked object has failed: %s.", seen->tracked.failures.text);
    failed->advisory = true;
    failed->cause = seen->tracked.cause;
    if (seen->fail_over && !may_preempt(seen))
        failed->readiness = READINESS_READY;
}

/* When a cut link returns, the other master gives way at once, and harms no client any more. */
static void judge_rival(const struct vrrp_observation *seen, struct judgement *judgement)
{
    const struct vrrp_item *item = seen->item;
    if (*item->rival)
        judgement_add_for(judgement, SPLIT_BRAIN, seen->node, "%s", item->rival)->severity =
            item->rival_heard < item->rival_brief_until ? ALARM_MAJOR : ALARM_CRITICAL;
}

static const char *explain_learning(const struct vrrp_hold *hold)
{
    if (hold->has_part)
        return " The master could send only a part of its table, so a move may reset idle "
               "connections.";
    return hold->is_behind ? " The sync daemons' datagrams get lost on the way to this node, so a "
                             "move may reset connections."
                           : "";
}

static void judge_item(const struct vrrp_observation *seen, struct judgement *judgement)
{
    judgement_saw(judgement, seen->node);
    if (!seen->disabled) {
        judge_rival(seen, judgement);
        judge_state(seen, judgement);
        judge_tracked(seen, judgement);
        if (seen->item->hold.stranger && seen->item->state == VRRP_BACKUP)
            judgement_add_for(
                judgement, STRANGER, seen->node,
                "It does not preempt, as this node has met no member since its start. "
                "'noria resume --vrrp %s --force' ends that.",
                seen->item->name);
        if (seen->item->cut_off)
            judgement_add_for(judgement, CUT_OFF, seen->node,
                              "It has not heard the master, so its switch port may not forward.")
                ->advisory = true;
        if (seen->item->hold.learning && seen->item->state != VRRP_INITIALIZE)
            judgement_add_for(judgement, LEARNING, seen->node,
                              "It is learning the master's connections.%s",
                              explain_learning(&seen->item->hold));
        hold_unknown(seen, judgement);
    }
    EACH_VRRP_ADDRESS(seen->node, address)
        judge_address(seen, address, judgement);
}

/* Evaluating keepalived itself, and the static addresses. */

static void judge_static(const struct vrrp_observation *seen, const struct lyd_node *address,
                         struct judgement *judgement)
{
    const char *interface = leaf_value(address, "interface");
    judgement_saw(judgement, address);
    if (find_address(seen->links, address, interface, false))
        return;
    if (seen->engine == VRRP_ENGINE_UNUSED)
        judgement_add_for(judgement, STATIC_MISSING, address,
                          "The address is not placed, as keepalived runs only while an instance "
                          "is enabled, unless run-without-instances is true.");
    else if (seen->engine == VRRP_ENGINE_RUNNING)
        judgement_add_for(judgement, STATIC_MISSING, address, "The address is not on %s.",
                          interface)
            ->delay += seen->startup_delay;
}

static void judge_engine(const struct vrrp_observation *seen, struct judgement *judgement)
{
    if (seen->engine == VRRP_ENGINE_STARTING)
        judgement_add(judgement, NOT_RUNNING, VRRP_TOP, "keepalived has not started yet.")->delay =
            START_SECONDS;
    else if (seen->engine == VRRP_ENGINE_DOWN)
        judgement_add(judgement, NOT_RUNNING, VRRP_TOP,
                      "keepalived does not run, so this node cannot be master.");
    else if (seen->engine != VRRP_ENGINE_RUNNING && seen->engine != VRRP_ENGINE_UNUSED)
        judgement_add(judgement, SILENT, VRRP_TOP,
                      "keepalived does not answer, so the states of the instances are unknown.");
    else if (seen->engine == VRRP_ENGINE_RUNNING && seen->late)
        judgement_add(judgement, LATE, VRRP_TOP, "keepalived has not answered the agent yet.");
    if (seen->foreign)
        judgement_add(judgement, FOREIGN, VRRP_TOP,
                      "Another keepalived (process %d) runs beside the agent's own.",
                      (int)seen->foreign);
    for (size_t i = 0; i < seen->statics.count; i++)
        judge_static(seen, seen->statics.entries[i]->node, judgement);
}

void vrrp_judge(const struct vrrp_observation *seen, struct judgement *judgement)
{
    if (judgement->topic == VRRP_TOPIC_ENGINE)
        judge_engine(seen, judgement);
    else
        judge_item(seen, judgement);
}
