/*
 * Parse the tokens of a drbd.conf(5) into statements.
 */
#include "importer/drbd/drbd_read.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"
#include "importer/drbd/drbd_token.h"
#include "importer/input.h"

enum {
    DEPTH = 16,      /* maximum nesting of blocks; drbdadm's own grammar needs 6 */
    FILE_DEPTH = 64, /* maximum nesting of included files */
    NOWHERE = DEPTH
};

/* Keywords that begin a statement wherever they are the first word of a line. */
static const struct keyword {
    const char *name;
    /*
     * The keyword's nesting level: the maximum number of blocks around it, or NOWHERE if that
     * varies.
     */
    unsigned level;
    /*
     * How many words, including the keyword, come before the '{'. 0 means that a block is not
     * required.
     */
    unsigned words;
} keywords[] = {
    {"resource", 0, 2},        {"common", 0, 1},
    {"global", 0, 1},          {"on", 1, 2},
    {"floating", 1, 0},        {"stacked-on-top-of", 1, 2},
    {"startup", 1, 1},         {"syncer", 1, 1},
    {"handlers", 1, 1},        {"connection", 1, 0},
    {"connection-mesh", 1, 1}, {"net", NOWHERE, 1},
    {"options", NOWHERE, 1},   {"volume", NOWHERE, 2},
    {"disk", NOWHERE, 0},      {"device", NOWHERE, 0},
    {"meta-disk", NOWHERE, 0}, {"flexible-meta-disk", NOWHERE, 0},
    {"address", NOWHERE, 0},   {"node-id", NOWHERE, 0},
    {"protocol", NOWHERE, 0},  {"include", NOWHERE, 0},
    {"skip", NOWHERE, 0},
};

/*
 * The sections that contain only options. Each statement in them is an option name with its value.
 */
static const char *const options[] = {"net",      "disk",    "syncer", "startup",
                                      "handlers", "options", "global"};

struct reader {
    struct import *import;
    struct drbd_scanner *scanner; /* the scanner of the current file */
    struct drbd_token held;       /* A token that was pushed back. Valid only if `holds` is true. */
    bool holds;
    unsigned skipping; /* the number of enclosing "skip" blocks */
    /* The names of the files read so far, so that each is read only once. Owned by this struct. */
    char **files;
    size_t file_count, file_room;
    unsigned file_depth;
};

static const struct keyword *find_keyword(const char *word)
{
    for (size_t i = 0; i < COUNT(keywords); i++)
        if (!strcmp(word, keywords[i].name))
            return &keywords[i];
    return NULL;
}

const char *drbd_keyword(const struct drbd_statement *statement)
{
    const char *word = statement->words[0];
    bool known = find_keyword(word) || !strcmp(word, "shared-secret");
    return statement->hidden && !known ? "a word that may be secret" : word;
}

static struct drbd_token next_token(struct reader *reader)
{
    reader->scanner->quiet = reader->skipping > 0;
    struct drbd_token token = reader->holds ? reader->held : drbd_next(reader->scanner);
    reader->holds = false;
    return token;
}

static void hold(struct reader *reader, struct drbd_token token)
{
    reader->held = token;
    reader->holds = true;
}

static void missing(struct reader *reader, struct place place, const char *keyword,
                    const char *mark)
{
    if (!reader->skipping)
        import_left(reader->import, place, "%s: a %s is missing; drbdadm refuses the file", keyword,
                    mark);
}

static void add_word(struct drbd_statement *statement, struct drbd_token token)
{
    ARRAY_APPEND(statement->words, statement->count, statement->room, token.text);
    statement->odd = statement->odd || token.odd;
}

/*
 * Return whether a word at the start of a line begins a new statement, although the previous
 * statement lacks its ';' or '{'.
 */
static bool begins_anew(const struct drbd_statement *statement, struct drbd_token token,
                        const char *around)
{
    if (!token.first || !strcmp(statement->words[0], "skip"))
        return false;
    const struct keyword *keyword = find_keyword(statement->words[0]);
    if (keyword && keyword->words && statement->count >= keyword->words)
        return true;
    if (string_index(around, options, COUNT(options)) >= 0)
        return statement->count > 1 && strcmp(statement->words[0], "become-primary-on") != 0;
    bool has_address = !strcmp(statement->words[0], "host") && !strcmp(token.text, "address");
    return find_keyword(token.text) && !has_address;
}

