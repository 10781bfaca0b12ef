#include "agent/page/html.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void html_escape(struct text *html, const char *text)
{
    while (*text) {
        size_t plain = strcspn(text, "&<>\"'");
        text_add(html, text, plain);
        text += plain;
        if (!*text)
            return;
        text_add_string(html, *text == '&'   ? "&amp;"
                              : *text == '<' ? "&lt;"
                              : *text == '>' ? "&gt;"
                              : *text == '"' ? "&quot;"
                                             : "&#39;");
        text++;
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
            html_escape(html, text ? text : "");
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

static struct shown scale(double number, double step, const char *const *units)
{
    size_t unit = 0;
    while (number >= step && units[unit + 1]) {
        number /= step;
        unit++;
    }
    int digits = number == (double)(long)number || number >= 100 ? 0 : 1;
    return show("%.*f%s%s", digits, number, *units[unit] ? "\302\240" : "", units[unit]);
}

struct shown show_amount(double number)
{
    static const char *const units[] = {"", "k", "M", "G", "T", NULL};
    return number < 10000 ? scale(number, 1e300, units) : scale(number, 1000, units);
}

struct shown show_octets(double number)
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", NULL};
    return scale(number, 1024, units);
}
