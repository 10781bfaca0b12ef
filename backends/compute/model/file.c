/*
 * Splits a slurm.conf into statements.
 */
#include "backends/compute/model/file.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"
#include "base/file.h"
#include "base/path_probe.h"
#include "base/string_match.h"
#include "base/text.h"

#define FILE_MAX ((size_t)1 << 26)
#define SPACE " \t\r\n\v\f"
#define KEY "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_."
#define INCLUDE "Include"

/* Limits that stop endless recursion when files include each other. */
#define DEPTH_MAX 16
#define FILES_MAX 4096

/* The state of the parser. */
struct reader {
    struct conf_file *file;
    bool follows; /* Included files are read too. */
    unsigned depth;
    struct error *err;
};

/*
 * Append one line to 'pairs', without its comment.
 * @return Whether the line ends with a continuation backslash.
 */
static bool add_line(struct text *pairs, const char *line, size_t length)
{
    size_t end = 0, slashes = 0;
    while (end < length && line[end] != '#')
        end += line[end] == '\\' && end + 1 < length ? 2 : 1;
    size_t last = end;
    while (last && isspace((unsigned char)line[last - 1]))
        last--;
    while (slashes < last && line[last - 1 - slashes] == '\\')
        slashes++;
    last -= slashes % 2;
    for (size_t i = 0; i < last; i++) {
        i += line[i] == '\\';
        if (pairs->length || !isspace((unsigned char)line[i]))
            text_add(pairs, &line[i], 1);
    }
    return slashes % 2;
}

/* Extract the first statement from a text. @return The statement's length in the text. */
static size_t cut(const char *text, struct conf_statement *statement, unsigned *line)
{
    struct text pairs = {.may_fail = true};
    size_t length = 0;
    do {
        size_t part = strcspn(text + length, "\n");
        statement->open = add_line(&pairs, text + length, part);
        length += part + (text[length + part] == '\n');
        ++*line;
    } while (statement->open && text[length]);
    while (pairs.length && isspace((unsigned char)pairs.data[pairs.length - 1]))
        pairs.data[--pairs.length] = '\0';
    statement->text = strndup(text, length);
    statement->pairs = text_take(&pairs);
    return length;
}

bool conf_is_include(const struct conf_statement *statement)
{
    return !strncasecmp(statement->pairs, INCLUDE, strlen(INCLUDE)) &&
           isspace((unsigned char)statement->pairs[strlen(INCLUDE)]);
}

static enum outcome check_statement(const struct conf_statement *statement, struct error *err)
{
    const char *at = statement->pairs;
    struct conf_pair pair;
    if (conf_is_include(statement))
        return DONE;
    while (conf_next_pair(&at, &pair))
        continue;
    if (!strncmp(at, "\xef\xbb\xbf", 3))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "%s, line %u: Slurm cannot read a byte order mark. Save the file without it.",
                      statement->file, statement->line);
    return *at ? refuse(err, TAG_INVALID_VALUE, NULL,
                        "%s, line %u: \"%.60s\" is no setting. Write Name=value, or remove it.",
                        statement->file, statement->line, at)
               : DONE;
}

enum outcome conf_text_read(const char *name, char **text, struct error *err)
{
    size_t size = 0;
    *text = path_answers(name) ? file_read_at(AT_FDCWD, name, FILE_MAX, &size) : NULL;
    if (!*text && errno != ENOENT)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read %s: %s%s.", name, strerror(errno),
                    file_advice(errno));
    if (!*text || strlen(*text) == size)
        return DONE;
    free(*text);
    *text = NULL;
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "%s has zero bytes, which Slurm cannot read. Save the file as UTF-8.", name);
}

/*
 * Append the cluster name to a path, in lower case. It comes from the latest ClusterName statement
 * read so far.
 */
static void add_cluster_name(const struct conf_file *file, struct text *path)
{
    struct conf_pair pair;
    for (size_t i = file->count; i--;) {
        const char *at = file->statements[i].pairs;
        if (!conf_next_pair(&at, &pair) || !conf_is(&pair, "ClusterName"))
            continue;
        for (size_t j = 0; j < pair.value_length; j++)
            text_add(path, &(char){(char)tolower((unsigned char)pair.value[j])}, 1);
        return;
    }
}

/*
 * Return the path that an Include names. A relative path starts at the including file's directory,
 * and %c stands for the cluster name.
 */
static char *included_path(const struct conf_file *file, const struct conf_statement *statement)
{
    struct text path = {0};
    const char *name = statement->pairs + strlen(INCLUDE), *slash = strrchr(statement->file, '/');
    name += strspn(name, SPACE);
    if (*name != '/' && slash)
        text_add(&path, statement->file, (size_t)(slash + 1 - statement->file));
    for (; *name && !isspace((unsigned char)*name); name++) {
        if (name[0] == '%' && name[1] == 'c') {
            add_cluster_name(file, &path);
            name++;
        } else {
            text_add(&path, name, 1);
        }
    }
    return text_take(&path);
}

