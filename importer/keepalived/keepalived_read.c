/*
 * From the lines of a keepalived.conf to statements.
 */
#include "importer/keepalived/keepalived_read.h"

#include <ctype.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "importer/input.h"
#include "importer/keepalived/keepalived_builder.h"
#include "importer/keepalived/keepalived_repeat.h"
#include "importer/keepalived/keepalived_tokens.h"

enum {
    DEPTH = 32,               /* of blocks, of files in files, of definitions in definitions */
    EXPANSIONS = 100000,      /* lines that definitions may come to */
    LINE_MAX_LENGTH = 1 << 16 /* of a line after its definitions are put in */
};

struct definition {
    char *name, *value;
    struct definition *next;
};

struct reader {
    struct import *import;
    struct builder builder;
    struct definition *definitions;
    unsigned expansions;
    bool full;   /* too many expansions, which is noted once */
    bool chosen; /* which conditional lines hold is noted */
};

static void read_text(struct reader *reader, const char *text, const char *file, unsigned level);

/* Definitions. */

static struct definition *find_definition(const struct reader *reader, const char *name,
                                          size_t length)
{
    for (struct definition *one = reader->definitions; one; one = one->next)
        if (strlen(one->name) == length && !strncmp(one->name, name, length))
            return one;
    return NULL;
}

static void define(struct reader *reader, const char *name, size_t length, const char *value)
{
    struct definition *one = find_definition(reader, name, length);
    if (!one) {
        one = import_need(calloc(1, sizeof(*one)));
        one->name = import_need(strndup(name, length));
        one->next = reader->definitions;
        reader->definitions = one;
    }
    free(one->value);
    one->value = import_need(strdup(value));
}

static size_t name_length(const char *text)
{
    size_t length = 0;
    while (text[length] == '_' || isalnum((unsigned char)text[length]))
        length++;
    return isdigit((unsigned char)*text) ? 0 : length;
}

/*
 * The first reference in a text to something that is defined.
 * @param[out] begin, end Where it stands.
 */
static const struct definition *find_reference(const struct reader *reader, const char *text,
                                               const char **begin, const char **end)
{
    for (const char *at = text; (at = strchr(at, '$')); at++) {
        bool braced = at[1] == '{';
        const char *name = at + 1 + braced;
        size_t length = name_length(name);
        char after = name[length];
        if (!length || (braced ? after != '}' : after && !isspace((unsigned char)after)))
            continue;
        const struct definition *one = find_definition(reader, name, length);
        if (!one)
            continue;
        *begin = at;
        *end = name + length + braced;
        return one;
    }
    return NULL;
}

/* Lines. */

static void take_line(struct reader *reader, struct place place, const char *line, unsigned level);

/*
 * "@ID rest" or "@^ID rest": whether it holds. Without --config-id the ID is the node's name.
 * @param[in,out] line The rest of the line.
 */
static bool condition_holds(struct reader *reader, struct place place, const char **line)
{
    struct utsname node = {0};
    const char *wanted = reader->import->config_id;
    if (!wanted && !uname(&node)) {
        node.nodename[strcspn(node.nodename, ".")] = '\0';
        wanted = node.nodename;
        if (!reader->chosen)
            import_left(reader->import, place,
                        "conditional lines: those for %s hold, which is this node's name; another "
                        "one is chosen by --config-id",
                        wanted);
        reader->chosen = true;
    }
    bool not_it = (*line)[1] == '^';
    const char *id = *line + 1 + not_it;
    size_t length = strcspn(id, " \t");
    *line = id + length + strspn(id + length, " \t");
    bool same = wanted && strlen(wanted) == length && !strncmp(wanted, id, length);
    return same != not_it;
}

/* Put the value of a definition in place of a reference, and take the lines that this comes to. */
static void take_expanded(struct reader *reader, struct place place, const char *line,
                          const char *begin, const char *end, const char *value, unsigned level)
{
    if (level == DEPTH || ++reader->expansions > EXPANSIONS ||
        strlen(line) + strlen(value) > LINE_MAX_LENGTH) {
        if (!reader->full)
            import_left(reader->import, place, "definitions come to too much");
        reader->full = true;
        return;
    }
    char *text = import_text("%.*s%s%s", (int)(begin - line), line, value, end), *rest = text, *one;
    while ((one = strsep(&rest, "\n")))
        take_line(reader, place, one, level + 1);
    free(text);
}

/* "~SEQ(...) line", "~LST(...) line". */
static void take_repeated(struct reader *reader, struct place place, const char *line,
                          unsigned level)
{
    struct repeat repeat;
    bool fits = level < DEPTH;
    if (!repeat_read(line, &repeat))
        import_left(reader->import, place, "%.*s: not understood; write its lines out",
                    (int)strcspn(line, "( \t"), line);
    for (size_t i = 0; i < repeat.count && fits; i++) {
        for (size_t k = 0; k < repeat.name_count; k++)
            define(reader, repeat.names[k], strlen(repeat.names[k]),
                   repeat.values[i * repeat.name_count + k]);
        fits = ++reader->expansions <= EXPANSIONS;
        if (fits)
            take_line(reader, place, repeat.rest, level + 1);
    }
    if (!fits && !reader->full)
        import_left(reader->import, place, "definitions come to too much");
    reader->full = reader->full || !fits;
    repeat_clear(&repeat);
}

