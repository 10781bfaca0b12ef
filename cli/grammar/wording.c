/*
 * Translating XPaths and error messages into the command-line syntax of 'noria set'.
 */
#include "cli/grammar/wording.h"

#include <ctype.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/line.h"

static size_t name_length(const char *at)
{
    size_t length = 0;
    while (isalnum((unsigned char)at[length]) || at[length] == '-' || at[length] == '_')
        length++;
    return length;
}

/* Skip an optional "prefix:", and return the start of the name. */
static const char *skip_prefix(const char *at)
{
    size_t length = name_length(at);
    return length && at[length] == ':' && isalpha((unsigned char)at[length + 1]) ? at + length + 1
                                                                                 : at;
}

/*
 * Parse a predicate such as "[name='web']". Return the position after it, or NULL if there is none.
 * @param out Receives the key's value. May be NULL.
 */
static const char *read_key(FILE *out, const char *at)
{
    if (*at != '[')
        return NULL;
    at = skip_prefix(at + 1);
    at += *at == '.' ? 1 : name_length(at);
    const char *end = *at == '=' && (at[1] == '\'' || at[1] == '"') ? strchr(at + 2, at[1]) : NULL;
    if (!end || end[1] != ']')
        return NULL;
    if (out) {
        AUTO_FREE char *value = xstrndup(at + 2, (size_t)(end - at - 2));
        fputc(' ', out);
        word_write(out, value);
    }
    return end + 2;
}

/*
 * Return whether a top-level container is omitted from the words. It is if it is named after the
 * list that follows it, as in "virtual-servers/virtual-server".
 */
static bool is_left_out(const char *name, size_t length)
{
    const char *list = name[length] == '/' ? skip_prefix(name + length + 1) : "";
    size_t size = name_length(list);
    return size && size < length && !strncmp(name, list, size) && list[size] == '[';
}

static const char *write_path(FILE *out, const char *at);

/*
 * Skip the path step "/name" or "/prefix:name", and return what follows. Return NULL if the path
 * has a different step here.
 */
static const char *skip_step(const char *at, const char *name)
{
    const char *own = at && *at == '/' ? skip_prefix(at + 1) : "";
    return name_length(own) == strlen(name) && starts_with(own, name) ? own + strlen(name) : NULL;
}

/*
 * Translate the path of a device group's per-member setting (an entry of member-value or
 * placement). The first key of such an entry is itself a path.
 * @return The position after the path, or NULL if `at` is the path of something else.
 */
static const char *write_row(FILE *out, const char *at)
{
    const char *top = skip_step(at, "group-sync"), *value = skip_step(top, "member-value");
    const char *key = value ? value : skip_step(top, "placement");
    const char *end = key ? read_key(NULL, key) : NULL, *next;
    const char *path = end ? strchr(key, '=') + 2 : "";
    if (*path != '/')
        return NULL;
    fputs(value ? "" : "the placement of ", out);
    write_path(out, path);
    if ((next = skip_step(end, "member")))
        end = next;
    if (read_key(NULL, end)) {
        fputs(" on", out);
        end = read_key(out, end);
    }
    return (next = skip_step(end, "value")) ? next : end;
}

/* Write a path as words, and return the position after it. */
static const char *write_path(FILE *out, const char *at)
{
    const char *behind_row = write_row(out, at);
    if (behind_row)
        return behind_row;
    bool top = *at == '/', any = false;
    do {
        const char *name = skip_prefix(at + (*at == '/')), *end;
        size_t length = name_length(name);
        at = name + length;
        if (!(top && is_left_out(name, length))) {
            fprintf(out, "%s%.*s", any ? " " : "", (int)length, name);
            any = true;
        }
        top = false;
        while ((end = read_key(out, at)))
            at = end;
    } while (*at == '/' && name_length(at + 1));
    return at;
}

/*
 * Return whether a text starts with a YANG path, or with a list's name and keys. A file's path does
 * not count.
 */
static bool is_path(const char *at)
{
    if (*at != '/')
        return name_length(at) && read_key(NULL, at + name_length(at));
    return (!strncmp(at, "/noria-", 7) || !strncmp(at, "/ietf-", 6)) &&
           skip_prefix(at + 1) != at + 1;
}

static void write_text(FILE *out, const char *text)
{
    for (const char *at = text; *at;) {
        if ((at == text || strchr(" \n\"'(", at[-1])) && is_path(at))
            at = write_path(out, at);
        else
            fputc(*at++, out);
    }
}

