/*
 * From the lines of a keepalived.conf to statements.
 */
#include "importer/keepalived/keepalived_read.h"

#include <ctype.h>
#include <glob.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "base/string_match.h"
#include "importer/input.h"
#include "importer/keepalived/keepalived_builder.h"
#include "importer/keepalived/keepalived_repeat.h"
#include "importer/keepalived/keepalived_tokens.h"

enum {
    DEPTH = 32,               /* of blocks, of files in files, of definitions in definitions */
    EXPANSIONS = 100000,      /* replaced references and repeated lines of a file */
    REFERENCES = 1024,        /* that one line may come to */
    LINE_MAX_LENGTH = 1 << 16 /* of a line after its definitions are put in */
};

struct definition {
    char *name, *value; /* no value: keepalived computes it, see value_of() */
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
        one = xcalloc(1, sizeof(*one));
        one->name = xstrndup(name, length);
        one->next = reader->definitions;
        reader->definitions = one;
    }
    free(one->value);
    one->value = value ? xstrdup(value + strspn(value, " \t\n")) : NULL;
}

static size_t name_length(const char *text)
{
    size_t length = 0;
    while (text[length] == '_' || isalnum((unsigned char)text[length]))
        length++;
    return isdigit((unsigned char)*text) ? 0 : length;
}

/* "$NAME", "${NAME}" or "${_RANDOM 1 9}" in a text. */
struct reference {
    const struct definition *definition;
    const char *begin, *numbers, *end;
};

/*
 * Find the first reference to something that is defined, in the first line of a text. A definition
 * of several lines counts only at the end of the line.
 */
static bool find_reference(const struct reader *reader, const char *text, struct reference *found)
{
    for (const char *at = text; *(at += strcspn(at, "$\n")) == '$'; at++) {
        const bool braced = at[1] == '{';
        const char *name = at + 1 + braced, *numbers = name + name_length(name), *end = numbers;
        const struct definition *one = find_definition(reader, name, (size_t)(end - name));
        if (one && braced && !one->value && !strcmp(one->name, "_RANDOM"))
            end += strspn(end, " 0123456789");
        if (!one || (braced ? *end++ != '}' : !strchr(" \t\n,)", *end)) ||
            (one->value && strchr(one->value, '\n') && *end && *end != '\n'))
            continue;
        *found = (struct reference){one, at, numbers, end};
        return true;
    }
    return false;
}

/* keepalived's ID is that of --config-id, or the node's name. @param[out] node Holds the name. */
static const char *find_id(const struct reader *reader, struct utsname *node)
{
    if (reader->import->config_id)
        return reader->import->config_id;
    if (uname(node))
        return "";
    node->nodename[strcspn(node->nodename, ".")] = '\0';
    return node->nodename;
}

/* ${_PWD}: the folder of the file that is being read. @return To be freed. */
static char *find_folder(struct import *import, struct place place)
{
    struct stat state;
    AUTO_FREE char *file = xstrdup(place.file);
    char *real =
        !stat(file, &state) && S_ISREG(state.st_mode) ? realpath(dirname(file), NULL) : NULL;
    char *folder = real ? real : xstrdup("/etc/keepalived");
    if (!real || import->other_node)
        import_left(import, place, "_PWD: keepalived's folder is not known, so %s is used", folder);
    return folder;
}

/* ${_RANDOM [LOWEST [HIGHEST]]}. @return To be freed. */
static char *choose_number(struct import *import, struct place place, const char *numbers)
{
    char *rest, *end;
    const unsigned long lowest = strtoul(numbers, &rest, 10);
    if (strtoul(rest, &end, 10) != lowest || end == rest)
        import_left(import, place,
                    "_RANDOM: keepalived draws a number at each start; the lowest, %lu, is used",
                    lowest);
    return xformat("%lu", lowest);
}

