/*
 * Import the rgmanager services of a cluster.conf. Each service is a tree of resources, some of
 * which are references to shared resources.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/string_match.h"
#include "importer/cman/cman.h"

/* The maximum nesting depth of resources. */
#define DEPTH 16

/*
 * A resource-stickiness that keeps a group where it is, but is too small to stop it from moving to
 * a node that it prefers.
 */
#define STAY "1"

/* The state of importing one service. */
struct service {
    const struct cman *cman;
    const xmlNode *rm;
    struct lyd_node *group;
    bool incomplete;
};

/* The state of importing one resource. */
struct resource {
    struct import *import;
    struct place place;
    const xmlNode *element; /* The resource's definition, not a reference to it. */
    struct lyd_node *member;
};

/* Set a parameter of the resource, unless the value is NULL or empty. Return whether it was set. */
static bool set(const struct resource *resource, const char *name, const char *value)
{
    if (value && *value)
        cluster_parameter(resource->import, resource->place, resource->member, name, value);
    return value && *value;
}

static bool copy(const struct resource *resource, const char *attribute, const char *parameter)
{
    return set(resource, parameter, xml_take(resource->element, attribute));
}

/*
 * Return whether a boolean attribute is on. rgmanager's resource agents accept more words for yes
 * than rgmanager itself does.
 */
static bool says_yes(const xmlNode *element, const char *name)
{
    const char *value = xml_take_or(element, name, "");
    return !strcmp(value, "1") || !strcasecmp(value, "yes") || !strcasecmp(value, "on") ||
           !strcasecmp(value, "true");
}

/*
 * Mark an attribute as imported if its value means off. Pacemaker lacks the feature that the
 * attribute controls, so "off" needs no setting there.
 */
static void accept_off(const xmlNode *element, const char *name)
{
    static const char *const words[] = {"", "0", "no", "off", "false"};
    for (size_t i = 0; i < COUNT(words); i++)
        xml_accept(element, name, words[i]);
}

/*
 * Each of the following take_*() functions imports one kind of resource, and returns whether the
 * resource has everything that it needs to start.
 */

static bool take_lvm(const struct resource *resource)
{
    /* Ignore self_fence: pacemaker fences a node anyway if a stop fails there. */
    xml_take(resource->element, "self_fence");
    set(resource, "exclusive", "true");
    return copy(resource, "vg_name", "volgrpname");
}

/*
 * Import the settings that all mounts have. Always set force_unmount: by default, pacemaker's agent
 * kills the processes that use a file system, and rgmanager's agent does not.
 */
static bool take_mount(const struct resource *resource)
{
    set(resource, "force_unmount", says_yes(resource->element, "force_unmount") ? "true" : "false");
    xml_take(resource->element, "self_fence");
    accept_off(resource->element, "quick_status");
    accept_off(resource->element, "no_unmount");
    return copy(resource, "mountpoint", "directory");
}

static bool take_fs(const struct resource *resource)
{
    /* Ignore fsid: it matters only for NFS exports, which are reported as left out. */
    xml_take(resource->element, "fsid");
    if (says_yes(resource->element, "force_fsck"))
        set(resource, "run_fsck", "force");
    copy(resource, "options", "options");
    if (!copy(resource, "fstype", "fstype"))
        import_left(resource->import, resource->place,
                    "%s %s: it has no fstype; add that parameter, which pacemaker's agent needs",
                    resource->element->name, xml_value_or(resource->element, "name", ""));
    return copy(resource, "device", "device") && take_mount(resource);
}

/* Import a network file system, with the defaults of rgmanager's netfs.sh. */
static bool take_netfs(const struct resource *resource)
{
    const char *type = xml_take_or(resource->element, "fstype", "");
    const char *host = xml_take_or(resource->element, "host", "");
    const char *export = xml_take_or(resource->element, "export", "");
    bool cifs = !strcmp(type, "cifs");
    AUTO_FREE char *device = xformat(cifs ? "//%s/%s" : "%s:%s", host, export);
    set(resource, "device", device);
    set(resource, "fstype", *type ? type : "nfs");
    if (!copy(resource, "options", "options"))
        set(resource, "options", cifs ? "guest" : "sync,soft,noac");
    return *host && *export && take_mount(resource);
}

