/*
 * Parse corosync.conf(5), which consists of sections in braces and of "key: value" lines.
 */
#include "importer/corosync/corosync_read.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define BLANKS " \t\r"

/*
 * The maximum nesting depth of sections. corosync itself uses three levels. A setting that is
 * nested deeper is treated as part of its enclosing section at this depth.
 */
#define DEPTH 8

struct parser {
    struct corosync_file *file;
    struct place place;
    /* The sections that enclose the current line, as indexes into file->settings. */
    size_t sections[DEPTH];
    size_t depth; /* May be larger than DEPTH. */
};

/* Strip blanks from the start of a text, and the characters listed in `trailing` from its end. */
static char *trim(char *text, const char *trailing)
{
    text += strspn(text, BLANKS);
    size_t length = strlen(text);
    while (length && strchr(trailing, text[length - 1]))
        length--;
    text[length] = '\0';
    return text;
}

static void add(struct parser *parser, const char *key, const char *value)
{
    struct corosync_file *file = parser->file;
    array_grow(&file->settings, file->count, &file->room, sizeof(*file->settings));
    size_t depth = parser->depth < DEPTH ? parser->depth : DEPTH;
    const struct corosync_setting *section =
        depth ? &file->settings[parser->sections[depth - 1]] : NULL;
    char *path = xformat("%.200s%s%s", section ? section->path : "", section ? "/" : "", key);
    size_t node = !value && !strcmp(path, "nodelist/node") ? ++file->nodes
                  : section                                ? section->node
                                                           : 0;
    if (!value && parser->depth++ < DEPTH)
        parser->sections[depth] = file->count;
    file->settings[file->count++] = (struct corosync_setting){
        parser->place, path, path + strlen(path) - strlen(key), value, node};
}

/*
 * Report a line that corosync refuses. Show only its first word, because the line may contain a
 * secret key.
 */
static void refuse_line(const struct parser *parser, const char *text, const char *why)
{
    import_left(parser->file->import, parser->place, "%.*s: %s", (int)strcspn(text, BLANKS ":="),
                text, why);
}

static void take_line(struct parser *parser, char *line)
{
    char *brace = strchr(line, '{'), *colon = strchr(line, ':');
    if (*line == '#' || !*line)
        return;
    if (brace) {
        *brace = '\0';
        add(parser, trim(line, BLANKS ":"), NULL);
        if (*trim(brace + 1, BLANKS))
            refuse_line(parser, trim(brace + 1, BLANKS),
                        "what follows a { must be on a line of its own");
    } else if (colon) {
        *colon = '\0';
        add(parser, trim(line, BLANKS), trim(colon + 1, BLANKS));
    } else {
        bool closes = *line == '}' && parser->depth;
        parser->depth -= closes;
        if (!closes || line[1])
            refuse_line(parser, line, "corosync refuses this line");
    }
}

void corosync_file_open(struct corosync_file *file, struct import *import, const char *text,
                        const char *name)
{
    struct parser parser = {.file = file, .place = {import_file(import, name), 1}};
    *file = (struct corosync_file){.import = import, .text = xstrdup(text)};
    for (char *rest = file->text, *line; (line = strsep(&rest, "\n")); parser.place.line++)
        take_line(&parser, trim(line, BLANKS));
    if (parser.depth)
        import_left(import, parser.place, "a } is missing");
}

void corosync_file_close(struct corosync_file *file)
{
    for (size_t i = 0; i < file->count; i++)
        free(file->settings[i].path);
    free(file->settings);
    free(file->text);
    *file = (struct corosync_file){0};
}

const struct corosync_setting *corosync_take(struct corosync_file *file, const char *path,
                                             size_t node)
{
    const struct corosync_setting *found = NULL;
    for (size_t i = 0; i < file->count; i++) {
        struct corosync_setting *setting = &file->settings[i];
        if (setting->value && setting->node == node && !strcmp(setting->path, path)) {
            setting->read = true;
            found = setting;
        }
    }
    return found;
}

const struct corosync_setting *corosync_section(const struct corosync_file *file, const char *path,
                                                size_t node)
{
    for (size_t i = 0; i < file->count; i++) {
        const struct corosync_setting *setting = &file->settings[i];
        if (!setting->value && setting->node == node && !strcmp(setting->path, path))
            return setting;
    }
    return NULL;
}

void corosync_accept(struct corosync_file *file, const char *path, const char *value)
{
    for (size_t i = 0; i < file->count; i++) {
        struct corosync_setting *setting = &file->settings[i];
        if (setting->value && !strcmp(setting->path, path) &&
            (!value || !strcmp(setting->value, value)))
            setting->read = true;
    }
}

void corosync_list_unread(const struct corosync_file *file,
                          const char *(*explain)(const char *path))
{
    for (size_t i = 0; i < file->count; i++) {
        const struct corosync_setting *setting = &file->settings[i];
        if (setting->read || !setting->value)
            continue;
        const char *why = explain(setting->path);
        int section = (int)(setting->key - setting->path);
        import_left(file->import, setting->place, "%s%s%.*s: %s", setting->key,
                    section ? " in " : "", section ? section - 1 : 0, setting->path,
                    why ? why : "Noria has nothing like it");
    }
}
