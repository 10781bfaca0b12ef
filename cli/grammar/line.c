/*
 * Splitting a line into words, and quoting words, by the rules of a shell.
 */
#include "cli/grammar/line.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/grammar/capture.h"

/* The characters, apart from letters and digits, that need no quoting in a shell. */
static const char plain[] = "_@%+=:,./-";

void line_clear(struct line *words)
{
    for (size_t i = 0; i < words->count; i++)
        free(words->list[i]);
    free(words->list);
    *words = (struct line){0};
}

void line_add(struct line *words, const char *word)
{
    ARRAY_APPEND(words->list, words->count, words->room, xstrdup(word));
}

/* Write a code point as UTF-8. An invalid code point becomes "?". */
static void put_character(FILE *out, unsigned long code)
{
    if (!code || code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) {
        fputc('?', out);
    } else if (code < 0x80) {
        fputc((int)code, out);
    } else if (code < 0x800) {
        fprintf(out, "%c%c", (int)(0xc0 | code >> 6), (int)(0x80 | (code & 0x3f)));
    } else if (code < 0x10000) {
        fprintf(out, "%c%c%c", (int)(0xe0 | code >> 12), (int)(0x80 | (code >> 6 & 0x3f)),
                (int)(0x80 | (code & 0x3f)));
    } else {
        fprintf(out, "%c%c%c%c", (int)(0xf0 | code >> 18), (int)(0x80 | (code >> 12 & 0x3f)),
                (int)(0x80 | (code >> 6 & 0x3f)), (int)(0x80 | (code & 0x3f)));
    }
}

/* Decode the escape sequence after a backslash in $'...'. Return the position after it. */
static const char *read_escape(const char *at, FILE *out)
{
    static const char letters[] = "abefnrtv\\'\"?", codes[] = "\a\b\033\f\n\r\t\v\\'\"?";
    const char *letter = strchr(letters, *at);
    size_t digits = *at == 'x' ? 2 : *at == 'u' ? 4 : *at == 'U' ? 8 : 0;
    digits = digits ? strspn(at + 1, "0123456789abcdefABCDEF") < digits
                          ? strspn(at + 1, "0123456789abcdefABCDEF")
                          : digits
                    : 0;
    if (digits) {
        char number[9] = "";
        memcpy(number, at + 1, digits);
        put_character(out, strtoul(number, NULL, 16));
        return at + 1 + digits;
    }
    if (letter && *at) {
        fputc(codes[letter - letters], out);
        return at + 1;
    }
    fputc('\\', out);
    return at;
}

/*
 * Read a quoted part of a word. Return the position after the closing quote, or the end of the
 * text.
 */
static const char *read_quoted(const char *at, char kind, FILE *out, bool *closed)
{
    char quote = kind == '"' ? '"' : '\'';
    while (*at && *at != quote) {
        if (kind == '$' && *at == '\\') {
            at = read_escape(at + 1, out);
        } else {
            at += kind == '"' && *at == '\\' && at[1] && strchr("\"\\$`", at[1]) ? 1 : 0;
            fputc(*at++, out);
        }
    }
    *closed = *at;
    return *at ? at + 1 : at;
}

/* Return the length of a backslash and the line end that it escapes, or 0 if there is none. */
static size_t continuation_at(const char *at)
{
    return !strncmp(at, "\\\n", 2) ? 2 : !strncmp(at, "\\\r\n", 3) ? 3 : 0;
}

/* Read one word, and return the position after it. */
static const char *read_word(const char *at, FILE *out, bool *closed)
{
    while (*closed && *at && !strchr(" \t\r\n", *at)) {
        if (*at == '\'' || *at == '"') {
            at = read_quoted(at + 1, *at, out, closed);
        } else if (*at == '$' && at[1] == '\'') {
            at = read_quoted(at + 2, '$', out, closed);
        } else if (continuation_at(at)) {
            at += continuation_at(at);
        } else {
            at += *at == '\\' && at[1] ? 1 : 0;
            fputc(*at++, out);
        }
    }
    return at;
}

/*
 * Skip blanks and comments up to the next word. If `has_words` is set, stop at the end of the line.
 */
static const char *skip_to_word(const char *at, unsigned *line, bool has_words)
{
    for (;;) {
        at += strspn(at, " \t\r");
        if (*at == '#')
            at += strcspn(at, "\n");
        const size_t line_end = *at == '\n' ? !has_words : continuation_at(at);
        if (!line_end)
            return at;
        (*line)++;
        at += line_end;
    }
}

enum outcome line_read(const char **text, unsigned *line, struct line *words, struct error *err)
{
    bool closed = true;
    line_clear(words);
    const char *at = skip_to_word(*text, line, false);
    words->line = *line;
    while (closed && *at && *at != '\n') {
        struct capture word;
        const char *end = read_word(at, capture_begin(&word), &closed);
        ARRAY_APPEND(words->list, words->count, words->room, capture_end(&word));
        for (; at < end; at++)
            *line += *at == '\n';
        words->touched = !*at;
        at = closed ? skip_to_word(at, line, true) : at;
    }
    *text = at;
    if (closed)
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, NULL, "A quote that begins in line %u is not closed.",
                  words->line);
}

/* Decode one UTF-8 character into *code. Return its length in bytes, or 0 if it is invalid. */
static size_t character_at(const unsigned char *at, unsigned long *code)
{
    size_t length = *at < 0x80 ? 1 : *at < 0xc2 ? 0 : *at < 0xe0 ? 2 : *at < 0xf0 ? 3 : 4;
    *code = length < 2 ? *at : *at & (0x7fU >> length);
    for (size_t i = 1; i < length; i++) {
        if ((at[i] & 0xc0) != 0x80)
            return 0;
        *code = *code << 6 | (at[i] & 0x3f);
    }
    return length;
}

/* Return whether a character is a control code, or changes how a terminal shows its neighbours. */
static bool is_hidden(unsigned long code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || code == 0xad || code == 0x61c ||
           (code >= 0x200b && code <= 0x200f) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2060 && code <= 0x206f) || code == 0xfeff;
}

/* Write a word in the form $'...', with escape sequences. */
static void write_escaped(FILE *out, const char *word)
{
    unsigned long code;
    fputs("$'", out);
    for (const unsigned char *at = (const unsigned char *)word; *at;) {
        size_t length = character_at(at, &code);
        if (*at == '\n')
            fputs("\\n", out);
        else if (*at == '\t')
            fputs("\\t", out);
        else if (*at == '\'' || *at == '\\')
            fprintf(out, "\\%c", *at);
        else if (!length)
            fputc('?', out);
        else if (is_hidden(code))
            fprintf(out, "\\u%04lx", code);
        else
            fwrite(at, 1, length, out);
        at += length ? length : 1;
    }
    fputc('\'', out);
}

void word_write(FILE *out, const char *word)
{
    bool is_plain = *word, is_clear = true;
    unsigned long code;
    for (const unsigned char *at = (const unsigned char *)word; *at;) {
        size_t length = character_at(at, &code);
        bool letter = (*at | 0x20) >= 'a' && (*at | 0x20) <= 'z';
        is_plain = is_plain && (letter || (*at >= '0' && *at <= '9') || strchr(plain, *at));
        is_clear = is_clear && length && !is_hidden(code) && *at != '\'';
        at += length ? length : 1;
    }
    if (is_plain)
        fputs(word, out);
    else if (is_clear)
        fprintf(out, "'%s'", word);
    else
        write_escaped(out, word);
}
