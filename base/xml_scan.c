/*
 * A light scanner for unparsed XML.
 */
#include "base/xml_scan.h"

#include <string.h>

/* Return the position after the first `closing` from `at` on, or `end` if there is none. */
static const char *behind(const char *at, const char *end, const char *closing)
{
    const char *found = memmem(at, (size_t)(end - at), closing, strlen(closing));
    return found ? found + strlen(closing) : end;
}

static bool is_space(char c)
{
    return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

static bool is_attribute(const char *at, const char *end, const char *name)
{
    size_t length = strlen(name);
    return (size_t)(end - at) > length && !memcmp(at, name, length) &&
           (is_space(at[length]) || at[length] == '=');
}

const char *xml_behind_tag(const char *at, const char *end, struct xml_tag *tag)
{
    char quote = 0, before = 0;
    for (; at < end; at++) {
        if (quote) {
            quote = *at == quote ? 0 : quote;
        } else if (*at == '>') {
            tag->empty = before == '/';
            tag->whole = true;
            return at + 1;
        } else if (*at == '"' || *at == '\'') {
            quote = *at;
        } else if (is_space(before)) {
            tag->has_id |= is_attribute(at, end, "message-id");
            tag->edits = is_attribute(at, end, "operation") ? "operation"
                         : is_attribute(at, end, "insert")  ? "insert"
                                                            : tag->edits;
            tag->has_namespace |= is_attribute(at, end, "xmlns");
        }
        before = *at;
    }
    return end;
}

const char *xml_behind_other(const char *at, const char *end)
{
    if (at[1] == '/')
        return behind(at, end, ">");
    if (at[1] == '?')
        return behind(at + 2, end, "?>");
    if (at[1] != '!')
        return NULL;
    bool data = (size_t)(end - at) >= 9 && !memcmp(at, "<![CDATA[", 9);
    bool comment = (size_t)(end - at) >= 4 && !memcmp(at, "<!--", 4);
    return comment ? behind(at + 4, end, "-->") : behind(at, end, data ? "]]>" : ">");
}

const char *xml_first_tag(const char *at, const char *end)
{
    const char *other;
    while ((at = memchr(at, '<', (size_t)(end - at))) && end - at > 1 &&
           (other = xml_behind_other(at, end)))
        at = other;
    return at && end - at > 1 ? at : NULL;
}

bool xml_is_named(const char *tag, const char *behind_it, const char *name)
{
    const char *start = tag + 1, *at = start;
    for (; at < behind_it && !is_space(*at) && *at != '>' && *at != '/'; at++)
        start = *at == ':' ? at + 1 : start;
    return (size_t)(at - start) == strlen(name) && !memcmp(start, name, (size_t)(at - start));
}

bool xml_is_remark(const char *at)
{
    return at[1] == '?' || !strncmp(at, "<!--", 4);
}

size_t xml_strip(char *xml, size_t length)
{
    const char *end = xml + length, *at = xml, *tag, *next;
    char *to = xml;
    while ((tag = memchr(at, '<', (size_t)(end - at))) && end - tag > 1) {
        next = xml_behind_other(tag, end);
        bool remark = next && next < end && xml_is_remark(tag);
        next = next ? next : xml_behind_tag(tag, end, &(struct xml_tag){0});
        size_t kept = (size_t)((remark ? tag : next) - at);
        memmove(to, at, kept);
        to += kept;
        at = next;
    }
    memmove(to, at, (size_t)(end - at));
    to += end - at;
    *to = '\0';
    return (size_t)(to - xml);
}
