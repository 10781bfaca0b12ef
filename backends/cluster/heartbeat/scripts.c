/*
 * Generates the script of a resource, which Heartbeat's ResourceManager calls with start, stop or
 * status. The output of status contains the word "running" only if the resource runs.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "backends/cluster/heartbeat/files.h"
#include "base/array.h"
#include "distribution.h"

#define OCF NORIA_OCF_ROOT "/resource.d"
#define WORD "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

/*
 * How the resource agent of each class is called. %s stands for the agent's type. If `agent` is an
 * absolute path, that file must exist.
 */
static const struct {
    const char *class, *agent, *status, *other;
} classes[] = {
    {"ocf", OCF "/%s", "\"$agent\" monitor", "\"$agent\" \"$1\""},
    {"lsb", "/etc/init.d/%s", "\"$agent\" status", "\"$agent\" \"$1\""},
    {"service", "%s", "service \"$agent\" status", "service \"$agent\" \"$1\""},
    {"systemd", "%s", "systemctl is-active --quiet \"$agent\"", "systemctl \"$1\" \"$agent\""},
};

/*
 * Write a user's text as a shell word in single quotes, followed by a newline. Inside single
 * quotes, only the quote character needs escaping.
 */
static void put_quoted(FILE *stream, const char *text)
{
    fputc('\'', stream);
    for (; *text; text++)
        if (*text == '\'')
            fputs("'\\''", stream);
        else
            fputc(*text, stream);
    fputs("'\n", stream);
}

static enum outcome refuse_at(const struct lyd_node *node, struct error *err, const char *message)
{
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    enum outcome outcome = refuse(err, TAG_OPERATION_NOT_SUPPORTED, path, "%s", message);
    free(path);
    return outcome;
}

static enum outcome put_parameters(const struct lyd_node *resource, FILE *stream, struct error *err)
{
    const struct lyd_node *child;
    LY_LIST_FOR(lyd_child(resource), child)
    {
        const char *list = child->schema->name;
        if (strcmp(list, "parameter") != 0 && strcmp(list, "secret") != 0)
            continue;
        const char *name = leaf_value(child, "name");
        if (name[strspn(name, WORD)])
            return refuse_at(child, err, "An agent gets no parameter of such a name.");
        fprintf(stream, "export OCF_RESKEY_%s=", name);
        put_quoted(stream, leaf_value(child, "value"));
    }
    return DONE;
}

static enum outcome put_script(const struct lyd_node *resource, FILE *stream, struct error *err)
{
    const char *class = leaf_value(resource, "class"), *type = leaf_value(resource, "type");
    const char *provider = leaf_value(resource, "provider");
    char name[512], agent[600];
    size_t i = 0, count = COUNT(classes);
    while (i < count && (!class || strcmp(classes[i].class, class) != 0))
        i++;
    if (!type)
        return refuse_at(resource, err, "Heartbeat has no templates: write the resource out.");
    if (i == count)
        return refuse_at(resource, err, "The agent does not configure fencing for Heartbeat.");
    if (type[strspn(type, WORD ".@-")] || strchr(".-", *type))
        return refuse_at(resource, err, "The type is no name of an agent.");
    snprintf(name, sizeof(name), "%s%s%s",
             i          ? ""
             : provider ? provider
                        : "heartbeat",
             i ? "" : "/", type);
    snprintf(agent, sizeof(agent), classes[i].agent, name);
    if (*agent == '/' && access(agent, X_OK))
        return refuse_at(resource, err, "This node does not have the agent of the resource.");
    fputs("#!/bin/sh\n" HEARTBEAT_MARK "export OCF_ROOT=" NORIA_OCF_ROOT
          " OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=0\n"
          "export OCF_RESOURCE_INSTANCE=",
          stream);
    put_quoted(stream, leaf_value(resource, "name"));
    enum outcome outcome = put_parameters(resource, stream, err);
    fputs("agent=", stream);
    put_quoted(stream, agent);
    fprintf(stream,
            "if [ \"$1\" = status ]; then\n"
            "    %s >/dev/null 2>&1 && echo running || echo stopped\n"
            "else\n    %s\nfi\n",
            classes[i].status, classes[i].other);
    return outcome;
}

enum outcome heartbeat_add_script(const struct lyd_node *resource, struct heartbeat_files *files,
                                  struct error *err)
{
    const char *name = leaf_value(resource, "name");
    size_t size;
    for (size_t i = 0; i < files->script_count; i++)
        if (!strcmp(files->scripts[i].name, name))
            return refuse_at(resource, err, "Another resource has the same name.");
    if (!array_grow(&files->scripts, files->script_count, &files->script_room,
                    sizeof(*files->scripts)))
        return fail_memory(err);
    struct heartbeat_script *script = &files->scripts[files->script_count++];
    *script = (struct heartbeat_script){.name = strdup(name)};
    FILE *stream = open_memstream(&script->text, &size);
    if (!stream)
        return fail_memory(err);
    enum outcome outcome = put_script(resource, stream, err);
    return (!fclose(stream) && script->name) || outcome != DONE ? outcome : fail_memory(err);
}