static enum outcome read_text(struct reader *reader, const char *name, const char *text);

/*
 * Read the file that an Include names.
 * @param statement Passed by value, because the array of statements moves when it grows.
 */
static enum outcome include(struct reader *reader, struct conf_statement statement)
{
    AUTO_FREE char *path = included_path(reader->file, &statement), *text = NULL;
    enum outcome outcome = conf_text_read(path, &text, reader->err);
    if (outcome != DONE)
        return outcome;
    if (!text)
        return refuse(reader->err, TAG_INVALID_VALUE, NULL,
                      "%s, line %u: there is no file %s. Make it, or remove the line.",
                      statement.file, statement.line, path);
    if (reader->depth == DEPTH_MAX || reader->file->paths.count == FILES_MAX)
        return refuse(reader->err, TAG_INVALID_VALUE, NULL,
                      "%s, line %u: the files include each other. Remove the line.", statement.file,
                      statement.line);
    reader->depth++;
    outcome = read_text(reader, path, text);
    reader->depth--;
    return outcome;
}

/* Return whether a line is the given marker of the agent's block, whatever its line ending. */
static bool is_mark(const char *text, const char *mark)
{
    return !strncmp(text, mark, strlen(mark) - 1);
}

static enum outcome read_text(struct reader *reader, const char *name, const char *text)
{
    struct conf_file *file = reader->file;
    unsigned line = 1, begun = 0;
    host_names_add(&file->paths, name);
    name = file->paths.names[file->paths.count - 1];
    enum outcome outcome = DONE;
    while (*text && outcome == DONE) {
        array_grow(&file->statements, file->count, &file->room, sizeof(*file->statements));
        struct conf_statement *statement = &file->statements[file->count++];
        if (!begun && !reader->depth && is_mark(text, CONF_BEGIN))
            begun = line;
        *statement = (struct conf_statement){
            .line = line, .ours = begun, .included = reader->depth, .file = name};
        if (is_mark(text, CONF_END))
            begun = 0;
        text += cut(text, statement, &line);
        outcome = statement->text && statement->pairs ? check_statement(statement, reader->err)
                                                      : fail_memory(reader->err);
        if (outcome == DONE && reader->follows && conf_is_include(statement))
            outcome = include(reader, *statement);
    }
    if (outcome == DONE && begun)
        return refuse(
            reader->err, TAG_INVALID_VALUE, NULL,
            "%s, line %u: the block of noriad has no end. Add the line \"%.*s\" after it.", name,
            begun, (int)strlen(CONF_END) - 1, CONF_END);
    return outcome;
}

enum outcome conf_file_read(const char *name, const char *text, struct conf_file *file,
                            struct error *err)
{
    return read_text(&(struct reader){.file = file, .err = err}, name, text);
}

enum outcome conf_file_load(const char *name, const char *text, struct conf_file *file,
                            struct error *err)
{
    return read_text(&(struct reader){.file = file, .follows = true, .err = err}, name, text);
}

void conf_file_free(struct conf_file *file)
{
    for (size_t i = 0; i < file->count; i++) {
        free(file->statements[i].text);
        free(file->statements[i].pairs);
    }
    free(file->statements);
    host_names_free(&file->paths);
    *file = (struct conf_file){0};
}

bool conf_next_pair(const char **at, struct conf_pair *pair)
{
    const char *text = *at + strspn(*at, SPACE);
    size_t name = strspn(text, KEY);
    const char *value = text + name + strspn(text + name, SPACE);
    *at = text;
    /* Slurm ignores an operator before the "=", as in "+=". */
    value += *value && strchr("+-*/", *value);
    if (!name || *value != '=')
        return false;
    value += 1 + strspn(value + 1, SPACE);
    const char *close = *value == '"' ? strchr(value + 1, '"') : NULL;
    bool quoted = close && (!close[1] || isspace((unsigned char)close[1]));
    size_t length = quoted ? (size_t)(close - value) - 1 : strcspn(value, SPACE);
    if (!quoted && !length)
        return false;
    *pair = (struct conf_pair){text, value + quoted, name, length};
    *at = quoted ? close + 1 : value + length;
    *at += strspn(*at, SPACE);
    return true;
}

bool conf_is(const struct conf_pair *pair, const char *name)
{
    return pair->name_length == strlen(name) && !strncasecmp(pair->name, name, pair->name_length);
}

void conf_write_pair(struct text *out, const char *before, const char *name, const char *value)
{
    const char *quote = !*value || strpbrk(value, SPACE) ? "\"" : "";
    text_printf(out, "%s%s=%s", before, name, quote);
    for (; *value; value++) {
        if (*value == '#' || *value == '\\')
            text_add_string(out, "\\");
        text_add(out, value, 1);
    }
    text_add_string(out, quote);
}

void conf_write_statement(struct text *out, const struct conf_statement *statement)
{
    text_printf(out, "%s%s%s", statement->text, ends_with(statement->text, "\n") ? "" : "\n",
                statement->open ? "\n" : "");
}
