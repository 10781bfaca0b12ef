/*
 * The little writers.
 */
#include "backends/vrrp/model/generation.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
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

/*
 * Commands. keepalived reads a command in two passes: the first removes the outer quotes, and the
 * second splits the words. Before version 2.3.2, both passes resolve backslashes. Since then, only
 * the second one does.
 */

/* Write a character that is special in keepalived.conf as an octal escape, and others as they are.
 */
static void write_character(FILE *out, char character)
{
    if (strchr("\"\\#!${}", character))
        fprintf(out, "\\%03o", (unsigned char)character);
    else
        fputc(character, out);
}

/*
 * Write a part of a command, so that its quotes and backslashes take effect in the second pass.
 * @param once Write for a keepalived that resolves backslashes once.
 */
static void write_escaped(FILE *out, const char *text, bool once)
{
    char quote = '\0';
    for (; *text; text++) {
        if (*text == '\\' && text[1] == ' ') { /* a dry run has to find a program with a blank */
            fputs(quote ? " " : "' '", out);
            text++;
        } else if (*text == '\\' && text[1]) {
            text++;
            fputs(once ? "\\" : "\\\\", out);
            fprintf(out, isalnum((unsigned char)*text) ? "%c" : "%03o", (unsigned char)*text);
        } else if (quote ? *text == quote : *text == '"' || *text == '\'') {
            quote = quote ? '\0' : *text;
            /* A double quote survives the first pass inside single quotes, as in a shell. */
            fputs(*text == '"' ? "\"'\"'\"" : "'", out);
        } else {
            write_character(out, *text);
        }
    }
}

/*
 * Return a command with the symbolic links in its program's folder resolved. The caller frees it.
 * The dry run of keepalived 2.3 calls a path through a link insecure, such as /bin/true.
 */
static char *resolve_folder(const char *command)
{
    size_t name = strcspn(command, " ");
    while (name && command[name - 1] != '/')
        name--;
    AUTO_FREE char *named = xstrndup(command, name);
    AUTO_FREE char *folder = path_answers(named) ? realpath(named, NULL) : NULL;
    if (!folder || !strcmp(folder, "/")) /* it is for keepalived to say what is wrong */
        return xstrdup(command);
    return xformat("%s/%s", folder, command + name);
}

/*
 * Write the line 'KEYWORD "WRAPPER COMMAND" ACCOUNT'. No spelling of a backslash suits all
 * versions, so a command with a backslash gets two conditional lines. A dry run accepts either
 * line.
 */
static void write_command(const struct generation *generation, const char *keyword,
                          const char *wrapper, const char *command, const char *account)
{
    AUTO_FREE char *resolved = generation->tried ? resolve_folder(command) : xstrdup(command);
    const bool both = !generation->tried && strchr(resolved, '\\');
    for (int once = 0; once <= both; once++) {
        fprintf(generation->out, "    %s%s \"", both ? VRRP_CONDITION(once) : "", keyword);
        write_escaped(generation->out, wrapper, once);
        write_escaped(generation->out, resolved, once);
        fprintf(generation->out, "\"%s\n", account);
    }
}

/* The rest of the agent's own container, or NULL. */
static const struct lyd_node *find_top(const struct generation *generation)
{
    return lookup_container(generation->schema, generation->snapshot, VRRP_TOP);
}

/*
 * keepalived checks a program and its user only when it reads the file, and drops what fails the
 * check. It also takes a script that it cannot execute for a success. So only a dry run gets the
 * bare command. Otherwise noria-hook runs the command, and checks at each run.
 */
static void write_wrapped(const struct generation *generation, const char *keyword,
                          const struct lyd_node *node, const char *leaf, const char *account)
{
    const char *command = leaf_value(node, leaf), *name = leaf_value(node, "name");
    char program[PATH_MAX];
    if (!command)
        return;
    if (generation->tried) {
        vrrp_mark(generation, node, leaf);
        write_command(generation, keyword, "", command, "");
        return;
    }
    AUTO_FREE char *owner = vrrp_command_account(find_top(generation), node);
    privilege_find_companion("noria-hook", program);
    /* keepalived outlives the package, and a failing script would then cost it its addresses. */
    const char *if_installed = strcmp(keyword, "script") != 0
                                   ? ""
                                   : "sh -c 'test -e \"$0\" || exit 0; exec \"$0\" \"$@\"' ";
    AUTO_FREE char *wrapper = xformat("/usr/bin/env %s'%s' %s %s:%s:%s ", if_installed, program,
                                      owner, leaf, name ? LYD_NAME(node) : "", name ? name : "");
    write_command(generation, keyword, wrapper, command, account);
}

void vrrp_write_script(const struct generation *generation, const struct lyd_node *node)
{
    const char *user = leaf_value(node, "user");
    write_wrapped(generation, "script", node, "command", "");
    if (!generation->tried)
        fputs("    user root root\n", generation->out);
    else if (user)
        vrrp_write_line(generation, node, "user", "user %s %s", user,
                        leaf_value_or(node, "group", ""));
}

void vrrp_write_hook(const struct generation *generation, const char *keyword,
                     const struct lyd_node *node, const char *leaf)
{
    write_wrapped(generation, keyword, node, leaf, " root root");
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
