/*
 * The scanner that splits the text of a drbd.conf(5) into tokens.
 */
#include "importer/drbd/drbd_token.h"

#include <ctype.h>
#include <string.h>

#include "base/string_match.h"

/* The maximum lengths that drbdadm accepts for an unquoted word and for a quoted text. */
enum { WORD_MAX_LENGTH = 128, TEXT_MAX_LENGTH = 255 };

static bool is_of_word(char c)
{
    return c && (isalnum((unsigned char)c) || strchr("/._-", c));
}

/*
 * The no-break space U+00A0 in UTF-8, which text copied from a web page often has instead of a
 * blank. It gets a specific error message, because it is invisible and a general error would not
 * reveal it.
 */
#define NO_BREAK_SPACE "\xC2\xA0"

static bool pass_no_break_space(struct drbd_scanner *scanner)
{
    if (!starts_with(scanner->at, NO_BREAK_SPACE))
        return false;
    if (!scanner->pasted && !scanner->quiet) {
        import_left(scanner->import, scanner->place,
                    "a no-break space, as in text copied from a web page, counts as a blank; "
                    "drbdadm refuses the file");
        scanner->pasted = true;
    }
    scanner->at += strlen(NO_BREAK_SPACE) - 1;
    return true;
}

/* Skip blanks, line breaks and comments up to the next token. */
static void pass_blanks(struct drbd_scanner *scanner)
{
    for (;; scanner->at++) {
        if (*scanner->at == '#')
            scanner->at += strcspn(scanner->at, "\n");
        if (*scanner->at == '\n')
            scanner->place.line++;
        else if (*scanner->at != ' ' && *scanner->at != '\t' && !pass_no_break_space(scanner))
            return;
    }
}

/*
 * Read a quoted text, in which a backslash escapes the next character. If the closing quote is
 * missing, the text ends before the next ';' or at the end of the line.
 */
static char *take_quoted(struct drbd_scanner *scanner, size_t *length)
{
    const char *from = ++scanner->at;
    size_t raw = 0;
    while (from[raw] && from[raw] != '"' && from[raw] != '\n')
        raw += from[raw] == '\\' && from[raw + 1] && from[raw + 1] != '\n' ? 2 : 1;
    bool closed = from[raw] == '"';
    if (!closed) {
        raw = strcspn(from, ";\n");
        scanner->in_quotes = !scanner->in_quotes;
        if (!scanner->quiet)
            import_left(scanner->import, scanner->place,
                        "a quotation mark is not closed in its line; drbdadm refuses the file");
    }
    char *text = xmalloc(raw + 1), *to = text;
    *length = 0;
    for (size_t i = 0; i < raw; i++, ++*length) {
        i += from[i] == '\\' && i + 1 < raw;
        *to++ = from[i];
    }
    *to = '\0';
    scanner->at = from + raw + closed;
    return text;
}

/* Read an unquoted word, or else a single character that cannot be part of a word. */
static char *take_plain(struct drbd_scanner *scanner, size_t *length)
{
    const char *from = scanner->at;
    while (is_of_word(*scanner->at))
        scanner->at++;
    if (scanner->at == from) /* take all bytes of a multi-byte UTF-8 character */
        do
            scanner->at++;
        while (((unsigned char)*scanner->at & 0xC0) == 0x80);
    *length = (size_t)(scanner->at - from);
    return xstrndup(from, *length);
}

/* Mark a token as hidden if it may be part of a secret. */
static void guard_secret(struct drbd_scanner *scanner, struct drbd_token *token, bool quoted)
{
    static const char keyword[] = "shared-secret";
    /*
     * If a quotation mark is missing, a whole shared-secret statement can end up inside another
     * quoted text. Cut that text off after the keyword, so that the secret cannot be printed.
     */
    char *swallowed = quoted && (!scanner->hiding || scanner->has_value)
                          ? strcasestr(token->text, keyword)
                          : NULL;
    if (swallowed && strpbrk(token->text, " \t;"))
        swallowed[strlen(keyword)] = '\0';
    bool glued =
        !strncasecmp(token->text, keyword, strlen(keyword)) && token->text[strlen(keyword)];
    token->hidden = quoted || glued || scanner->hiding;
    scanner->has_value = scanner->hiding && (quoted || !strcasestr(token->text, "-secret"));
    scanner->hiding = scanner->hiding || strcasestr(token->text, "secret");
    scanner->ended = false;
}

struct drbd_token drbd_next(struct drbd_scanner *scanner)
{
    static const char marks[] = {[DRBD_OPEN] = '{', [DRBD_CLOSE] = '}', [DRBD_SEMICOLON] = ';'};
    pass_blanks(scanner);
    struct drbd_token token = {.place = scanner->place,
                               .first = scanner->place.line != scanner->last};
    scanner->last = scanner->place.line;
    if (token.first && scanner->ended && !scanner->in_quotes)
        scanner->hiding = false;
    if (!*scanner->at)
        return token;
    for (size_t i = DRBD_OPEN; i < sizeof(marks); i++)
        if (*scanner->at == marks[i]) {
            scanner->at++;
            scanner->ended = scanner->has_value && i != DRBD_OPEN;
            token.kind = (enum drbd_token_kind)i;
            return token;
        }
    bool quoted = *scanner->at == '"';
    size_t length, most = quoted ? TEXT_MAX_LENGTH : WORD_MAX_LENGTH;
    token.kind = DRBD_WORD;
    token.text = quoted ? take_quoted(scanner, &length) : take_plain(scanner, &length);
    token.odd = length > most;
    guard_secret(scanner, &token, quoted);
    if (token.odd && !scanner->quiet)
        import_left(scanner->import, token.place,
                    "a %s has more than %zu characters; drbdadm refuses the file",
                    quoted ? "text in quotes" : "word", most);
    return token;
}