/*
 * Find the list's name in a leafref path such as "/p:lists/p:list/p:key". Return the name's length,
 * or 0 if there is none.
 */
static int find_list(const char *path, const char **list)
{
    const char *last = NULL;
    int depth = 0;
    *list = NULL;
    for (; *path && *path != '"'; path++) {
        depth += (*path == '[') - (*path == ']');
        if (*path == '/' && !depth) {
            *list = last;
            last = skip_prefix(path + 1);
        }
    }
    return *list ? (int)name_length(*list) : 0;
}

/*
 * Translate libyang's 'Invalid leafref value "x" - no target instance "/p:lists/p:list/p:key" with
 * the same value.'
 */
static void write_reference(FILE *out, const char *rest)
{
    const char *end = strstr(rest, "\" - no "), *list = NULL;
    const char *path = end ? strchr(end + 1, '"') : NULL;
    int length = path ? find_list(path + 1, &list) : 0;
    if (length)
        fprintf(out, "There is no %.*s '%.*s': add it, or name one that exists.", length, list,
                (int)(end - rest), rest);
    else
        fputs("The value names something that does not exist.", out);
}

/* Translate libyang's 'When condition "../type = 'gfs2'" not satisfied.' */
static void write_condition(FILE *out, const char *rest)
{
    char name[64], value[64], end[2];
    if (sscanf(rest, "../%63[a-z0-9-] = '%63[^']'%1[\"]", name, value, end) == 3)
        fprintf(out, "This setting needs '%s %s'.", name, value);
    else
        fputs("This setting does not go with the others there.", out);
}

/*
 * Translate libyang's 'Unique data leaf(s) "a b/c" not satisfied in "/x[k='1']" and "/x[k='2']".'
 */
static void write_unique(FILE *out, const char *rest)
{
    const char *first = strstr(rest, " in \"/"), *second = strstr(rest, "\" and \"/");
    if (first && second) {
        write_path(out, first + strlen(" in \""));
        fputs(" and ", out);
        write_path(out, second + strlen("\" and \""));
    } else {
        fputs("Two entries", out);
    }
    fputs(" have the same ", out);
    while (name_length(rest)) {
        size_t length = name_length(rest);
        if (rest[length] != '/')
            fprintf(out, "%.*s%s", (int)length, rest, rest[length] == ' ' ? ", " : "");
        rest += length + (rest[length] == '/' || rest[length] == ' ');
    }
    fputs(": change one of them.", out);
}

static void write_too_few(FILE *out, const char *rest)
{
    fprintf(out, "This needs more entries of '%.*s'.", (int)name_length(rest), rest);
}

static void write_too_many(FILE *out, const char *rest)
{
    fprintf(out, "This has too many entries of '%.*s'.", (int)name_length(rest), rest);
}

static void write_message(FILE *out, const char *message)
{
    static const struct {
        const char *begin;
        void (*write)(FILE *out, const char *rest);
    } phrases[] = {
        {"Invalid leafref value \"", write_reference},
        {"When condition \"", write_condition},
        {"Must condition \"", write_condition},
        {"Unique data leaf(s) \"", write_unique},
        {"Too few \"", write_too_few},
        {"Too many \"", write_too_many},
    };
    for (size_t i = 0; i < COUNT(phrases); i++)
        if (starts_with(message, phrases[i].begin))
            return phrases[i].write(out, message + strlen(phrases[i].begin));
    write_text(out, message);
}

char *wording_of_path(const char *path)
{
    struct capture words;
    FILE *out = capture_begin(&words);
    fputs(write_path(out, path), out);
    return capture_end(&words);
}

size_t wording_shared_words(const char *path, char *const *words, size_t count, bool *whole)
{
    AUTO_FREE char *text = wording_of_path(path);
    const char *at = text;
    size_t shared = 0;
    for (; *at && shared < count; shared++) {
        const size_t length = strlen(words[shared]);
        if (strncmp(at, words[shared], length) != 0 || (at[length] && at[length] != ' '))
            break;
        at += length + (at[length] == ' ');
    }
    if (whole)
        *whole = !*at;
    return shared;
}

char *wording_of_message(const char *message)
{
    struct capture words;
    write_message(capture_begin(&words), message);
    return capture_end(&words);
}
