#include "backends/cluster/pacemaker/cib_stamp.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "base/hash_table.h"

#define STAMP_SIZE 17

/*
 * Return the digest of a subtree. The children's digests are summed, so that the result does not
 * depend on the sequence of siblings, which may differ between group members. A node's position
 * counts only in YANG lists that are "ordered-by user".
 */
static uint64_t digest_of(const struct lyd_node *node, uint64_t place)
{
    const char *value = lyd_get_value(node);
    uint64_t sum = place, ordered = 0;
    for (const struct lyd_node *child = lyd_child(node); child; child = child->next)
        if (!(child->flags & LYD_DEFAULT))
            sum += digest_of(child, lysc_is_userordered(child->schema) ? ++ordered : 0);
    return hash_text(hash_text(sum, LYD_NAME(node)), value ? value : "");
}

static void make_stamp(const struct snapshot *configuration, char stamp[STAMP_SIZE])
{
    const struct unit *unit = NULL;
    bool counts = false;
    uint64_t sum = 0;
    for (size_t i = 0; i < configuration->count; i++) {
        const struct entry *entry = configuration->entries[i];
        if (entry->unit != unit)
            counts = cib_has(entry->unit);
        unit = entry->unit;
        sum += counts ? digest_of(entry->node, 0) : 0;
    }
    snprintf(stamp, STAMP_SIZE, "%016" PRIx64, sum);
}

void cib_stamp(struct cib *cib, const struct snapshot *configuration)
{
    const struct cib_sets sets = {xml_find(cib->configuration, "crm_config"),
                                  "cluster_property_set", NULL};
    char stamp[STAMP_SIZE];
    make_stamp(configuration, stamp);
    if (sets.owner)
        cib_pairs_set(cib, sets, CIB_OPTION_SET, CIB_STAMP, stamp);
}

bool cib_has_stamp(const struct cib *cib, const struct snapshot *configuration)
{
    const char *found = cib_option(xml_find(cib->configuration, "crm_config"), CIB_STAMP);
    char stamp[STAMP_SIZE];
    make_stamp(configuration, stamp);
    return found && !strcmp(found, stamp);
}
