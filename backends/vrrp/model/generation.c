/*
 * The little writers.
 */
#include "backends/vrrp/model/generation.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "base/path_probe.h"
#include "privilege/companion.h"

bool vrrp_is_child(const struct lyd_node *node, const char *name)
{
    return node->schema && !strcmp(node->schema->name, name);
}

size_t vrrp_range_of(const struct generation *generation, const char *path, size_t *count)
{
    const struct unit *unit = schema_unit_find(generation->schema, path);
    *count = 0;
    return unit ? snapshot_range(generation->snapshot, unit, count) : 0;
}

static void write_names(FILE *out, const struct lyd_node *node)
{
    if (!node || !lyd_parent(node))
        return;
    write_names(out, lyd_parent(node));
    fprintf(out, " %s", LYD_NAME(node));
    if (node->schema->nodetype == LYS_LIST)
        fprintf(out, " %s", lyd_get_value(lyd_child(node)));
}

void vrrp_mark(const struct generation *generation, const struct lyd_node *node, const char *leaf)
{
    if (!generation->tried)
        return;
    fputc('#', generation->out);
    write_names(generation->out, node);
    if (leaf)
        fputc(' ', generation->out);
    for (; leaf && *leaf; leaf++)
        fputc(*leaf == '/' ? ' ' : *leaf, generation->out);
    fputc('\n', generation->out);
}

void vrrp_write_line(const struct generation *generation, const struct lyd_node *node,
                     const char *leaf, const char *format, ...)
{
    va_list arguments;
    vrrp_mark(generation, node, leaf);
    fputs("    ", generation->out);
    va_start(arguments, format);
    vfprintf(generation->out, format, arguments);
    va_end(arguments);
    fputc('\n', generation->out);
}

void vrrp_write_time(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf)
{
    const uint64_t time = vrrp_microseconds(node, leaf);
    if (time % 1000000)
        vrrp_write_line(generation, node, leaf, "%s %" PRIu64 ".%06" PRIu64, keyword,
                        time / 1000000, time % 1000000);
    else if (time)
        vrrp_write_word(generation, keyword, node, leaf);
}

void vrrp_write_word(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf)
{
    const char *value = leaf_value(node, leaf);
    if (value)
        vrrp_write_line(generation, node, leaf, "%s %s", keyword, value);
}

void vrrp_write_seconds(const struct generation *generation, const char *keyword,
                        const struct lyd_node *node, const char *leaf)
{
    if (!leaf_is(node, leaf, "0") && !leaf_is(node, leaf, "0.0"))
        vrrp_write_word(generation, keyword, node, leaf);
}

void vrrp_write_quoted(const struct generation *generation, const char *keyword,
                       const struct lyd_node *node, const char *leaf)
{
    const char *value = leaf_value(node, leaf);
    if (value)
        vrrp_write_line(generation, node, leaf, "%s \"%s\"", keyword, value);
}

/* keepalived reads a command twice, and takes octal numbers for characters in between. */
static void write_escaped(const struct generation *generation, const char *text)
{
    for (; *text; text++)
        if (strchr("\"\\#!${}", *text))
            fprintf(generation->out, "\\%03o", (unsigned char)*text);
        else
            fputc(*text, generation->out);
}

static void write_command(const struct generation *generation, const char *command)
{
    size_t quote = strspn(command, "\"'"), name = quote + strcspn(command + quote, " ");
    while (name > quote && command[name - 1] != '/')
        name--;
    AUTO_FREE char *named = xstrndup(command + quote, name - quote);
    AUTO_FREE char *folder = path_answers(named) ? realpath(named, NULL) : NULL;
    if (folder && strcmp(folder, "/") != 0) { /* else it is for keepalived to say what is wrong */
        char begin[] = {quote ? *command : '\0', '\0'};
        write_escaped(generation, begin);
        write_escaped(generation, folder);
        fputc('/', generation->out);
        command += name;
    }
    write_escaped(generation, command);
}

