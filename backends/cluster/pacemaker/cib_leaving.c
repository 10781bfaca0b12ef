#include "backends/cluster/pacemaker/cib_leaving.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_stop.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/array.h"
#include "base/string_match.h"

#define MARK "noria-leaving."

/*
 * The seconds added to the stop timeouts, to allow for resources that depend on the removed ones.
 */
#define SPARE_S 120
#define LONGEST_S 1800

/* pacemaker's default timeout for an operation. */
#define USUAL_TIMEOUT "20s"

static const xmlNode *section_of(const xmlDoc *document, const char *name)
{
    return xml_find(xml_find(xmlDocGetRootElement(document), "configuration"), name);
}

/*
 * Return whether a resource has to be stopped before its removal. Fencing devices are exempt,
 * because they must work until the other resources have stopped.
 */
static bool is_service(const xmlNode *resource)
{
    return xml_is(resource, "bundle") ||
           (xml_is(resource, "primitive") &&
            strcmp(xml_value_or(resource, "class", ""), "stonith") != 0);
}

static unsigned stop_seconds(const xmlNode *resource)
{
    const char *timeout = cib_option(section_of(resource->doc, "op_defaults"), "timeout");
    CIB_EACH(operation, xml_find(resource, "operations"))
        if (!strcmp(xml_value_or(operation, "name", ""), "stop"))
            timeout = xml_value_or(operation, "timeout", timeout);
    const int64_t seconds = cib_milliseconds(timeout ? timeout : USUAL_TIMEOUT, false) / 1000;
    return seconds < LONGEST_S ? (unsigned)seconds : LONGEST_S;
}

/*
 * Add to 'absent' the primitives and bundles below 'parent' that the other CIB lacks. Fencing
 * devices are skipped.
 */
static void find_absent(const xmlNode *parent, struct cib *other, struct cib_leaving *absent)
{
    CIB_EACH(resource, parent) {
        if (cib_is_resource(resource))
            find_absent(resource, other, absent);
        if (!is_service(resource))
            continue;
        const xmlNode *found = cib_find(other, cib_id(resource));
        if (found && xmlStrEqual(found->name, resource->name))
            continue;
        if (!absent->names)
            absent->names = allocated(xmlHashCreate(16));
        other->failed |= xmlHashAddEntry(absent->names, BAD_CAST cib_id(resource), absent) != 0;
        absent->seconds += stop_seconds(resource);
    }
}

static xmlNode *add_part(struct cib *cib, xmlNode *parent, const char *tag, const xmlNode *resource)
{
    char id[CIB_ID_SIZE];
    xmlNode *part = cib_add(cib, parent, tag);
    snprintf(id, sizeof(id), MARK "%s.%s", tag, xml_value_or(resource, "id", ""));
    cib_set_new_id(cib, part, id);
    return part;
}

/*
 * Add a meta_attributes set that stops a resource until the given end date. The set also makes the
 * resource managed, to match pacemaker, which stops an orphan even if it was unmanaged.
 */
static void mark(struct cib *cib, xmlNode *resource, const char *end)
{
    static const char *const options[][2] = {{CIB_TARGET_ROLE, "Stopped"}, {"is-managed", "true"}};
    xmlNode *set = add_part(cib, resource, "meta_attributes", resource);
    xmlNode *rule = add_part(cib, set, "rule", resource);
    xmlNode *date = add_part(cib, rule, "date_expression", resource);
    cib_set(cib, set, "score", "INFINITY");
    cib_set(cib, rule, "score", cib->version < CIB_PLAIN_RULES ? "INFINITY" : NULL);
    cib_set(cib, date, "operation", "lt");
    cib_set(cib, date, "end", end);
    for (size_t i = 0; i < COUNT(options); i++) {
        xmlNode *pair = add_part(cib, set, "nvpair", resource);
        cib_set(cib, pair, "name", options[i][0]);
        cib_set(cib, pair, "value", options[i][1]);
    }
}

/*
 * Below `parent`, remove all temporary stop settings that mark() has added earlier. Then add new
 * ones to the resources that `leaving` lists.
 */
static void set_marks(struct cib *cib, const xmlNode *parent, const struct cib_leaving *leaving,
                      const char *end)
{
    CIB_EACH(child, parent) {
        if (cib_is_resource(child)) {
            set_marks(cib, child, leaving, end);
            if (cib_leaving_has(leaving, cib_id(child)))
                mark(cib, child, end);
        } else if (starts_with(xml_value_or(child, "id", ""), MARK)) {
            cib_drop(cib, child);
        }
    }
}

void cib_leaving_unmark(struct cib *cib)
{
    set_marks(cib, section_of(cib->document, "resources"), &(struct cib_leaving){0}, NULL);
}

static bool stops_orphans(const struct cib *cib)
{
    const xmlNode *options = section_of(cib->document, "crm_config");
    return !cib_is_false(cib_option(options, "stop-orphan-resources")) &&
           !cib_is_false(cib_option(options, "stop-removed-resources"));
}

void cib_leaving_mark(struct cib *cib, const xmlDoc *before, long long now,
                      struct cib_leaving *leaving)
{
    struct cib marked;
    struct cib_leaving arriving = {0};
    char end[32];
    cib_leaving_clear(leaving);
    if (xmlHashSize(cib->dropped) && stops_orphans(cib))
        find_absent(section_of(before, "resources"), cib, leaving);
    if (!leaving->names || cib->failed)
        return;
    cib_open(&marked, before);
    find_absent(section_of(cib->document, "resources"), &marked, &arriving);
    leaving->replaced = arriving.names;
    cib_leaving_clear(&arriving);
    leaving->seconds = SPARE_S + (leaving->seconds < LONGEST_S ? leaving->seconds : LONGEST_S);
    const time_t until = (time_t)(now + leaving->seconds + SPARE_S);
    strftime(end, sizeof(end), "%Y-%m-%d %H:%M:%SZ", gmtime_r(&until, &(struct tm){0}));
    set_marks(&marked, section_of(marked.document, "resources"), leaving, end);
    cib_close(cib);
    *cib = marked;
}

bool cib_leaving_has(const struct cib_leaving *leaving, const char *name)
{
    char id[CIB_ID_SIZE];
    if (!name || !leaving->names)
        return false;
    snprintf(id, sizeof(id), "%.*s", (int)strcspn(name, ":"), name);
    return xmlHashLookup(leaving->names, BAD_CAST id);
}

void cib_leaving_clear(struct cib_leaving *leaving)
{
    xmlHashFree(leaving->names, NULL);
    *leaving = (struct cib_leaving){0};
}
