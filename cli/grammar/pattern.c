/*
 * Describes YANG patterns in words. Most patterns are a character class, perhaps with another class
 * for the first character, and their description is generated. Any other pattern is looked up in a
 * table, by its first characters.
 */
#include "cli/grammar/pattern.h"

#include <ctype.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"

static const struct {
    const char *begin, *words;
} known[] = {
    {"$(5|6|y)$", "a password hash, as 'openssl passwd -6' makes it"},
    {"((([a-zA-Z0-9_]", "a host name"},
    {"(0|1|2|\\*)", "an object identifier in numbers, such as 1.3.6.1.2.1"},
    {"([0-9a-fA-F]{2}(:", "bytes in hexadecimal, such as 80:00:1f:88"},
    {"([0-9a-fA-F]{2})*", "bytes in hexadecimal, such as 00ff"},
    {"([1-9][0-9]{0,3}|", "a range, such as 30000-30100"},
    {"(ssh-(", "a public key as in authorized_keys, in quotes: 'ssh-ed25519 AAAA...'"},
    {"(/[^/]+)+", "the full path of a folder, without '/' at its end"},
    {"/[^\\p{Cc}]*|unix:", "the full path of a socket"},
    {"/[!-~]*|http", "a path that begins with '/', or a URL"},
    {"/dev/", "the path of a device, such as /dev/sdb"},
    {"/[A-Za-z", "a full path, without spaces or quotes"},
    {"/[!-~]", "a full path, without spaces"},
    {"/", "a full path, such as /usr/local/bin/check"},
    {"[!-~]+( [", "words of ASCII characters"},
    {"[+\\-]?(INFINITY", "a number, INFINITY or -INFINITY"},
    {"[0-9]+(_", "the number of a job, such as 42 or 42_7"},
    {"[0-9]+(-", "a number or a range, such as 10-20"},
    {"[0-9]{1,10}-", "a range, such as 1000-1999"},
    {"[0-9]{1,4}(-", "a number or a range, such as 9-16"},
    {"[0-9]{1,5}(-", "a number or a range, such as 8000-8080"},
    {"[0-9]{4}-?", "a date such as 2026-01-31, or '2026-01-31 12:00'"},
    {"[0-9a-fA-F]+(,", "a mask in hexadecimal, such as ff"},
    {"[0-9a-fA-F]{2}(:", "a MAC address, such as 02:00:5e:00:01:01"},
    {"[A-Za-z0-9!#$%", "a mail address, such as ops@example.org"},
    {"[A-Za-z0-9:]([", "host names or addresses, such as node[1-4],head"},
    {"[A-Za-z0-9]([A-Za-z0-9_.\\-]|", "host names, such as node[1-4],head"},
    {"[A-Za-z0-9\\-._~+/]+=*", "letters, digits and - . _ ~ + /, with = only at the end"},
    {"[A-Za-z0-9_.\\-]+(/", "a realm, or two: FROM/TO"},
    {"[A-Za-z0-9_]([A-Za-z0-9_.\\-])*/", "a resource and a volume, such as web/0"},
    {"[^\"#\\\\", "one line without the characters \" # \\"},
    {"[^\"\\p{Cc}]", "one line without double quotes"},
    {"[^/\\s]+|/", "a name without spaces, or a full path"},
    {"[^/\\s]", "a name without spaces or '/'"},
    {"[a-z_][a-z0-9_.\\-]*[$]", "the name of a user"},
    {"\\P{Cc}", "one line of text, without control characters"},
    {"\\S", "a word without spaces"},
    {"\\d{4}-", "a time such as 2026-01-31T12:00:00Z"},
};

/* A set of ASCII characters. */
struct set {
    bool has[128];
};

/*
 * Parse a character class such as "[a-z_\-]". Return the position after it, or NULL if it is not a
 * simple class of ASCII characters.
 */
static const char *read_set(const char *at, struct set *set)
{
    *set = (struct set){{false}};
    if (*at++ != '[' || *at == '^')
        return NULL;
    while (*at != ']') {
        unsigned char ends[2];
        for (int i = 0; i < 2; i++) {
            if (*at == '\\' && isalnum((unsigned char)*++at))
                return NULL;
            ends[i] = ends[1] = (unsigned char)*at++;
            if (!ends[i] || ends[i] > 127)
                return NULL;
            if (i || *at != '-' || at[1] == ']')
                break;
            at++;
        }
        for (unsigned c = ends[0]; c <= ends[1]; c++)
            set->has[c] = true;
    }
    return at + 1;
}

static void write_signs(FILE *out, const struct set *set, bool had)
{
    for (int c = '!'; c <= '~'; c++)
        if (ispunct(c) && set->has[c] == had)
            fprintf(out, " %c", c);
}

static void write_set(FILE *out, const struct set *set)
{
    int signs = 0;
    for (int c = '!'; c <= '~'; c++)
        signs += ispunct(c) && set->has[c];
    if (signs > 24) { /* ASCII has 32 punctuation characters. */
        fputs("ASCII characters", out);
        if (!set->has[' '] || signs < 32)
            fprintf(out, " without%s%s", set->has[' '] ? "" : " spaces",
                    !set->has[' '] && signs < 32 ? " and" : "");
        write_signs(out, set, false);
        return;
    }
    const char *parts[] = {!set->has['a']  ? NULL
                           : set->has['A'] ? "letters"
                                           : "lower-case letters",
                           set->has['0'] ? "digits" : NULL, set->has[' '] ? "spaces" : NULL};
    int written = 0;
    for (size_t i = 0; i < COUNT(parts); i++)
        if (parts[i])
            fprintf(out, "%s%s", written++ ? ", " : "", parts[i]);
    fputs(!signs ? "" : written ? " and" : "the characters", out);
    write_signs(out, set, true);
}

/*
 * Describe a pattern of the form "[set]+", "[set]*", "[first][set]*" or "[first]([set])*". Return
 * false for other forms.
 */
static bool describe_sets(FILE *out, const char *pattern)
{
    struct set first, rest;
    const char *at = read_set(pattern, &first);
    if (!at)
        return false;
    rest = first;
    if (strcmp(at, "+") != 0 && strcmp(at, "*") != 0) {
        const char *end = *at == '(' ? ")*" : "*";
        if (!(at = read_set(at + (*at == '('), &rest)) || strcmp(at, end) != 0)
            return false;
    }
    write_set(out, &rest);
    if (memcmp(&first, &rest, sizeof(first)) != 0) {
        fputs(" (at the beginning only ", out);
        write_set(out, &first);
        fputc(')', out);
    }
    return true;
}

bool pattern_describe(FILE *out, const char *pattern)
{
    if (describe_sets(out, pattern))
        return true;
    for (size_t i = 0; i < COUNT(known); i++)
        if (starts_with(pattern, known[i].begin))
            return fputs(known[i].words, out), true;
    return false;
}