/* keepalived takes no folder and no program for a configuration file. */
static bool is_configuration(struct reader *reader, struct place place, const char *file)
{
    struct stat state;
    if (stat(file, &state) || !S_ISREG(state.st_mode))
        import_left(reader->import, place, "include %s: it is no file", file);
    else if (state.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH))
        import_left(reader->import, place,
                    "include %s: keepalived passes over it, since it is executable; chmod -x it if "
                    "it is to hold",
                    file);
    else
        return true;
    return false;
}

static void include(struct reader *reader, struct place place, const char *pattern, unsigned level)
{
    glob_t found = {0};
    const char *slash = strrchr(place.file, '/');
    char *path = pattern[0] == '/' || !slash
                     ? import_text("%s", pattern)
                     : import_text("%.*s/%s", (int)(slash - place.file), place.file, pattern);
    if (reader->import->alone || level >= DEPTH / 2 || glob(path, GLOB_BRACE, NULL, &found) ||
        !found.gl_pathc)
        import_left(reader->import, place, "include %s: %s", pattern,
                    level >= DEPTH / 2 ? "too many files in files" : "there is no such file");
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *file = found.gl_pathv[i];
        char *text =
            is_configuration(reader, place, file) ? input_read(reader->import, place, file) : NULL;
        if (text)
            read_text(reader, text, file, level + 1);
        free(text);
    }
    globfree(&found);
    free(path);
}

static bool begins_with(const char *line, const char *keyword)
{
    size_t length = strlen(keyword);
    return !strncmp(line, keyword, length) && isspace((unsigned char)line[length]);
}

/* "include" and its variants, which differ in what keepalived calls an error. */
static bool is_include(const char *line)
{
    static const char *const words[] = {"include",  "includer", "includem",
                                        "includew", "includeb", "includea"};
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        if (begins_with(line, words[i]))
            return true;
    return false;
}

static void take_include(struct reader *reader, struct place place, const char *line,
                         unsigned level)
{
    struct words words = {0};
    words_plain(line, strlen(line), &words);
    if (words.count > 1)
        include(reader, place, words.list[1], level);
    words_clear(&words);
}

static void take_line(struct reader *reader, struct place place, const char *line, unsigned level)
{
    const char *begin, *end;
    line += strspn(line, " \t\r\f\v");
    while (*line == '@')
        if (!condition_holds(reader, place, &line))
            return;
    size_t length = *line == '$' ? name_length(line + 1) : 0;
    const struct definition *one = find_reference(reader, line, &begin, &end);
    if (length && line[1 + length] == '=')
        define(reader, line + 1, length, line + length + 2);
    else if (*line == '~')
        take_repeated(reader, place, line, level);
    else if (one)
        take_expanded(reader, place, line, begin, end, one->value, level);
    else if (is_include(line))
        take_include(reader, place, line, level);
    else
        builder_take(&reader->builder, place, line);
}

static bool is_definition(const char *line)
{
    line += strspn(line, " \t");
    return (*line == '$' || *line == '@') && strchr(line, '=');
}

/*
 * The next line without its comment. A definition goes on behind a line that ends with '\', and its
 * lines stay lines; nothing else does. @return To be freed; NULL at the end.
 */
static char *next_line(struct reader *reader, const char **text, struct place *place)
{
    char *joined = NULL;
    bool more = true;
    while (more && **text) {
        size_t length = strcspn(*text, "\n");
        char *line = import_need(strndup(*text, length));
        *text += length + ((*text)[length] == '\n');
        place->line++;
        more = words_decomment(line);
        if (more && !joined && !is_definition(line)) {
            import_left(reader->import, *place,
                        "a '\\' at the end of a line is a part of its last word for keepalived, "
                        "unless the line defines something");
            reader->builder.continued = (struct place){place->file, place->line + 1};
            joined = import_text("%s\\", line);
            free(line);
            return joined;
        }
        char *both = joined ? import_text("%s\n%s", joined, line) : NULL;
        if (both) {
            free(joined);
            free(line);
        }
        joined = both ? both : line;
    }
    return joined;
}

static void read_text(struct reader *reader, const char *text, const char *file, unsigned level)
{
    struct place at = {.file = import_file(reader->import, file)};
    char *line;
    for (;;) {
        struct place place = {at.file, at.line + 1};
        if (!(line = next_line(reader, &text, &at)))
            return;
        take_line(reader, place, line, level);
        free(line);
    }
}

static void define_known(struct reader *reader)
{
    define(reader, "_HASH", strlen("_HASH"), "#");
    define(reader, "_BANG", strlen("_BANG"), "!");
    if (reader->import->config_id)
        define(reader, "_INSTANCE", strlen("_INSTANCE"), reader->import->config_id);
}

struct statement *keepalived_read(struct import *import, const char *text, const char *file,
                                  const struct rule *rules)
{
    struct statement *first;
    struct reader reader = {.import = import};
    builder_begin(&reader.builder, import, rules, &first);
    define_known(&reader);
    read_text(&reader, text, file, 0);
    builder_end(&reader.builder);
    while (reader.definitions) {
        struct definition *next = reader.definitions->next;
        free(reader.definitions->name);
        free(reader.definitions->value);
        free(reader.definitions);
        reader.definitions = next;
    }
    return first;
}
