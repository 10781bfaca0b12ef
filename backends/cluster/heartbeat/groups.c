/*
 * Comparing groups of resources.
 */
#include "backends/cluster/heartbeat/groups.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/heartbeat/haresources.h"
#include "base/array.h"
#include "base/file.h"

#define LARGEST ((size_t)1 << 20)

char *heartbeat_read(const char *folder, const char *name)
{
    char path[512];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return file_read_at(AT_FDCWD, path, LARGEST, NULL);
}

/* The context of add(): the list to extend, and the source of the scripts. */
struct reading {
    struct heartbeat_groups *groups;
    const struct heartbeat_files *files;
};

/*
 * Return the text of a resource's script, which the caller frees, or NULL if there is no such
 * script.
 */
static char *read_script(const struct heartbeat_files *files, const char *name)
{
    for (size_t i = 0; files && i < files->script_count; i++)
        if (!strcmp(files->scripts[i].name, name))
            return xstrdup(files->scripts[i].text);
    return files || strpbrk(name, "/:") ? NULL : heartbeat_read(HEARTBEAT_SCRIPTS, name);
}

static void add(void *arg, const struct haresource *resource)
{
    struct reading *reading = arg;
    struct heartbeat_groups *groups = reading->groups;
    if (resource->name == resource->group) {
        const struct heartbeat_group first = {xstrdup(resource->node), xstrdup(resource->name),
                                              NULL};
        ARRAY_APPEND(groups->groups, groups->count, groups->room, first);
    }
    struct heartbeat_group *group = &groups->groups[groups->count - 1];
    AUTO_FREE char *script = read_script(reading->files, resource->name), *former = group->text;
    group->text = xformat("%s %s\n%s", former ? former : "", resource->name, script ? script : "");
}

struct heartbeat_groups heartbeat_groups_read(const char *haresources,
                                              const struct heartbeat_files *files)
{
    struct heartbeat_groups groups = {0};
    AUTO_FREE char *copy = xstrdup(haresources ? haresources : "");
    haresources_each(copy, add, &(struct reading){&groups, files});
    return groups;
}

bool heartbeat_groups_have(const struct heartbeat_groups *groups,
                           const struct heartbeat_group *group)
{
    for (size_t i = 0; i < groups->count; i++)
        if (!strcmp(groups->groups[i].node, group->node) &&
            !strcmp(groups->groups[i].text, group->text))
            return true;
    return false;
}

bool heartbeat_groups_equal(const struct heartbeat_groups *a, const struct heartbeat_groups *b)
{
    bool equal = a->count == b->count;
    for (size_t i = 0; i < a->count && equal; i++)
        equal = heartbeat_groups_have(b, &a->groups[i]);
    return equal;
}

void heartbeat_groups_free(struct heartbeat_groups *groups)
{
    for (size_t i = 0; i < groups->count; i++) {
        free(groups->groups[i].node);
        free(groups->groups[i].key);
        free(groups->groups[i].text);
    }
    free(groups->groups);
    *groups = (struct heartbeat_groups){0};
}
