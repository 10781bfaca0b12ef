#include "view/format.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/alloc.h"
#include "base/array.h"
#include "base/clock.h"
#include "view/data.h"

#define SECOND INT64_C(1000000000)

struct format format_moment(const char *text)
{
    struct format result = {""};
    int64_t nanoseconds;
    struct tm tm;
    if (!clock_of_text(text, &nanoseconds))
        return result;
    time_t seconds = nanoseconds / SECOND;
    if (localtime_r(&seconds, &tm))
        strftime(result.text, sizeof(result.text), "%F %T", &tm);
    return result;
}

static struct format format_duration(int64_t nanoseconds)
{
    struct format result;
    long seconds = nanoseconds > 0 ? (long)(nanoseconds / SECOND) : 0;
    if (seconds < 60)
        snprintf(result.text, sizeof(result.text), "%ld s", seconds);
    else if (seconds < 3600)
        snprintf(result.text, sizeof(result.text), "%ld min", seconds / 60);
    else if (seconds < 86400)
        snprintf(result.text, sizeof(result.text), "%ld h %ld min", seconds / 3600,
                 seconds / 60 % 60);
    else
        snprintf(result.text, sizeof(result.text), "%ld d %ld h", seconds / 86400,
                 seconds / 3600 % 24);
    return result;
}

struct format format_age(const char *text)
{
    int64_t then;
    return clock_of_text(text, &then) ? format_duration(clock_now() - then) : (struct format){""};
}

struct format format_rest(const char *text)
{
    struct format result = {""};
    int64_t then;
    if (!clock_of_text(text, &then))
        return result;
    int64_t rest = then - clock_now();
    if (rest <= 0 || rest >= 600 * SECOND)
        return format_duration(rest);
    snprintf(result.text, sizeof(result.text), "%" PRId64 " s", rest / SECOND);
    return result;
}

/* Divide a number by `step` until it is below `step`, and format it with the matching unit. */
static struct format scale(uint64_t number, uint64_t step, const char *const *units)
{
    struct format result;
    double value = (double)number;
    size_t unit = 0;
    while (value >= (double)step && units[unit + 1]) {
        value /= (double)step;
        unit++;
    }
    snprintf(result.text, sizeof(result.text), "%.*f%s", unit ? 1 : 0, value, units[unit]);
    return result;
}

struct format format_amount(uint64_t number)
{
    static const char *const units[] = {"", "k", "M", "G", "T", NULL};
    struct format result;
    if (number >= 10000)
        return scale(number, 1000, units);
    snprintf(result.text, sizeof(result.text), "%" PRIu64, number);
    return result;
}

struct format format_octets(uint64_t number)
{
    static const char *const units[] = {" B", " KiB", " MiB", " GiB", " TiB", " PiB", NULL};
    return scale(number, 1024, units);
}

static struct format join(const char *address, const char *port)
{
    struct format result;
    snprintf(result.text, sizeof(result.text), strchr(address, ':') ? "[%s]:%s" : "%s:%s", address,
             port);
    return result;
}

struct format format_endpoint(const struct lyd_node *node)
{
    return join(data_text(node, "address"), data_text(node, "port"));
}

#define EXTRA_PORTS_SHOWN 3

struct format format_service(const struct lyd_node *server)
{
    struct format result = {""};
    const char *protocol = data_text(server, "protocol"),
               *mark = data_text(server, "firewall-mark");
    size_t members = data_count(server, "member");
    if (members)
        snprintf(result.text, sizeof(result.text), "%zu %s", members,
                 members == 1 ? "address" : "addresses");
    else if (*mark)
        snprintf(result.text, sizeof(result.text), "mark %s", mark);
    else
        snprintf(result.text, sizeof(result.text), "%.8s %.100s", *protocol ? protocol : "tcp",
                 format_endpoint(server).text);
    size_t shown = 0;
    DATA_FOR(server, "extra-port", port) {
        const size_t length = strlen(result.text);
        snprintf(result.text + length, sizeof(result.text) - length, ",%s",
                 shown < EXTRA_PORTS_SHOWN ? lyd_get_value(port) : "...");
        if (shown++ == EXTRA_PORTS_SHOWN)
            break;
    }
    return result;
}

size_t format_misleading_length(const char *text)
{
    static const char *const ranges[][2] = {{"\u061c", "\u061c"},
                                            {"\u200e", "\u200f"},
                                            {"\u2028", "\u202e"},
                                            {"\u2066", "\u2069"},
                                            {"\ufeff", "\ufeff"}};
    for (size_t i = 0; *text & 0x80 && i < COUNT(ranges); i++) {
        const size_t length = strlen(ranges[i][0]);
        if (strncmp(text, ranges[i][0], length) >= 0 && strncmp(text, ranges[i][1], length) <= 0)
            return length;
    }
    return 0;
}

char *format_xml(const char *text)
{
    char *result = xmalloc(strlen(text) * 5 + 1), *to = result;
    for (; *text; text++) {
        const char *entity = *text == '&' ? "&amp;" : *text == '<' ? "&lt;" : "&gt;";
        if (strchr("&<>", *text))
            to = stpcpy(to, entity);
        else
            *to++ = *text;
    }
    *to = '\0';
    return result;
}

void format_element(FILE *out, const char *name, const char *text)
{
    AUTO_FREE char *content = text ? format_xml(text) : NULL;
    if (content)
        fprintf(out, "<%s>%s</%.*s>", name, content, (int)strcspn(name, " "), name);
}
