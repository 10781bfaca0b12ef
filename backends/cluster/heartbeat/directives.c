/*
 * Parses the values of ha.cf by the rules of Heartbeat's config.c and of libplumb.
 */
#include "backends/cluster/heartbeat/directives.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"
#include "base/string_match.h"

#define TIME "a time above 0, in seconds or with the unit ms, such as 2 or 500ms"
#define BOOLEAN "on or off"

long heartbeat_milliseconds(const char *text)
{
    const char *unit = text + strspn(text, "0123456789.");
    double factor = !*unit                        ? 1000
                    : !strncasecmp(unit, "ms", 2) ? 1
                    : !strncasecmp(unit, "us", 2) ? 0.001
                                                  : 0;
    double time = strtod(text, NULL) * factor + 0.5;
    return unit != text && factor > 0 && time < 1e9 ? (long)time : -1;
}

int heartbeat_boolean(const char *text)
{
    static const char *const words[][2] = {
        {"off", "on"}, {"no", "yes"}, {"false", "true"}, {"n", "y"}, {"0", "1"}};
    for (size_t i = 0; i < COUNT(words); i++)
        for (int truth = 0; truth < 2; truth++)
            if (!strcasecmp(text, words[i][truth]))
                return truth;
    return -1;
}

static bool is_time(const char *text)
{
    return heartbeat_milliseconds(text) > 0;
}

static bool is_boolean(const char *text)
{
    return heartbeat_boolean(text) >= 0;
}

static bool is_failback(const char *text)
{
    return is_boolean(text) || !strcasecmp(text, "legacy");
}

static bool is_between(const char *text, long least, long most)
{
    char *end;
    long number = strtol(text, &end, 10);
    return end != text && !*end && number >= least && number <= most;
}

static bool is_level(const char *text)
{
    return is_between(text, 0, 255);
}

static bool is_priority(const char *text)
{
    return is_between(text, 1, 99);
}

static bool is_port(const char *text)
{
    return is_between(text, 1, 65535);
}

static bool is_format(const char *text)
{
    return !strcmp(text, "classic") || !strcmp(text, "netstring");
}

static bool is_facility(const char *text)
{
    static const char *const names[] = {"auth",     "authpriv", "cron", "daemon", "ftp",
                                        "kern",     "lpr",      "mail", "mark",   "news",
                                        "security", "syslog",   "user", "uucp",   "none"};
    if (string_index(text, names, COUNT(names)) >= 0)
        return true;
    return strlen(text) == 6 && starts_with(text, "local") && is_between(text + 5, 0, 7);
}

static bool is_path(const char *text)
{
    return *text == '/' && strlen(text) < 256;
}

static const struct directive {
    const char *name;
    bool (*takes)(const char *text);
    const char *wants;
} directives[] = {
    {"auto_failback", is_failback, BOOLEAN},
    {"coredumps", is_boolean, BOOLEAN},
    {"debug", is_level, "a number from 0 to 255"},
    {"initdead", is_time, TIME},
    {"keepalive", is_time, TIME},
    {"logfacility", is_facility, "a facility of syslog, such as daemon or local0"},
    {"msgfmt", is_format, "classic or netstring"},
    {"realtime", is_boolean, BOOLEAN},
    {"rtprio", is_priority, "a number from 1 to 99"},
    {"udpport", is_port, "a number from 1 to 65535"},
    {"warntime", is_time, TIME},
    {"watchdog", is_path, "the full path of a device, without blanks, commas and \"#\""},
};

static const struct directive *find(const char *name)
{
    for (size_t i = 0; i < COUNT(directives); i++)
        if (!strcmp(directives[i].name, name))
            return &directives[i];
    return NULL;
}

bool heartbeat_is_option(const char *name)
{
    return find(name);
}

const char *heartbeat_option_wants(const char *name, const char *value)
{
    const struct directive *directive = find(name);
    bool is_word = !strpbrk(value, HEARTBEAT_DELIMITERS "\n#");
    return is_word && directive->takes(value) ? NULL : directive->wants;
}
