#include "importer/lvm/lvm_read.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

/* The maximum nesting depth of sections. */
#define DEPTH 16

struct reader {
    struct import *import;
    struct place place;
    const char *at;
};

static void skip(struct reader *reader)
{
    while (*reader->at) {
        if (*reader->at == '#')
            reader->at += strcspn(reader->at, "\n");
        else if (!isspace((unsigned char)*reader->at))
            return;
        else if (*reader->at++ == '\n')
            reader->place.line++;
    }
}

static bool is_end(char c)
{
    return !c || isspace((unsigned char)c) || strchr("=[]{},#\"", c);
}

/*
 * Read a word, or a quoted text in which a backslash escapes a quote. The caller frees the result.
 */
static char *take_word(struct reader *reader)
{
    const char *begin = reader->at;
    if (*begin != '"') {
        while (!is_end(*reader->at))
            reader->at++;
        return xformat("%.*s", (int)(reader->at - begin), begin);
    }
    const char *end = begin + 1;
    while (*end && *end != '"')
        end += *end == '\\' && end[1] ? 2 : 1;
    char *word = xcalloc(1, (size_t)(end - begin)), *to = word;
    for (reader->at++; *reader->at && *reader->at != '"'; reader->at++) {
        if (*reader->at == '\\' && (reader->at[1] == '"' || reader->at[1] == '\\'))
            reader->at++;
        reader->place.line += *reader->at == '\n';
        *to++ = *reader->at;
    }
    *to = 0;
    reader->at += *reader->at == '"';
    return word;
}

static void add_value(struct reader *reader, struct lvm_node *node)
{
    const char *before = reader->at;
    char *value = take_word(reader);
    if (reader->at == before) { /* misplaced punctuation, or the end of the text */
        free(value);
        reader->at += *reader->at != '\0';
        return;
    }
    ARRAY_APPEND(node->values, node->count, node->room, value);
}

static void take_values(struct reader *reader, struct lvm_node *node)
{
    skip(reader);
    if (*reader->at != '[') {
        add_value(reader, node);
        return;
    }
    reader->at++;
    for (skip(reader); *reader->at && *reader->at != ']'; skip(reader)) {
        if (*reader->at == ',')
            reader->at++;
        else if (strchr("={}", *reader->at))
            break; /* the closing bracket is missing */
        else
            add_value(reader, node);
    }
    if (*reader->at == ']')
        reader->at++;
    else
        import_left(reader->import, node->place, "%s: the ] at the end is missing", node->name);
}

/*
 * Parse settings up to the end of the current section. Recursion into nested sections is limited to
 * DEPTH.
 */
static struct lvm_node *take_section(struct reader *reader, unsigned depth)
{
    struct lvm_node *first = NULL, **last = &first;
    for (skip(reader); *reader->at && *reader->at != '}'; skip(reader)) {
        struct lvm_node *node = xcalloc(1, sizeof(*node));
        node->place = reader->place;
        node->name = take_word(reader);
        *last = node;
        last = &node->next;
        skip(reader);
        if (*reader->at == '=') {
            reader->at++;
            take_values(reader, node);
        } else if (*reader->at == '{' && depth < DEPTH) {
            reader->at++;
            node->is_section = true;
            node->child = take_section(reader, depth + 1);
            if (*reader->at)
                reader->at++;
            else
                import_left(reader->import, node->place, "%s: the } at the end is missing",
                            node->name);
        } else {
            import_left(reader->import, node->place, "%s: a = or a { must follow", node->name);
            reader->at += !*node->name && *reader->at;
        }
    }
    return first;
}

struct lvm_node *lvm_read(struct import *import, const char *text, const char *file)
{
    struct reader reader = {import, {import_file(import, file), 1}, text};
    struct lvm_node *first = take_section(&reader, 0);
    if (*reader.at)
        import_left(import, reader.place, "}: there is no { for it; what follows is left out");
    return first;
}

void lvm_free(struct lvm_node *node)
{
    while (node) {
        struct lvm_node *next = node->next;
        for (size_t i = 0; i < node->count; i++)
            free(node->values[i]);
        free(node->values);
        free(node->name);
        lvm_free(node->child);
        free(node);
        node = next;
    }
}

const struct lvm_node *lvm_find(const struct lvm_node *first, const char *path)
{
    const struct lvm_node *found = NULL;
    for (; first; first = first->next) {
        const size_t length = strlen(first->name);
        const struct lvm_node *below = NULL;
        if (!strcmp(first->name, path))
            found = first;
        else if (first->is_section && !strncmp(first->name, path, length) && path[length] == '/')
            below = lvm_find(first->child, path + length + 1);
        found = below ? below : found;
    }
    return found;
}

const char *lvm_value(const struct lvm_node *first, const char *path)
{
    const struct lvm_node *node = lvm_find(first, path);
    return node && node->count ? node->values[0] : NULL;
}

bool lvm_has(const struct lvm_node *first, const char *path, const char *value)
{
    const struct lvm_node *node = lvm_find(first, path);
    for (size_t i = 0; node && i < node->count; i++)
        if (!strcmp(node->values[i], value))
            return true;
    return false;
}