/* The rest of the agent's own container, or NULL. */
static const struct lyd_node *find_top(const struct generation *generation)
{
    return lookup_container(generation->schema, generation->snapshot, VRRP_TOP);
}

/* keepalived's TMPDIR is the agent's folder, in which root alone can make files. */
static bool lacks_temporary_folder(const struct generation *generation, const struct lyd_node *node)
{
    const bool own = child_node(node, "user");
    const struct lyd_node *owner = own ? node : find_top(generation);
    return owner && !leaf_is(owner, own ? "user" : "script-user", "root") &&
           !leaf_is(owner, own ? "group" : "script-group", "root");
}

void vrrp_write_command(const struct generation *generation, const char *keyword,
                        const struct lyd_node *node, const char *leaf)
{
    const char *command = leaf_value(node, leaf);
    if (!command)
        return;
    vrrp_mark(generation, node, leaf);
    fprintf(generation->out, "    %s \"", keyword);
    if (!generation->tried && lacks_temporary_folder(generation, node))
        fputs("/usr/bin/env -u TMPDIR ", generation->out);
    write_command(generation, command);
    fputs("\"\n", generation->out);
}

/* keepalived looks at the owners of the first word's path alone; noria-hook does so for the hook.
 */
void vrrp_write_hook(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf)
{
    const char *command = leaf_value(node, leaf), *name = leaf_value(node, "name");
    char program[PATH_MAX];
    if (!command || generation->tried) {
        vrrp_write_command(generation, keyword, node, leaf);
        return;
    }
    const struct lyd_node *top = find_top(generation);
    const char *user = top ? leaf_value(top, "script-user") : "root";
    const char *group = top ? leaf_value(top, "script-group") : NULL;
    privilege_find_companion("noria-hook", program);
    fprintf(generation->out, "    %s \"/usr/bin/env '", keyword);
    write_escaped(generation, program);
    fprintf(generation->out, "' %s%s%s %s:%s:%s ", user, group ? ":" : "", group ? group : "", leaf,
            name ? LYD_NAME(node) : "", name ? name : "");
    write_command(generation, command);
    fputs("\" root root\n", generation->out);
}

void vrrp_write_flag(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf)
{
    if (leaf_flag(node, leaf))
        vrrp_write_line(generation, node, leaf, "%s", keyword);
}

void vrrp_write_words(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *words)
{
    for (; words->leaf; words++)
        vrrp_write_word(generation, words->keyword, node, words->leaf);
}

void vrrp_write_parts(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *parts)
{
    for (; parts->leaf; parts++) {
        const char *value = leaf_value(node, parts->leaf);
        if (value)
            fprintf(generation->out, " %s %s", parts->keyword, value);
    }
}

void vrrp_write_flags(const struct generation *generation, const struct lyd_node *node,
                      const struct vrrp_keyword *flags)
{
    for (; flags->leaf; flags++)
        if (leaf_flag(node, flags->leaf))
            fprintf(generation->out, " %s", flags->keyword);
}

void vrrp_write_each(const struct generation *generation, const struct lyd_node *node,
                     const char *list, const char *block,
                     void (*write)(const struct generation *, const struct lyd_node *))
{
    if (!child_node(node, list))
        return;
    vrrp_write_line(generation, node, list, "%s {", block);
    CHILDREN(node, list, child) {
        vrrp_mark(generation, child, NULL);
        write(generation, child);
    }
    fputs("    }\n", generation->out);
}

void vrrp_write_list(const struct generation *generation, const char *path,
                     void (*write)(const struct generation *, const struct lyd_node *))
{
    EACH_ENTRY(generation->schema, generation->snapshot, path, entry) {
        vrrp_mark(generation, entry->node, NULL);
        write(generation, entry->node);
    }
}

void vrrp_write_block(const struct generation *generation, const char *path, const char *block,
                      void (*write)(const struct generation *, const struct lyd_node *))
{
    if (!lookup_list(generation->schema, generation->snapshot, path).count)
        return;
    fprintf(generation->out, "%s {\n", block);
    vrrp_write_list(generation, path, write);
    fputs("}\n", generation->out);
}
