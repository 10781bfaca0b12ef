/*
 * Generates the script of a resource, which Heartbeat's ResourceManager calls with start, stop or
 * status. The output of status contains the word "running" only if the resource runs.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "backends/cluster/heartbeat/files.h"
#include "base/array.h"
#include "base/text.h"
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
    {"service", "%s", NORIA_SERVICE_PROGRAM " \"$agent\" status",
     NORIA_SERVICE_PROGRAM " \"$agent\" \"$1\""},
    {"systemd", "%s", "systemctl is-active --quiet \"$agent\"", "systemctl \"$1\" \"$agent\""},
};

/*
 * Write a user's text as a shell word in single quotes, followed by a newline. Inside single
 * quotes, only the quote character needs escaping.
 */
static void put_quoted(struct text *out, const char *text)
{
    text_add_string(out, "'");
    for (; *text; text++)
        if (*text == '\'')
            text_add_string(out, "'\\''");
        else
            text_add(out, text, 1);
    text_add_string(out, "'\n");
}

static enum outcome refuse_at(const struct lyd_node *node, struct error *err, const char *message)
{
    AUTO_FREE char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_OPERATION_NOT_SUPPORTED, path, "%s", message);
}

static enum outcome put_parameters(const struct lyd_node *resource, struct text *out,
                                   struct error *err)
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
        text_printf(out, "export OCF_RESKEY_%s=", name);
        put_quoted(out, leaf_value(child, "value"));
    }
    return DONE;
}

static enum outcome put_script(const struct lyd_node *resource, struct text *out, struct error *err)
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
    text_add_string(out, "#!/bin/sh\n" HEARTBEAT_MARK "export OCF_ROOT=" NORIA_OCF_ROOT
                         " OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=0\n"
                         "export OCF_RESOURCE_INSTANCE=");
    put_quoted(out, leaf_value(resource, "name"));
    enum outcome outcome = put_parameters(resource, out, err);
    text_add_string(out, "agent=");
    put_quoted(out, agent);
    text_printf(out,
                "if [ \"$1\" = status ]; then\n"
                "    %s >/dev/null 2>&1 && echo running || echo stopped\n"
                "else\n    %s\nfi\n",
                classes[i].status, classes[i].other);
    return outcome;
}

bool heartbeat_script_is_standard(const char *text)
{
    return !strstr(text, "\"$agent\" status >");
}

enum outcome heartbeat_add_script(const struct lyd_node *resource, struct heartbeat_files *files,
                                  struct error *err)
{
    const char *name = leaf_value(resource, "name");
    for (size_t i = 0; i < files->script_count; i++)
        if (!strcmp(files->scripts[i].name, name))
            return refuse_at(resource, err, "Another resource has the same name.");
    struct text out = {0};
    const enum outcome outcome = put_script(resource, &out, err);
    const struct heartbeat_script script = {xstrdup(name), text_take(&out)};
    ARRAY_APPEND(files->scripts, files->script_count, files->script_room, script);
    return outcome;
}