/* What a reference stands for. @return To be freed. */
static char *value_of(struct reader *reader, struct place place, const struct reference *reference)
{
    const struct definition *one = reference->definition;
    if (one->value)
        return xstrdup(one->value);
    if (!strcmp(one->name, "_PWD"))
        return find_folder(reader->import, place);
    if (!strcmp(one->name, "_RANDOM"))
        return choose_number(reader->import, place,
                             reference->begin[1] == '{' ? reference->numbers : "");
    struct utsname node;
    const char *id = find_id(reader, &node);
    if (!reader->import->config_id)
        import_left(reader->import, place,
                    "_INSTANCE: the import uses this node's name, %s; if keepalived runs with "
                    "another ID, pass it by --config-id",
                    id);
    return xformat("%s", id);
}

/* Count one more expansion. Return false, and note that once, if it is beyond a limit. */
static bool may_expand(struct reader *reader, struct place place, bool fits)
{
    if (fits && ++reader->expansions <= EXPANSIONS)
        return true;
    if (!reader->full)
        import_left(reader->import, place, "the definitions expand to too much text");
    reader->full = true;
    return false;
}

/*
 * Replace the references in a line, and those in their values. A value that begins with '~' ends
 * that, because it defines what follows it.
 * @return One line or several, to be freed; NULL if they come to too much.
 */
static char *expand(struct reader *reader, struct place place, const char *line)
{
    char *text = xstrdup(line);
    struct reference found;
    bool repeats = false;
    for (size_t from = 0, count = 0; !repeats && find_reference(reader, text + from, &found);) {
        if (!may_expand(reader, place, ++count <= REFERENCES && strlen(text) <= LINE_MAX_LENGTH)) {
            free(text);
            return NULL;
        }
        from = (size_t)(found.begin - text);
        AUTO_FREE char *value = value_of(reader, place, &found);
        char *longer = xformat("%.*s%s%s", (int)from, text, value, found.end);
        repeats = *value == '~';
        free(text);
        text = longer;
    }
    return text;
}

/* Lines. */

static void take_line(struct reader *reader, struct place place, const char *line, unsigned level);

/* "@ID rest" or "@^ID rest": whether it holds. @param[in,out] line The rest of the line. */
static bool condition_holds(struct reader *reader, struct place place, const char **line)
{
    struct utsname node;
    const char *wanted = find_id(reader, &node);
    if (!reader->import->config_id && !reader->chosen)
        import_left(reader->import, place,
                    "conditional lines: the import uses those for this node's name, %s; if "
                    "keepalived runs with another ID, pass it by --config-id",
                    wanted);
    reader->chosen = true;
    bool not_it = (*line)[1] == '^';
    const char *id = *line + 1 + not_it;
    size_t length = strcspn(id, " \t");
    *line = id + length + strspn(id + length, " \t");
    bool same = strlen(wanted) == length && !strncmp(wanted, id, length);
    return same != not_it;
}

/* Take the lines that a line with references comes to. A value may begin a comment. */
static void take_expanded(struct reader *reader, struct place place, const char *line,
                          unsigned level)
{
    AUTO_FREE char *text =
        level < DEPTH || may_expand(reader, place, false) ? expand(reader, place, line) : NULL;
    for (char *rest = text, *one; (one = strsep(&rest, "\n"));) {
        if (one == text)
            words_decomment(one, true);
        take_line(reader, place, one, level + 1);
    }
}

/* "~SEQ(...) line", "~LST(...) line". The numbers of ~SEQ may be references. */
static void take_repeated(struct reader *reader, struct place place, const char *line,
                          unsigned level)
{
    const char *end = starts_with(line, "~SEQ") ? strchrnul(line, ')') : line;
    AUTO_FREE char *given = xformat("%.*s", (int)(end - line), line);
    AUTO_FREE char *head = expand(reader, place, given);
    AUTO_FREE char *text = xformat("%s%s", head ? head : given, end);
    struct repeat repeat;
    const bool understood = repeat_read(text, &repeat);
    if (!understood)
        import_left(reader->import, place, "%.*s: not understood; write its lines out",
                    (int)strcspn(line, "( \t"), line);
    for (size_t i = 0; understood && i < repeat.count && may_expand(reader, place, level < DEPTH);
         i++) {
        for (size_t k = 0; k < repeat.name_count; k++)
            define(reader, repeat.names[k], strlen(repeat.names[k]),
                   repeat.values[i * repeat.name_count + k]);
        take_line(reader, place, repeat.rest, level + 1);
    }
    repeat_clear(&repeat);
}

