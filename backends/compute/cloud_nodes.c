/*
 * Fills in the nodes that Slurm hides. Before version 23.02, Slurm does not show cloud nodes that
 * are powered off.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/compute/compute.h"

const struct compute_node compute_hidden_node = {.state = "unknown+cloud+powered-down",
                                                 .flags = COMPUTE_OFF};

bool compute_is_cloud(const struct compute *compute, const char *name)
{
    const struct conf_node *node = conf_node_find(&compute->drift.pool, name);
    return node && conf_node_is(node, "CLOUD");
}

static bool has_cloud(const struct conf_pool *pool)
{
    for (size_t i = 0; i < pool->node_lines.count; i++)
        if (conf_node_is(&(struct conf_node){.entry = &pool->node_lines.entries[i]}, "CLOUD"))
            return true;
    return false;
}

static void find_names(const char *answer, struct host_names *names)
{
    static const char key[] = "NodeName=";
    char name[256];
    for (const char *at = answer; (at = strstr(at, key)); at += strlen(key)) {
        const char *value = at + strlen(key);
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(value, " \n"), value);
        if (at == answer || at[-1] == '\n')
            host_names_add(names, name);
    }
    host_names_sort(names);
}

char *compute_add_hidden(const struct compute *compute, char *answer)
{
    const struct conf_pool *pool = &compute->drift.pool;
    CLEANUP(host_names_free) struct host_names shown = {0};
    struct text text = {.may_fail = true};
    if (!has_cloud(pool))
        return answer;
    find_names(answer, &shown);
    text_add_string(&text, answer);
    for (size_t i = 0; i < pool->node_count; i++) {
        const struct conf_node *node = &pool->nodes[i];
        uint64_t cores, cpus;
        if (!conf_node_is(node, "CLOUD") || host_names_has(&shown, node->name))
            continue;
        conf_node_size(node->entry, &cores, &cpus);
        text_printf(&text, "\nNodeName=%s\n   NodeAddr=%s CPUTot=%" PRIu64 " State=%s\n",
                    node->name, node->address, cpus, compute_hidden_node.state);
    }
    free(text.failed ? text.data : answer);
    return text.failed ? answer : text_take(&text);
}
