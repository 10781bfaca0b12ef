/*
 * What keepalived has found of the things that are tracked.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "backends/vrrp/model/generate.h"
#include "backends/vrrp/objects.h"
#include "base/array.h"

/* Results, as yang/noria-vrrp.yang numbers them. */
enum { NOT_RUN = 1, FAILED_RUN, SUCCEEDED };

static int compare(const void *a, const void *b)
{
    const struct vrrp_object *first = a, *second = b;
    return first->kind == second->kind ? strcmp(first->name, second->name)
                                       : (int)first->kind - (int)second->kind;
}

struct vrrp_object *vrrp_object_find(const struct vrrp_states *states, enum vrrp_kind kind,
                                     const char *name)
{
    struct vrrp_object wanted = {.kind = kind};
    strncpy(wanted.name, name, sizeof(wanted.name) - 1);
    return states->object_count
               ? bsearch(&wanted, states->objects, states->object_count, sizeof(wanted), compare)
               : NULL;
}

/* The record has the lines of one object together. */
static struct vrrp_object *make(struct vrrp_states *states, enum vrrp_kind kind, const char *name)
{
    struct vrrp_object *object =
        states->object_count ? &states->objects[states->object_count - 1] : NULL;
    if (object && object->kind == kind && !strcmp(object->name, name))
        return object;
    array_grow(&states->objects, states->object_count, &states->object_room,
               sizeof(*states->objects));
    object = &states->objects[states->object_count++];
    *object = (struct vrrp_object){.kind = kind, .number = kind == VRRP_KIND_SCRIPT};
    strncpy(object->name, name, sizeof(object->name) - 1);
    return object;
}

/*
 * While no master was heard, version 2.3 has "(none)" for its address, and older ones have what
 * they printed last; its priority is 0 in all of them.
 */
static void take_master(struct vrrp_states *states, const char *name, const char *field,
                        const char *value)
{
    const bool address = !strcmp(field, "Master router");
    if (!address && (strcmp(field, "Master priority") != 0 || strcmp(value, "0") != 0))
        return;
    struct vrrp_item *item = vrrp_states_find(states, false, name, false);
    if (!item)
        return;
    item->due |= item->state == VRRP_BACKUP && strcmp(item->master, address ? value : "") != 0;
    memset(item->master, 0, sizeof(item->master));
    if (address)
        strncpy(item->master, value, sizeof(item->master) - 1);
}

static void take(enum vrrp_kind kind, const char *name, const char *field, const char *value,
                 void *arg)
{
    struct vrrp_states *states = arg;
    if (kind == VRRP_KIND_INSTANCE) {
        take_master(states, name, field, value);
        return;
    }
    struct vrrp_object *object = make(states, kind, name);
    if (kind == VRRP_KIND_SCRIPT && !strcmp(field, "Init state"))
        object->untried = !strncmp(value, "INIT", strlen("INIT"));
    else if (kind == VRRP_KIND_SCRIPT && !strcmp(field, "Status"))
        object->number = !strcmp(value, "GOOD")  ? SUCCEEDED
                         : !strcmp(value, "BAD") ? FAILED_RUN
                                                 : NOT_RUN;
    else if ((kind == VRRP_KIND_FILE && !strcmp(field, "Status")) ||
             (kind == VRRP_KIND_PROCESS && !strcmp(field, "Current processes")))
        object->number = (int)strtol(value, NULL, 10);
    else if (kind == VRRP_KIND_PROCESS && !strcmp(field, "Have quorum"))
        object->met = !strcmp(value, "true");
    else if (kind == VRRP_KIND_BFD && !strncmp(field, "Bfd is ", 7))
        object->number = !strcmp(field + 7, "up");
}

void vrrp_states_take_record(struct vrrp_states *states, const char *text, size_t length)
{
    uv_mutex_lock(&states->lock);
    states->object_count = 0;
    vrrp_record_read(text, length, take, states);
    if (states->object_count)
        qsort(states->objects, states->object_count, sizeof(*states->objects), compare);
    uv_mutex_unlock(&states->lock);
}

bool vrrp_object_works(const struct vrrp_object *object)
{
    return object->kind == VRRP_KIND_SCRIPT    ? object->number == SUCCEEDED
           : object->kind == VRRP_KIND_PROCESS ? object->met
                                               : object->number;
}

/* For readers. */

static void add_result(struct lyd_node *node, const struct vrrp_object *object)
{
    static const char *const names[] = {"not-run", "not-run", "failed", "succeeded"};
    state_add(node, "result", names[object->number]);
}

static void add_value(struct lyd_node *node, const struct vrrp_object *object)
{
    char text[16];
    snprintf(text, sizeof(text), "%d", object->number);
    state_add(node, "value", text);
}

static void add_running(struct lyd_node *node, const struct vrrp_object *object)
{
    state_add_number(node, "running", (uint64_t)object->number);
    state_add_flag(node, "quorum-met", object->met);
}

static void add_up(struct lyd_node *node, const struct vrrp_object *object)
{
    state_add_flag(node, "up", object->number);
}

void vrrp_objects_add(const struct vrrp_states *states, const struct entry *entry,
                      struct lyd_node *node)
{
    static const struct {
        const char *path;
        enum vrrp_kind kind;
        void (*add)(struct lyd_node *node, const struct vrrp_object *object);
    } lists[] = {{VRRP_TOP "/script", VRRP_KIND_SCRIPT, add_result},
                 {VRRP_TOP "/file", VRRP_KIND_FILE, add_value},
                 {VRRP_TOP "/process", VRRP_KIND_PROCESS, add_running},
                 {VRRP_TOP "/bfd-session", VRRP_KIND_BFD, add_up}};
    for (size_t i = 0; i < COUNT(lists); i++) {
        if (strcmp(entry->unit->path, lists[i].path) != 0)
            continue;
        const struct vrrp_object *object =
            vrrp_object_find(states, lists[i].kind, leaf_value(node, "name"));
        if (object)
            lists[i].add(node, object);
    }
}