static bool take_ip(const struct resource *resource)
{
    const char *address = xml_take_or(resource->element, "address", "");
    AUTO_FREE char *alone = xstrndup(address, strcspn(address, "/"));
    bool whole = set(resource, "ip", alone);
    if (strchr(address, '/'))
        set(resource, "cidr_netmask", strchr(address, '/') + 1);
    copy(resource, "prefer_interface", "nic");
    accept_off(resource->element, "monitor_link");
    accept_off(resource->element, "sleeptime");
    return whole;
}

static bool take_script(const struct resource *resource)
{
    static const char folders[][20] = {"/etc/init.d/", "/etc/rc.d/init.d/"};
    const char *file = xml_take_or(resource->element, "file", "");
    import_leaf(resource->import, resource->place, resource->member, "class", "service");
    for (size_t i = 0; i < COUNT(folders); i++) {
        const char *name = after_prefix(file, folders[i]);
        if (name && !strchr(name, '/'))
            return import_leaf(resource->import, resource->place, resource->member, "type", name);
    }
    return false;
}

/* Kinds of resources, in the order in which rgmanager starts the children of a service. */
static const struct kind {
    const char *name;
    /*
     * The name of the OCF resource agent, in the provider "heartbeat". NULL if take() sets the
     * agent.
     */
    const char *type;
    bool (*take)(const struct resource *resource);
    const char *interval; /* The monitor interval, in seconds. */
} kinds[] = {
    {"lvm", "LVM", take_lvm, "30"},
    {"fs", "Filesystem", take_fs, "60"},
    {"clusterfs", "Filesystem", take_fs, "60"},
    {"netfs", "Filesystem", take_netfs, "60"},
    {"ip", "IPaddr2", take_ip, "20"},
    {"script", NULL, take_script, "30"},
};

#define KINDS COUNT(kinds)

/* Return the index of an element's kind in kinds[], or KINDS if the kind is unknown. */
static size_t kind_of(const xmlNode *element)
{
    size_t kind = 0;
    while (kind < KINDS && !xml_is(element, kinds[kind].name))
        kind++;
    return kind;
}

static void leave(struct service *service, const xmlNode *element, const char *why)
{
    xml_leave(&service->cman->file, element, why);
    service->incomplete = true;
}

static void take_resource(struct service *service, const xmlNode *element, const struct kind *kind)
{
    struct import *import = service->cman->file.import;
    struct place place = xml_place(&service->cman->file, element);
    bool shared = xml_is_marked(element);
    const char *own = xml_take_or(element, "name", xml_value_or(element, "address", ""));
    AUTO_FREE char *name = cluster_new_name(import, kind->name, own);
    struct lyd_node *member = import_entry(import, place, service->group, "member", name, NULL);
    if (!member || !kind->take(&(struct resource){import, place, element, member})) {
        leave(service, element,
              kind->type ? "it lacks an attribute that it needs; add a resource for it"
                         : "it is no script in /etc/init.d; add a resource for it");
        lyd_free_tree(member);
        return;
    }
    if (kind->type) {
        import_leaf(import, place, member, "provider", "heartbeat");
        import_leaf(import, place, member, "type", kind->type);
    }
    import_entry(import, place, member, "operation", "monitor", kind->interval);
    if (shared)
        import_left(import, place,
                    "%s %s: each service that refers to it gets a copy, and stops it for the "
                    "others on its node; make it a clone",
                    element->name, own);
}

static const xmlNode *resolve(const struct service *service, const xmlNode *element)
{
    const char *name = xml_value(element, "ref");
    const xmlNode *one = xml_first(xml_find(service->rm, "resources"));
    if (!name)
        return element;
    for (xml_take(element, "ref"); one; one = xml_next(one)) {
        const char *own = xml_value(one, "name");
        if (xml_is(one, (const char *)element->name) &&
            !strcmp(own ? own : xml_value_or(one, "address", ""), name))
            return one;
    }
    return NULL;
}

/*
 * Return a resource's position in the start order of its siblings. In a service, the order is that
 * of kinds[]. Inside another resource, file systems nested in a file system start first, and the
 * rest in file order.
 */
static size_t rank_of(const xmlNode *child)
{
    const xmlNode *parent = child->parent;
    if (xml_is(parent, "service"))
        return kind_of(child);
    bool mounts = (xml_is(parent, "fs") || xml_is(parent, "clusterfs")) &&
                  (xml_is(child, "fs") || xml_is(child, "clusterfs"));
    return mounts ? 0 : KINDS;
}

/*
 * Import the resources below an element, in the order in which they start. Nested resources start
 * after their parent. An <action> element is not a resource.
 */
