#include "view/template.h"

#include <string.h>

/*
 * Return the next character that is listed in `marks` and is outside brackets, or else the end of
 * the text.
 */
static const char *find_mark(const char *at, const char *marks)
{
    for (int depth = 0; *at && (depth || !strchr(marks, *at)); at++)
        depth += (*at == '[') - (*at == ']');
    return at;
}

/*
 * Write one alternative of a template.
 * @param out The stream, or NULL to check only whether the alternative can be expanded.
 * @return Whether none of its leaves is missing.
 */
static bool write_alternative(FILE *out, const char *at, template_leaf *leaf, const void *arg)
{
    for (const char *end = find_mark(at, "|]"); at < end; at++) {
        char name[80];
        if (*at == '[') {
            if (out)
                template_write(out, at + 1, leaf, arg);
            at = find_mark(at + 1, "]");
        } else if (*at == '{') {
            const size_t length = strcspn(at + 1, "}");
            snprintf(name, sizeof(name), "%.*s", (int)length, at + 1);
            if (!leaf(out, name, arg))
                return false;
            at += length + 1;
        } else if (out) {
            fputc(*at, out);
        }
    }
    return true;
}

bool template_write(FILE *out, const char *template, template_leaf *leaf, const void *arg)
{
    while (!write_alternative(NULL, template, leaf, arg)) {
        template = find_mark(template, "|]");
        if (*template ++!= '|')
            return false;
    }
    return !out || write_alternative(out, template, leaf, arg);
}
