/*
 * Compares a primitive's operations with the actions that its resource agent's metadata recommend.
 * When Noria adds a recommended operation, it gives the operation an ID with the prefix MARK, to
 * recognise it later.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/pacemaker/primitive.h"
#include "base/string_match.h"
#include "base/text.h"

#define MARK "noria-advised."

/* pacemaker's default timeout for an operation. */
#define USUAL_TIMEOUT_S 20

/* The monitor interval to use if the resource agent advises none. pcs uses the same value. */
#define USUAL_INTERVAL_S 60

/*
 * The kinds (purposes) of operation, such as start, or monitor of the promoted role. A primitive
 * needs at most one operation of each kind.
 */
static const struct purpose {
    const char *name;
    bool recurs;
    bool promoted; /* Only a promotable clone needs the operation. */
    bool rare;     /* The operation is left out if pacemaker's default timeout is enough. */
    /*
     * pacemaker runs the operation only if the resource has this option set. NULL if none is
     * needed.
     */
    const char *option;
} purposes[] = {
    {.name = "monitor", .recurs = true},
    {.name = "monitor", .recurs = true, .promoted = true},
    {.name = "start"},
    {.name = "stop"},
    {.name = "promote", .promoted = true},
    {.name = "demote", .promoted = true},
    {.name = "notify", .rare = true, .option = "notify"},
    {.name = "migrate_to", .rare = true, .option = "allow-migrate"},
    {.name = "migrate_from", .rare = true, .option = "allow-migrate"},
    {.name = NULL},
};

/*
 * Return a time attribute in seconds, rounded up. Return 0 if the element is NULL or has no such
 * time.
 */
static int64_t seconds_of(const xmlNode *element, const char *attribute)
{
    const char *value = element ? xml_value(element, attribute) : NULL;
    const int64_t milliseconds = value ? cib_milliseconds(value, true) : 0;
    return milliseconds > 0 ? (milliseconds - 1) / 1000 + 1 : 0;
}

static void set_seconds(struct cib *cib, xmlNode *operation, const char *attribute, int64_t seconds)
{
    char text[32];
    snprintf(text, sizeof(text), "%" PRId64 "s", seconds);
    cib_set(cib, operation, attribute, text);
}

/*
 * Return whether an element is an operation of the kind that `purpose` describes, such as a start
 * or a recurring monitor.
 * @param element An operation in the CIB, or an action in the resource agent's metadata.
 */
static bool serves(const xmlNode *element, const struct purpose *purpose)
{
    const char *role = cib_role(xml_value_or(element, "role", "Started"));
    if (strcmp(xml_value_or(element, "name", ""), purpose->name) != 0)
        return false;
    return !purpose->recurs ||
           ((xml_is(element, "action") || seconds_of(element, "interval")) &&
            strcmp(role, "Stopped") != 0 && purpose->promoted == !strcmp(role, "Promoted"));
}

/*
 * Return the action in the resource agent's metadata for one kind of operation, or NULL. Of several
 * monitors, the one with the lowest depth is chosen.
 */
static const xmlNode *find_action(const struct primitive *primitive, const struct purpose *purpose)
{
    const xmlNode *found = NULL;
    CIB_EACH(action, xml_find(primitive->metadata, "actions"))
        if (serves(action, purpose) && (!found || cib_score(xml_value(action, "depth")) <
                                                      cib_score(xml_value(found, "depth"))))
            found = action;
    return !found && purpose->recurs && purpose->promoted ? find_action(primitive, purposes)
                                                          : found;
}

static const xmlNode *operations_of(const xmlNode *owner)
{
    const xmlNode *operations = xml_find(owner, "operations");
    return operations ? cib_resolve(operations) : NULL;
}

/*
 * Return an operation of the given kind from the primitive or its template, or NULL.
 * @param except An operation to skip. May be NULL.
 */
static const xmlNode *find_operation(const struct primitive *primitive,
                                     const struct purpose *purpose, const xmlNode *except)
{
    const xmlNode *const owners[] = {primitive->element, primitive->template};
    for (size_t i = 0; i < 2; i++)
        CIB_EACH(operation, operations_of(owners[i]))
            if (operation != except && serves(operation, purpose))
                return operation;
    return NULL;
}

static bool has_interval(const xmlNode *owner, int64_t seconds)
{
    CIB_EACH(operation, operations_of(owner))
        if (seconds_of(operation, "interval") == seconds)
            return true;
    return false;
}

static bool has_timeout(const xmlNode *operation)
{
    return operation && (xml_value(operation, "timeout") || cib_option(operation, "timeout"));
}

/*
 * Return the timeout that the resource agent advises, in seconds. Return 0 if it advises none, or
 * if the cluster's default applies.
 */
static int64_t advised_timeout(const struct primitive *primitive, const struct purpose *purpose)
{
    return primitive->default_timeout ? 0 : seconds_of(find_action(primitive, purpose), "timeout");
}

static bool is_marked(const xmlNode *operation)
{
    return starts_with(xml_value_or(operation, "id", ""), MARK);
}

/*
 * Return the operation in Noria's configuration that has the same name and interval as an operation
 * in the CIB, or NULL. The CIB's operation may be one that Noria first added on the resource
 * agent's recommendation.
 */
static const struct lyd_node *find_setting(const struct lyd_node *configured,
                                           const xmlNode *operation)
{
    for (const struct lyd_node *child = lyd_child(configured); child; child = child->next)
        if (child_node(child, "interval") &&
            leaf_is(child, "name", xml_value_or(operation, "name", "")) &&
            (int64_t)leaf_number(child, "interval") == seconds_of(operation, "interval"))
            return child;
    return NULL;
}

