/*
 * Split a line of keepalived.conf(5) into words.
 */
#include "importer/keepalived/keepalived_tokens.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "importer/import.h"

#define BLANKS " \t\f\n\r\v"

void words_clear(struct words *words)
{
    for (size_t i = 0; i < words->count; i++)
        free(words->list[i]);
    free(words->list);
    *words = (struct words){0};
}

void words_add(struct words *words, char *word)
{
    words->list = xreallocarray(words->list, words->count + 2, sizeof(*words->list));
    words->list[words->count++] = word;
    words->list[words->count] = NULL;
}

bool words_decomment(char *line, bool expanded)
{
    bool quoted = false, goes_on = false;
    char *to = line;
    for (const char *from = line; *from; from++) {
        if (*from == '\\' && !from[1] && !expanded) {
            goes_on = true;
            break;
        }
        bool escaped = *from == '\\' && from[1];
        char next = from[escaped];
        const bool comment = !quoted && (next == '#' || next == '!');
        if (comment && escaped && expanded) {
            *to++ = *++from;
            continue;
        }
        /*
         * In a file, a backslash does not escape '#', because keepalived scans its unescaped copy
         * of the line again.
         */
        if (comment) {
            goes_on = from[strlen(from) - 1] == '\\';
            break;
        }
        quoted = quoted != (*from == '"');
        *to++ = *from;
        if (escaped)
            *to++ = *++from;
    }
    while (to > line && isspace((unsigned char)to[-1]))
        to--;
    *to = '\0';
    return goes_on;
}

const char *words_brace(const char *text)
{
    while (*(text += strcspn(text, "{}\"")) == '"') {
        const char *end = strchr(text + 1, '"');
        text = end ? end + 1 : text + strlen(text);
    }
    return text;
}

bool words_plain(const char *line, size_t length, struct words *words)
{
    const char *end = line + length;
    for (;;) {
        while (line < end && isspace((unsigned char)*line))
            line++;
        if (line == end)
            return true;
        const char *from = line;
        if (*line == '"') {
            from++;
            line = memchr(from, '"', (size_t)(end - from));
            if (!line)
                return false;
            words_add(words, xstrndup(from, (size_t)(line - from)));
            line++;
            continue;
        }
        while (line < end && *line != '"' && !isspace((unsigned char)*line))
            line++;
        words_add(words, xstrndup(from, (size_t)(line - from)));
    }
}

/*
 * Parse the digits of a numeric escape, and return the character. `most` limits the number of
 * digits; -1 means no limit.
 * @param[in,out] text Points to the first digit, and is advanced past the last.
 */
static char take_digits(const char **text, int base, int most)
{
    unsigned value = 0;
    for (; most && isxdigit((unsigned char)**text) && (base == 16 || **text < '8'); most--) {
        char digit = *(*text)++;
        value = value * (unsigned)base +
                (unsigned)(isdigit((unsigned char)digit) ? digit - '0' : (digit | ' ') - 'a' + 10);
    }
    return (char)value;
}

/*
 * Decode a backslash escape, and return the character.
 * @param[in,out] text Points just after the backslash, and is advanced past the escape.
 */
static char take_escaped(const char **text)
{
    static const char letters[] = "abEfnrtv", meant[] = "\a\b\033\f\n\r\t\v";
    if (**text == 'x' && isxdigit((unsigned char)(*text)[1])) {
        (*text)++;
        return take_digits(text, 16, -1);
    }
    if (**text >= '0' && **text <= '7')
        return take_digits(text, 8, 3);
    const char *letter = strchr(letters, **text);
    char escaped = letter ? meant[letter - letters] : **text;
    (*text)++;
    return escaped;
}

/*
 * Copy one word, and resolve its quotes and escapes. Return false if a quote or an escape is
 * unfinished.
 */
static bool take_word(const char **text, char *to)
{
    char quote = '\0';
    while (**text && (quote || !strchr(BLANKS, **text))) {
        char now = *(*text)++;
        if (now == '\\') {
            if (**text)
                *to++ = take_escaped(text);
            else
                quote = now; /* treat a final backslash like an unclosed quote */
        } else if (quote ? now == quote : now == '"' || now == '\'') {
            quote = quote ? '\0' : now;
        } else {
            *to++ = now;
        }
    }
    *to = '\0';
    return !quote;
}

bool words_quoted(const char *line, struct words *words)
{
    AUTO_FREE char *word = xmalloc(strlen(line) + 1);
    bool whole = true;
    for (line += strspn(line, BLANKS); *line && whole; line += strspn(line, BLANKS)) {
        whole = take_word(&line, word);
        words_add(words, xstrdup(word));
    }
    if (!whole)
        words_clear(words);
    return whole;
}