static void take_tree(struct service *service, const xmlNode *parent, unsigned depth)
{
    for (size_t rank = 0; rank <= KINDS; rank++)
        for (const xmlNode *one = xml_first(parent); one; one = xml_next(one)) {
            if (rank_of(one) != rank || xml_is(one, "action"))
                continue;
            if (depth == DEPTH) {
                leave(service, one, "it is in too many other resources");
                continue;
            }
            const xmlNode *whole = resolve(service, one);
            if (whole && kind_of(one) < KINDS)
                take_resource(service, whole, &kinds[kind_of(one)]);
            else if (whole)
                leave(service, whole, "Noria does not know its agent; add a resource for it");
            else
                leave(service, one, "there is no resource of this name");
            accept_off(one, "__independent_subtree");
            take_tree(service, one, depth + 1);
        }
}

/*
 * Import a failover domain as location constraints. A domain lists the nodes that a service
 * prefers, possibly in order, or the only nodes that may run it.
 */
static void take_domain(const struct service *service, const xmlNode *domain, const char *group)
{
    const struct cman *cman = service->cman;
    struct import *import = cman->file.import;
    const xmlNode *node = xml_first(xml_find(cman->root, "clusternodes"));
    bool ordered = cman_is_on(domain, "ordered", "0");
    bool restricted = cman_is_on(domain, "restricted", "0");
    xml_take(domain, "name");
    for (; node; node = xml_next(node)) {
        const char *name = xml_value_or(node, "name", "");
        const xmlNode *member = cman_find(domain, "failoverdomainnode", name);
        long priority = strtol(xml_take_or(member, "priority", "0"), NULL, 10);
        char score[32];
        if (priority < 1 || priority > 100)
            priority = 0; /* like rgmanager, treat an invalid priority as 0 */
        snprintf(score, sizeof(score), "%ld", ordered ? (101 - priority) * 1000 : 100000);
        if (xml_take(member, "name"))
            cluster_prefer(import, xml_place(&cman->file, member), group, name, score);
        else if (restricted && xml_is(node, "clusternode"))
            cluster_prefer(import, xml_place(&cman->file, domain), group, name, "-INFINITY");
    }
}

static void take_policy(const struct service *service, const xmlNode *element, const char *group)
{
    static const char *const switches[] = {"exclusive",          "hardrecovery", "nfslock",
                                           "nfs_client_cache",   "max_restarts", "priority",
                                           "restart_expire_time"};
    const struct cman *cman = service->cman;
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, element);
    const char *name = xml_take(element, "domain");
    const xmlNode *domain =
        name ? cman_find(xml_find(service->rm, "failoverdomains"), "failoverdomain", name) : NULL;
    if (domain)
        take_domain(service, domain, group);
    else if (name)
        import_left(import, place, "service %s: there is no failoverdomain %s", group, name);
    cluster_option(import, place, service->group, "resource-stickiness",
                   cman_is_on(domain, "nofailback", "0") ? "INFINITY" : STAY);
    if (!strcasecmp(xml_value_or(element, "recovery", ""), "relocate"))
        cluster_option(import, place, service->group, "migration-threshold", "1");
    xml_accept(element, "recovery", "relocate");
    xml_accept(element, "recovery", "restart");
    for (size_t i = 0; i < COUNT(switches); i++)
        accept_off(element, switches[i]);
}

static void take_service(const struct cman *cman, const xmlNode *rm, const xmlNode *element)
{
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, element);
    struct service service = {.cman = cman, .rm = rm};
    AUTO_FREE char *name = cluster_new_name(import, xml_take_or(element, "name", "service"), "");
    service.group = import_entry(import, place, cman->top, "group", name, NULL);
    if (service.group) {
        take_tree(&service, element, 0);
        take_policy(&service, element, name);
    }
    if (service.group && (!cman_is_on(element, "autostart", "1") || service.incomplete))
        cluster_option(import, place, service.group, "target-role", "Stopped");
    if (service.incomplete)
        import_left(import, place,
                    "service %s: it is incomplete, so it stays stopped; add the missing resources, "
                    "and then delete its option target-role",
                    name);
}

void cman_services(const struct cman *cman, const xmlNode *rm)
{
    xml_enter(xml_mark(rm), "resources");
    xml_enter(rm, "failoverdomains");
    for (const xmlNode *one = xml_first(rm); one; one = xml_next(one))
        if (xml_is(one, "service"))
            take_service(cman, rm, one);
}