bool primitive_is_advised(const struct primitive *primitive)
{
    CIB_EACH(operation, xml_find(primitive->element, "operations"))
        if (is_marked(operation))
            return true;
    return false;
}

/*
 * Choose an interval that no other operation of the resource has, because pacemaker distinguishes
 * monitors by their intervals.
 */
static int64_t choose_interval(const struct primitive *primitive, const struct purpose *purpose)
{
    const int64_t advised = seconds_of(find_action(primitive, purpose), "interval");
    int64_t seconds = advised ? advised : USUAL_INTERVAL_S;
    while (has_interval(primitive->element, seconds) || has_interval(primitive->template, seconds))
        seconds++;
    return seconds;
}

static void add_operation(struct cib *cib, const struct primitive *primitive,
                          const struct purpose *purpose)
{
    char id[CIB_ID_SIZE];
    const int64_t interval = purpose->recurs ? choose_interval(primitive, purpose) : 0;
    xmlNode *operations = (xmlNode *)xml_find(primitive->element, "operations");
    operations =
        operations ? cib_unshare(cib, operations) : cib_add(cib, primitive->element, "operations");
    xmlNode *operation = cib_add(cib, operations, "op");
    snprintf(id, sizeof(id), MARK "%s.%s", xml_value_or(primitive->element, "id", ""),
             purpose->name);
    cib_set_new_id(cib, operation, id);
    cib_set(cib, operation, "name", purpose->name);
    set_seconds(cib, operation, "interval", interval);
    if (purpose->recurs && purpose->promoted)
        cib_set(cib, operation, "role", cib_role_in(cib, "Promoted"));
}

static void advise_one(struct cib *cib, const struct primitive *primitive,
                       const struct lyd_node *configured, const struct purpose *purpose)
{
    const int64_t timeout = advised_timeout(primitive, purpose);
    if (!find_operation(primitive, purpose, NULL) &&
        (purpose->recurs || timeout > (purpose->rare ? USUAL_TIMEOUT_S : 0)))
        add_operation(cib, primitive, purpose);
    CIB_EACH(operation, xml_find(primitive->element, "operations")) {
        const bool is_set = find_setting(configured, operation);
        if (!serves(operation, purpose) || !(is_set || is_marked(operation)))
            continue;
        if (!is_set && find_operation(primitive, purpose, operation))
            cib_drop(cib, operation);
        else if (timeout && !has_timeout(operation))
            set_seconds(cib, operation, "timeout", timeout);
    }
}

void primitive_advise(struct cib *cib, const struct primitive *primitive,
                      const struct lyd_node *configured)
{
    CIB_EACH(operation, xml_find(primitive->element, "operations")) {
        const struct lyd_node *setting = find_setting(configured, operation);
        if (setting && is_marked(operation) && !child_node(setting, "role"))
            cib_set(cib, operation, "role", NULL);
        if (setting && !child_node(setting, "timeout") && cib_option(operation, "timeout"))
            cib_set(cib, operation, "timeout", NULL);
    }
    for (const struct purpose *purpose = purposes; purpose->name; purpose++)
        if (primitive->promotable || !purpose->promoted)
            advise_one(cib, primitive, configured, purpose);
}

void primitive_drop_advice(struct cib *cib, const struct primitive *primitive,
                           const struct lyd_node *configured)
{
    if (!primitive_is_advised(primitive))
        return;
    CIB_EACH(operation, xml_find(primitive->element, "operations")) {
        const struct lyd_node *setting = find_setting(configured, operation);
        if (!setting && is_marked(operation))
            cib_drop(cib, operation);
        else if (setting && !child_node(setting, "timeout"))
            cib_set(cib, operation, "timeout", NULL);
    }
}

static bool is_needed(const struct primitive *primitive, const struct purpose *purpose)
{
    if (!purpose->option)
        return primitive->promotable || !purpose->promoted;
    for (const xmlNode *owner = primitive->element; cib_is_resource(owner); owner = owner->parent)
        if (cib_is_true(cib_option(owner, purpose->option)))
            return true;
    return cib_is_true(cib_option(primitive->template, purpose->option));
}

bool primitive_lacks_monitor(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE])
{
    for (const struct purpose *purpose = purposes; purpose->recurs; purpose++) {
        if (!is_needed(primitive, purpose) || find_operation(primitive, purpose, NULL))
            continue;
        snprintf(text, PRIMITIVE_TEXT_SIZE,
                 "Resource %s has no monitor%s, so the cluster does not notice its failure.",
                 cib_id(primitive->element), purpose->promoted ? " for its primary" : "");
        return true;
    }
    return false;
}

bool primitive_lacks_timeouts(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE])
{
    CLEANUP(text_free) struct text list = {0};
    for (const struct purpose *purpose = purposes; purpose->name; purpose++) {
        const int64_t timeout = advised_timeout(primitive, purpose);
        if (!purpose->recurs && timeout > USUAL_TIMEOUT_S && is_needed(primitive, purpose) &&
            !has_timeout(find_operation(primitive, purpose, NULL)))
            text_printf(&list, "%s%" PRId64 " s for %s", list.length ? ", " : "", timeout,
                        purpose->name);
    }
    snprintf(text, PRIMITIVE_TEXT_SIZE,
             "Resource %.200s has time-outs of %d s, and its agent advises %s.",
             cib_id(primitive->element), USUAL_TIMEOUT_S, text_string(&list));
    return list.length;
}
