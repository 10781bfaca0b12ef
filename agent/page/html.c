#include "agent/page/html.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "view/format.h"

static void escape(struct text *html, const char *text)
{
    static const char *const entities[UCHAR_MAX + 1] = {
        ['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;", ['\''] = "&#39;"};
    while (*text) {
        const size_t misleading = format_misleading_length(text);
        const char *entity = misleading ? "?" : entities[(unsigned char)*text];
        text_add(html, entity ? entity : text, entity ? strlen(entity) : 1);
        text += misleading ? misleading : 1;
    }
}

void html_put(struct text *html, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    while (*format) {
        size_t plain = strcspn(format, "%");
        text_add(html, format, plain);
        format += plain;
        if (!*format)
            break;
        if (format[1] == 's') {
            const char *text = va_arg(args, const char *);
            escape(html, text ? text : "");
        } else {
            text_add_string(html, "%");
        }
        format += format[1] ? 2 : 1;
    }
    va_end(args);
}

struct shown show(const char *format, ...)
{
    struct shown shown;
    va_list args;
    va_start(args, format);
    vsnprintf(shown.text, sizeof(shown.text), format, args);
    va_end(args);
    return shown;
}
