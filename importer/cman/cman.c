/*
 * Import the cluster.conf(5) of CMAN and rgmanager as a corosync and pacemaker cluster.
 */
#include "importer/cman/cman.h"

#include <stdlib.h>
#include <string.h>

/*
 * CMAN's default totem token timeout, in milliseconds. It is set explicitly because corosync's
 * default differs.
 */
#define TOKEN "10000"

/*
 * Return the reason why an element or one of its attributes is not imported, or NULL if there is no
 * specific reason.
 */
static const char *explain(const xmlNode *element, const char *attribute)
{
    static const char *const reasons[][3] = {
        {"logging", "", "corosync and pacemaker log to syslog"},
        {"fence_daemon", "", "pacemaker's option 'startup-fencing' is like its delays"},
        {"quorumd", "",
         "Noria has no quorum disk; a quorum device or a third node decides as well"},
        {"dlm", "", "the lock manager reads dlm.conf"},
        {"gfs_controld", "", "the lock manager reads dlm.conf"},
        {"fence_xvmd", "", "fence_virtd has its place"},
        {"uidgid", "", "programs of other users have no part in the cluster"},
        {"vm", "", "add a resource of the type VirtualDomain for it"},
        {"fencedevice", "", "it fences no node"},
        {"failoverdomain", "", "no service that is carried over has it"},
        {"failoverdomainnode", "", "there is no clusternode of this name"},
        {"cman", "transport", "it becomes knet"},
        {"cman", "expected_votes", "the votes of the nodes are what is expected"},
        {"cman", "keyfile", "a key is not copied; give the cluster a new one: totem/key"},
        {"totem", "keyfile", "a key is not copied; give the cluster a new one: totem/key"},
        {"service", "recovery", "a service that fails is started again"},
    };
    for (size_t i = 0; i < COUNT(reasons); i++)
        if (xml_is(element, reasons[i][0]) && !strcmp(attribute ? attribute : "", reasons[i][1]))
            return reasons[i][2];
    return !attribute && xml_is(element->parent, "resources")
               ? "no service that is carried over has it"
               : NULL;
}

bool cman_is_on(const xmlNode *element, const char *name, const char *otherwise)
{
    return strtol(xml_take_or(element, name, otherwise), NULL, 10) != 0;
}

const xmlNode *cman_find(const xmlNode *parent, const char *kind, const char *name)
{
    const xmlNode *one = xml_first(parent);
    while (one && (!xml_is(one, kind) || strcmp(xml_value_or(one, "name", ""), name) != 0))
        one = xml_next(one);
    return one;
}

static void take_text(char **text, const xmlNode *element, const char *name)
{
    const char *value = xml_take(element, name);
    if (value)
        cluster_set(text, value);
}

/* Import the cluster's nodes, and return the sum of their votes. */
static long take_nodes(const struct cman *cman)
{
    struct cluster_nodes nodes = {0};
    const xmlNode *one = xml_first(xml_enter(cman->root, "clusternodes"));
    for (; one; one = xml_next(one)) {
        if (!xml_is(one, "clusternode"))
            continue;
        struct cluster_node *node = cluster_add_node(&nodes, xml_place(&cman->file, one));
        take_text(&node->name, one, "name");
        take_text(&node->addresses[0], one, "name");
        take_text(&node->id, one, "nodeid");
        take_text(&node->votes, one, "votes");
        take_text(&node->addresses[1], xml_find(one, "altname"), "name");
    }
    long votes = cluster_count_votes(&nodes);
    if (nodes.count)
        cluster_make_nodes(cman->file.import, &nodes);
    return votes;
}

static void take_membership(const struct cman *cman)
{
    struct import *import = cman->file.import;
    const xmlNode *cluster = xml_enter(cman->root, "cman"), *totem = xml_enter(cman->root, "totem");
    const char *name = xml_take(cman->root, "name");
    import_leaf(import, xml_place(&cman->file, cman->root), cman->top, "name", name);
    if (name)
        xml_accept(cman->root, "alias", name);
    /* Ignore config_version, which only counts the edits of the file. */
    xml_take(cman->root, "config_version");
    import_leaf(import, xml_place(&cman->file, totem ? totem : cman->root), cman->top,
                "totem/token", xml_take_or(totem, "token", TOKEN));
    bool pair = cman_is_on(cluster, "two_node", "0");
    if (pair)
        import_leaf(import, xml_place(&cman->file, cluster), cman->top, "quorum/two-node", "true");
    long votes = take_nodes(cman);
    AUTO_FREE char *expected = xformat("%ld", pair ? 1 : votes);
    xml_accept(cluster, "expected_votes", expected);
}

void import_cman(struct import *import, const char *text, const char *file)
{
    struct cman cman = {0};
    cman.root = xml_open(&cman.file, import, text, file, "cluster");
    if (cman.root) {
        cman.top = cluster_top(import, xml_place(&cman.file, cman.root));
        take_membership(&cman);
        cman_fencing(&cman);
        for (const xmlNode *one = xml_first(cman.root); one; one = xml_next(one))
            if (xml_is(one, "rm"))
                cman_services(&cman, one);
        xml_list_unread(&cman.file, cman.root, explain);
    }
    xml_close(&cman.file);
}