static struct drbd_statement *read_block(struct reader *reader, const char *around, unsigned level);

/* Parse a statement's block. The '{' has already been consumed. */
static void take_block(struct reader *reader, struct drbd_statement *statement, unsigned level)
{
    bool skipped = !strcmp(statement->words[0], "skip");
    statement->block = true;
    reader->skipping += skipped;
    statement->child = read_block(reader, statement->words[0], level + 1);
    reader->skipping -= skipped;
    struct drbd_token end = next_token(reader);
    if (end.kind == DRBD_CLOSE)
        return;
    hold(reader, end);
    /*
     * At the end of a file, drbdadm closes an open top-level block by itself, so that is no error.
     */
    if (end.kind != DRBD_END || level)
        missing(reader, statement->place, drbd_keyword(statement), "}");
}

/* Parse the rest of a statement, from its second word on. */
static void take_rest(struct reader *reader, struct drbd_statement *statement, const char *around,
                      unsigned level)
{
    for (;;) {
        struct drbd_token token = next_token(reader);
        bool anew = token.kind == DRBD_WORD && begins_anew(statement, token, around);
        if (token.kind == DRBD_WORD && !anew) {
            add_word(statement, token);
            continue;
        }
        if (token.kind == DRBD_SEMICOLON)
            return;
        if (token.kind == DRBD_OPEN) {
            take_block(reader, statement, level);
            return;
        }
        const struct keyword *keyword = find_keyword(statement->words[0]);
        bool block = anew && keyword && keyword->words;
        hold(reader, token);
        missing(reader, statement->place, drbd_keyword(statement), block ? "{" : ";");
        if (block)
            take_block(reader, statement, level);
        return;
    }
}

/*
 * Return whether a word is a keyword of an outer level, which shows that an enclosing block lacks
 * its '}'.
 */
static bool is_outside(const struct reader *reader, struct drbd_token token, unsigned level)
{
    const struct keyword *keyword = token.first ? find_keyword(token.text) : NULL;
    return keyword && keyword->level < level && !reader->skipping;
}

/* Skip to the end of the current block without recursion, so that any depth of nesting is safe. */
static void pass_over(struct reader *reader)
{
    size_t open = 0;
    for (;;) {
        struct drbd_token token = next_token(reader);
        free(token.text);
        if (token.kind == DRBD_END || (token.kind == DRBD_CLOSE && !open--)) {
            hold(reader, (struct drbd_token){.kind = token.kind, .place = token.place});
            return;
        }
        open += token.kind == DRBD_OPEN;
    }
}

/* Report and skip a block whose '{' comes where a keyword is expected. */
static void pass_over_nameless(struct reader *reader, struct drbd_token open)
{
    if (!reader->skipping)
        import_left(reader->import, open.place,
                    "a { without a keyword; drbdadm refuses the file, and the block is left out");
    pass_over(reader);
    struct drbd_token end = next_token(reader);
    if (end.kind == DRBD_END)
        hold(reader, end);
}

static struct drbd_statement **
include(struct reader *reader, const struct drbd_statement *statement, struct drbd_statement **end);

static struct drbd_statement *new_statement(struct drbd_token first)
{
    struct drbd_statement *statement = xcalloc(1, sizeof(*statement));
    statement->place = first.place;
    statement->hidden = first.hidden;
    add_word(statement, first);
    return statement;
}

/*
 * Parse statements up to a '}', the end of the file, or a keyword of an outer level. The token that
 * ends the parsing is pushed back.
 */
