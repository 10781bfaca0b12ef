#include "base/xml_look.h"

#include <string.h>

#include "base/xml_scan.h"

size_t xml_undeclared(const char *message, size_t length)
{
    struct xml_tag found = {0};
    const char *tag = xml_first_tag(message, message + length);
    if (tag)
        xml_behind_tag(tag, message + length, &found);
    if (!found.whole || found.has_namespace)
        return 0;
    return (size_t)(tag - message) + strcspn(tag, " \t\r\n/>");
}

void xml_drop_mark(struct text *message)
{
    if (message->length >= 3 && !memcmp(message->data, "\xef\xbb\xbf", 3))
        text_drop(message, 3);
}

struct xml_look xml_look(const char *message, size_t length)
{
    struct xml_look look = {.has_nul = memchr(message, '\0', length) != NULL};
    const char *end = message + length, *at = message;
    size_t depth = 0;
    bool first = true;
    look.wild = look.has_nul;
    while (!look.wild && (at = memchr(at, '<', (size_t)(end - at))) && end - at > 1) {
        struct xml_tag found = {0};
        const char *other = xml_behind_other(at, end);
        if (other) {
            depth -= at[1] == '/' && depth > 0;
            look.has_remarks |= depth && xml_is_remark(at);
            at = other;
            continue;
        }
        const char *tag = at;
        at = xml_behind_tag(at, end, &found);
        look.has_message_id |= first && found.has_id;
        if (!first && !look.edits)
            look.edits = found.edits;
        first = false;
        look.outermost += !depth;
        depth += !found.empty;
        look.too_deep = depth + found.empty > XML_DEPTH_MAX;
        look.wild = look.too_deep || at - tag > XML_TAG_MAX;
    }
    return look;
}

void xml_escape_returns(struct text *xml)
{
    struct text escaped = {.may_fail = xml->may_fail};
    if (xml->failed || !xml->length || !memchr(xml->data, '\r', xml->length))
        return;
    for (const char *at = xml->data; *at;) {
        const size_t plain = strcspn(at, "\r");
        text_add(&escaped, at, plain);
        at += plain;
        if (!*at)
            break;
        text_add_string(&escaped, "&#13;");
        at++;
    }
    text_free(xml);
    *xml = escaped;
}