/* keepalived takes no folder and no program for a configuration file. */
static bool is_configuration(struct reader *reader, struct place place, const char *file)
{
    struct stat state;
    if (stat(file, &state) || !S_ISREG(state.st_mode))
        import_same(reader->import, place, "include %s: it is no file", file);
    else if (state.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH))
        import_same(
            reader->import, place,
            "include %s: keepalived ignores an executable file; to include it, run chmod -x on it",
            file);
    else
        return true;
    return false;
}

static void include(struct reader *reader, struct place place, const char *pattern, unsigned level)
{
    glob_t found = {0};
    const char *slash = strrchr(place.file, '/');
    AUTO_FREE char *path = pattern[0] == '/' || !slash
                               ? xstrdup(pattern)
                               : xformat("%.*s/%s", (int)(slash - place.file), place.file, pattern);
    if (level >= DEPTH / 2)
        import_left(reader->import, place, "include %s: the includes are nested too deeply",
                    pattern);
    else if (*pattern == '"')
        import_same(
            reader->import, place,
            "include %s: keepalived takes the quotes as a part of the name, and finds no such file",
            pattern);
    else if (reader->import->alone || glob(path, GLOB_BRACE, NULL, &found) || !found.gl_pathc)
        import_left(reader->import, place, "include %s: there is no such file", pattern);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *file = found.gl_pathv[i];
        AUTO_FREE char *text =
            is_configuration(reader, place, file) ? input_read(reader->import, place, file) : NULL;
        if (text)
            read_text(reader, text, file, level + 1);
    }
    globfree(&found);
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
    for (size_t i = 0; i < COUNT(words); i++)
        if (begins_with(line, words[i]))
            return true;
    return false;
}

/* The pattern is all the rest of the line. */
static void take_include(struct reader *reader, struct place place, const char *line,
                         unsigned level)
{
    line += strcspn(line, " \t\r\f\v");
    include(reader, place, line + strspn(line, " \t\r\f\v"), level);
}

static void take_line(struct reader *reader, struct place place, const char *line, unsigned level)
{
    struct reference found;
    line += strspn(line, " \t\r\f\v");
    while (*line == '@')
        if (!condition_holds(reader, place, &line))
            return;
    size_t length = *line == '$' ? name_length(line + 1) : 0;
    if (length && line[1 + length] == '=')
        define(reader, line + 1, length, line + length + 2);
    else if (*line == '~')
        take_repeated(reader, place, line, level);
    else if (find_reference(reader, line, &found))
        take_expanded(reader, place, line, level);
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
        char *line = xstrndup(*text, length);
        *text += length + ((*text)[length] == '\n');
        place->line++;
        more = words_decomment(line, false);
        if (more && !joined && !is_definition(line)) {
            import_same(reader->import, *place,
                        "a '\\' at the end of a line continues only a definition; here, keepalived "
                        "reads it as a part of the last word");
            reader->builder.continued = (struct place){place->file, place->line + 1};
            joined = xformat("%s\\", line);
            free(line);
            return joined;
        }
        char *both = joined ? xformat("%s\n%s", joined, line) : NULL;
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
    define(reader, "_INSTANCE", strlen("_INSTANCE"), NULL);
    define(reader, "_PWD", strlen("_PWD"), NULL);
    define(reader, "_RANDOM", strlen("_RANDOM"), NULL);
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