static struct drbd_statement *read_block(struct reader *reader, const char *around, unsigned level)
{
    struct drbd_statement *first = NULL, **end = &first;
    if (level == DEPTH) {
        missing(reader, reader->scanner->place, "blocks in blocks", "}");
        pass_over(reader);
        return NULL;
    }
    for (;;) {
        struct drbd_token token = next_token(reader);
        if (token.kind == DRBD_OPEN)
            pass_over_nameless(reader, token);
        if (token.kind == DRBD_CLOSE && !level)
            import_left(reader->import, token.place, "a } without a {; drbdadm refuses the file");
        if (token.kind == DRBD_END || (token.kind == DRBD_CLOSE && level) ||
            (token.kind == DRBD_WORD && is_outside(reader, token, level))) {
            hold(reader, token);
            return first;
        }
        if (token.kind != DRBD_WORD)
            continue;
        struct drbd_statement *statement = new_statement(token);
        if (!strcmp(around, "handlers")) /* A handler's command may contain a password. */
            reader->scanner->hiding = true;
        take_rest(reader, statement, around, level);
        bool includes = !level && !strcmp(statement->words[0], "include");
        if (includes)
            end = include(reader, statement, end);
        if (includes || !strcmp(statement->words[0], "skip")) {
            drbd_free(statement);
        } else {
            *end = statement;
            end = &statement->next;
        }
    }
}

/* Handling of "include" statements. */

/* Record that a file is being read, and return whether this is the first time. */
static bool is_new(struct reader *reader, const char *file)
{
    char *name = realpath(file, NULL);
    if (!name)
        name = xstrdup(file);
    for (size_t i = 0; i < reader->file_count; i++)
        if (!strcmp(reader->files[i], name)) {
            free(name);
            return false;
        }
    ARRAY_APPEND(reader->files, reader->file_count, reader->file_room, name);
    return true;
}

/* Parse a text, and append its statements to a list at *end. @return The new end of the list. */
static struct drbd_statement **read_text(struct reader *reader, const char *text, const char *file,
                                         struct drbd_statement **end)
{
    struct drbd_scanner scanner = {
        .import = reader->import, .at = text, .place = {import_file(reader->import, file), 1}};
    struct reader outer = *reader;
    reader->scanner = &scanner;
    reader->holds = false;
    *end = read_block(reader, "", 0);
    reader->scanner = outer.scanner;
    reader->held = outer.held;
    reader->holds = outer.holds;
    while (*end)
        end = &(*end)->next;
    return end;
}

/*
 * Read the files of an include statement as drbdadm does. A relative path starts from the folder of
 * the including file, each file is read only once, and a wildcard pattern may match nothing.
 */
static struct drbd_statement **
include(struct reader *reader, const struct drbd_statement *statement, struct drbd_statement **end)
{
    const char *pattern = statement->count > 1 ? statement->words[1] : "";
    const struct place place = statement->place;
    const char *slash = strrchr(place.file, '/');
    AUTO_FREE char *path = pattern[0] == '/' || !slash
                               ? xstrdup(pattern)
                               : xformat("%.*s/%s", (int)(slash - place.file), place.file, pattern);
    glob_t found = {0};
    bool deep = reader->file_depth == FILE_DEPTH;
    if (deep || reader->import->alone || glob(path, 0, NULL, &found))
        if (deep || !strpbrk(pattern, "*?["))
            import_left(reader->import, place, "include %s: %s", pattern,
                        deep ? "the includes are nested too deeply" : "there is no such file");
    reader->file_depth++;
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *file = found.gl_pathv[i];
        AUTO_FREE char *text =
            is_new(reader, file) ? input_read(reader->import, place, file) : NULL;
        if (text)
            end = read_text(reader, text, file, end);
    }
    reader->file_depth--;
    globfree(&found);
    return end;
}

struct drbd_statement *drbd_read(struct import *import, const char *text, const char *file)
{
    struct reader reader = {.import = import};
    struct drbd_statement *first = NULL;
    if (!import->alone)
        is_new(&reader, file);
    read_text(&reader, text, file, &first);
    for (size_t i = 0; i < reader.file_count; i++)
        free(reader.files[i]);
    free(reader.files);
    return first;
}

void drbd_free(struct drbd_statement *first)
{
    while (first) {
        struct drbd_statement *next = first->next;
        for (size_t i = 0; i < first->count; i++)
            free(first->words[i]);
        free(first->words);
        drbd_free(first->child);
        free(first);
        first = next;
    }
}
