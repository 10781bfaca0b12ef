/*
 * Finding and changing values by their names.
 */
#include "backends/cluster/pacemaker/cib_pairs.h"

#include <stdio.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib_value.h"

const char *cib_pair_name(const xmlNode *pair)
{
    return xml_value_or(pair, "name", xml_value_or(cib_resolve(pair), "name", ""));
}

const char *cib_pair_value(const xmlNode *pair)
{
    return pair ? xml_value(cib_resolve(pair), "value") : NULL;
}

static bool counts(struct cib_sets sets, const xmlNode *set)
{
    const char *id = xml_value(set, "id");
    return xml_is(set, sets.kind) && !xml_find(cib_resolve(set), "rule") &&
           !(id && sets.apart && xmlHashLookup(sets.apart, BAD_CAST id));
}

static bool is_named(const xmlNode *pair, const char *name)
{
    return xml_is(pair, "nvpair") && !strcmp(cib_pair_name(pair), name);
}

static long rank(const xmlNode *set)
{
    return strcmp(xml_value_or(set, "id", ""), CIB_OPTION_SET) ? cib_score(xml_value(set, "score"))
                                                               : CIB_INFINITY + 1;
}

/* Among sets with equal scores, the last set wins. Within a set, the first pair wins. */
xmlNode *cib_pairs_find(struct cib_sets sets, const char *name)
{
    xmlNode *found = NULL;
    CIB_EACH(set, sets.owner) {
        if (!counts(sets, set) || (found && rank(cib_resolve(set)) < rank(found->parent)))
            continue;
        CIB_EACH(pair, cib_resolve(set)) {
            if (is_named(pair, name) && cib_pair_value(pair)) {
                found = pair;
                break;
            }
        }
    }
    return found;
}

const char *cib_option(const xmlNode *owner, const char *name)
{
    bool of_cluster = owner && xml_is(owner, "crm_config");
    struct cib_sets sets = {owner, of_cluster ? "cluster_property_set" : "meta_attributes", NULL};
    return cib_pair_value(cib_pairs_find(sets, name));
}

/*
 * Set the value of all nvpairs with this name, or remove them if value is NULL.
 * @return Whether there were any such pairs.
 */
static bool change_all(struct cib *cib, struct cib_sets sets, const char *name, const char *value)
{
    bool any = false;
    CIB_EACH(set, sets.owner) {
        bool has = false;
        CIB_EACH(pair, counts(sets, set) ? cib_resolve(set) : NULL)
            has = has || is_named(pair, name);
        CIB_EACH(pair, has ? cib_unshare(cib, set) : NULL) {
            if (is_named(pair, name) && value)
                cib_set(cib, cib_unshare(cib, pair), "value", value);
            else if (is_named(pair, name))
                cib_drop(cib, pair);
        }
        any = any || has;
    }
    return any;
}

/*
 * Return the set to add a new pair to, creating one if needed. A new set is placed first, so that
 * the sets with a rule take precedence over it.
 */
static xmlNode *find_room(struct cib *cib, struct cib_sets sets, const char *id)
{
    xmlNode *owner = (xmlNode *)sets.owner, *found = NULL, *first = NULL;
    CIB_EACH(set, owner) {
        const char *own = xml_value(set, "id");
        if (!first && xml_is(set, sets.kind))
            first = set;
        if (own && counts(sets, set) && (!strcmp(own, id) || (!found && !rank(set))))
            found = set;
    }
    if (found)
        return found;
    found = cib_add(cib, owner, sets.kind);
    cib_set_new_id(cib, found, id);
    if (first)
        cib_move(found, owner, first);
    return found;
}

xmlNode *cib_pairs_set(struct cib *cib, struct cib_sets sets, const char *set_id, const char *name,
                       const char *value)
{
    char id[CIB_ID_SIZE];
    if (change_all(cib, sets, name, value))
        return cib_pairs_find(sets, name);
    snprintf(id, sizeof(id), "%s%s-%s", xml_is(sets.owner, "node") ? "nodes-" : "",
             xml_value_or(sets.owner, "id", "options"), sets.kind);
    xmlNode *pair = cib_add(cib, find_room(cib, sets, set_id ? set_id : id), "nvpair");
    snprintf(id, sizeof(id), "%s-%s", xml_value_or(pair->parent, "id", "set"), name);
    cib_set_new_id(cib, pair, id);
    cib_set(cib, pair, "name", name);
    cib_set(cib, pair, "value", value);
    return pair;
}

void cib_pairs_remove(struct cib *cib, struct cib_sets sets, const char *name)
{
    change_all(cib, sets, name, NULL);
}
