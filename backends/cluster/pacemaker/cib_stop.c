/*
 * The nvpair of an operator's stop has an ID such as "noria-stop.own.Started.web". The ID says
 * whether the stop is for the resource itself ("own") or inherited from its container ("all"). Then
 * come the previous target-role and the resource's name. A time-limited stop has its expiry after
 * the role: "noria-stop.own.Started-1798282800.web".
 */
#include "backends/cluster/pacemaker/cib_stop.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/array.h"
#include "base/string_match.h"

#define OWN "noria-stop.own."
#define INHERITED "noria-stop.all."

static struct cib_sets options_of(const xmlNode *resource)
{
    return (struct cib_sets){resource, "meta_attributes", NULL};
}

static bool is_stopped(const char *role)
{
    return role && !strcasecmp(role, "Stopped");
}

static bool is_marked(const xmlNode *pair, const char *mark)
{
    return is_stopped(cib_pair_value(pair)) && starts_with(xml_value_or(pair, "id", ""), mark);
}

bool cib_stop_is_order(const xmlNode *pair)
{
    return is_marked(pair, OWN) || is_marked(pair, INHERITED);
}

/* Return the role name that a text begins with, as a static string, or NULL. */
static const char *known_role(const char *text)
{
    static const char *const roles[] = {"Started", "Stopped", "Promoted", "Unpromoted"};
    for (size_t i = 0; text && i < COUNT(roles); i++)
        if (!strncasecmp(cib_role(text), roles[i], strlen(roles[i])))
            return roles[i];
    return NULL;
}

const char *cib_stop_hidden(const xmlNode *pair)
{
    return known_role(xml_value(pair, "id") + strlen(OWN));
}

/*
 * Return the expiry time that is encoded in the nvpair ID of an operator's stop, in seconds since
 * 1970, or 0 if the stop has no expiry.
 */
static long long end_of(const xmlNode *pair)
{
    const char *behind = strpbrk(xml_value(pair, "id") + strlen(OWN), "-.");
    return behind && *behind == '-' ? strtoll(behind + 1, NULL, 10) : 0;
}

static void set_mark(struct cib *cib, xmlNode *pair, const char *mark, const char *role,
                     long long end)
{
    char id[CIB_ID_SIZE], time[24] = "";
    if (end)
        snprintf(time, sizeof(time), "-%lld", end);
    snprintf(id, sizeof(id), "%s%s%s.%s", mark, known_role(role) ? known_role(role) : "none", time,
             xml_value_or(pair->parent->parent, "id", ""));
    cib_set_new_id(cib, pair, id);
}

void cib_stop_hide(struct cib *cib, xmlNode *pair, const char *role)
{
    set_mark(cib, pair, is_marked(pair, OWN) ? OWN : INHERITED, role, end_of(pair));
}

const xmlNode *cib_stop_cause(const xmlNode *resource)
{
    for (; cib_is_resource(resource); resource = resource->parent) {
        const char *role = cib_option(resource, CIB_TARGET_ROLE);
        if (role)
            return is_stopped(role) ? resource : NULL;
    }
    return NULL;
}

static void stop(struct cib *cib, xmlNode *resource, const char *mark, long long end)
{
    xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    const char *role =
        cib_stop_is_order(pair) ? cib_stop_hidden(pair) : known_role(cib_pair_value(pair));
    pair = cib_pairs_set(cib, options_of(resource), NULL, CIB_TARGET_ROLE, "Stopped");
    set_mark(cib, pair, mark, role, end);
}

static void restore(struct cib *cib, xmlNode *resource, xmlNode *pair)
{
    char id[CIB_ID_SIZE];
    const char *role = cib_stop_hidden(pair);
    if (!role) {
        cib_pairs_remove(cib, options_of(resource), CIB_TARGET_ROLE);
        return;
    }
    snprintf(id, sizeof(id), "%s-" CIB_TARGET_ROLE, xml_value_or(pair->parent, "id", "set"));
    cib_set_new_id(cib, pair, id);
    cib_pairs_set(cib, options_of(resource), NULL, CIB_TARGET_ROLE, role);
}

static void spread(struct cib *cib, xmlNode *resource, bool ordered)
{
    xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    bool own = is_marked(pair, OWN);
    if (ordered && pair && !is_stopped(cib_pair_value(pair)))
        stop(cib, resource, INHERITED, 0);
    else if (!ordered && is_marked(pair, INHERITED))
        restore(cib, resource, pair);
    CIB_EACH(member, resource)
        if (cib_is_resource(member))
            spread(cib, member, ordered || own);
}

void cib_stop_spread(struct cib *cib, xmlNode *resource)
{
    while (cib_is_resource(resource->parent))
        resource = resource->parent;
    spread(cib, resource, false);
}

void cib_stop_begin(struct cib *cib, xmlNode *resource, long long end, bool yields)
{
    const xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    if (!yields || !is_marked(pair, OWN) || (end_of(pair) && end_of(pair) < end))
        stop(cib, resource, OWN, end);
    cib_stop_spread(cib, resource);
}

long long cib_stop_until(const xmlNode *resource)
{
    const xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    return is_marked(pair, OWN) ? end_of(pair) : 0;
}

void cib_stop_expire(struct cib *cib, xmlNode *resource, long long now)
{
    xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    if (is_marked(pair, OWN) && end_of(pair) && end_of(pair) <= now)
        restore(cib, resource, pair);
}

void cib_stop_end(struct cib *cib, xmlNode *resource, long long end)
{
    xmlNode *pair = cib_pairs_find(options_of(resource), CIB_TARGET_ROLE);
    if (is_marked(pair, OWN) && (!end || end == end_of(pair)))
        restore(cib, resource, pair);
    cib_stop_spread(cib, resource);
}
