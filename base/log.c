/*
 * The log.
 */
#include "base/log.h"

#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/log_queue.h"

/* Areas of the core, chained; those of engines follow. */
struct log_area log_area_mail = {.name = "mail", .next = NULL};
struct log_area log_area_steering = {.name = "steering", .next = &log_area_mail};
struct log_area log_area_event = {.name = "event", .next = &log_area_steering};
struct log_area log_area_snmp = {.name = "snmp", .next = &log_area_event};
struct log_area log_area_yang = {.name = "yang", .next = &log_area_snmp};
struct log_area log_area_access = {.name = "access", .next = &log_area_yang};
struct log_area log_area_ssh = {.name = "ssh", .next = &log_area_access};
struct log_area log_area_netconf = {.name = "netconf", .next = &log_area_ssh};
struct log_area log_area_datastore = {.name = "datastore", .next = &log_area_netconf};
struct log_area log_area_commit = {.name = "commit", .next = &log_area_datastore};
struct log_area log_area_agent = {.name = "agent", .next = &log_area_commit};

static struct log_area *first_area = &log_area_agent;

/* The one state of the process that is not in the context: every thread and library logs. */
static atomic_int threshold = LOG_LEVEL_NOTICE;
static atomic_bool debug_all; /* Whatever the areas say. */

void log_set_level(enum log_level level)
{
    threshold = (int)level;
}

void log_add_area(struct log_area *area)
{
    struct log_area *last = first_area;
    while (last != area && last->next)
        last = last->next;
    if (last != area)
        last->next = area;
}

static struct log_area *find_area(const char *name, size_t length)
{
    struct log_area *area = first_area;
    while (area && (strlen(area->name) != length || memcmp(area->name, name, length) != 0))
        area = area->next;
    return area;
}

/* Turn debug lines of the area that a list begins with on. @return Whether it is known. */
static bool set_debug(const char **names, bool on)
{
    const char *name = *names;
    size_t length = strcspn(name, ",");
    bool all = length == 3 && !strncmp(name, "all", 3);
    struct log_area *found = find_area(name, length);
    *names += length + (name[length] == ',');
    for (struct log_area *area = first_area; area && on; area = area->next)
        if (all || area == found)
            area->debug = true;
    return all || found;
}

bool log_set_debug(const char *names)
{
    for (const char *at = names; *at;)
        if (!set_debug(&at, false))
            return false;
    while (*names)
        set_debug(&names, true);
    return true;
}

bool log_switch_debug(void)
{
    debug_all = !debug_all;
    return debug_all;
}

const char *log_area_names(void)
{
    static char names[512];
    size_t length = 0;
    for (const struct log_area *area = first_area; area && length < sizeof(names);
         area = area->next)
        length += (size_t)snprintf(names + length, sizeof(names) - length, "%s%s",
                                   length ? ", " : "", area->name);
    return names;
}

bool log_wanted(enum log_level level, struct log_area *area)
{
    return (int)level <= threshold || (level == LOG_LEVEL_DEBUG && (debug_all || area->debug));
}

/* The journal says itself when a line came; JOURNAL_STREAM names the socket it reads. */
static bool to_journal(void)
{
    static atomic_int known; /* 0 not yet, 1 no, 2 yes */
    if (!known) {
        const char *stream = getenv("JOURNAL_STREAM");
        char mine[64] = "";
        struct stat st;
        if (stream && !fstat(STDERR_FILENO, &st))
            snprintf(mine, sizeof(mine), "%lu:%lu", (unsigned long)st.st_dev,
                     (unsigned long)st.st_ino);
        known = stream && !strcmp(stream, mine) ? 2 : 1;
    }
    return known == 2;
}

/* Lines of a thread that wait; not more than a pipe takes in one piece. */
static _Thread_local struct {
    bool on;
    size_t size;
    char text[4096];
} held;

static void write_held(void)
{
    if (held.size)
        log_queue_write(held.text, held.size);
    held.size = 0;
}

void log_hold(void)
{
    held.on = true;
}

void log_release(void)
{
    write_held();
    held.on = false;
}

static void put_line(const char *line, size_t length)
{
    if (!held.on) {
        log_queue_write(line, length);
        return;
    }
    if (held.size + length > sizeof(held.text))
        write_held();
    memcpy(held.text + held.size, line, length);
    held.size += length;
}

static size_t put_prefix(char *line, size_t size, enum log_level level, struct log_area *area)
{
    static const char *const level_names[] = {[LOG_LEVEL_ERROR] = "error",
                                              [LOG_LEVEL_WARNING] = "warning",
                                              [LOG_LEVEL_NOTICE] = "notice",
                                              [LOG_LEVEL_INFO] = "info",
                                              [LOG_LEVEL_DEBUG] = "debug"};
    if (to_journal())
        return (size_t)snprintf(line, size, "<%d>%s: ", (int)level, area->name);

    struct timespec now;
    struct tm tm;
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &tm);
    size_t length = strftime(line, size, "%Y-%m-%dT%H:%M:%S", &tm);
    return length + (size_t)snprintf(line + length, size - length,
                                     ".%03ldZ %s %s: ", now.tv_nsec / 1000000, level_names[level],
                                     area->name);
}

void log_line(enum log_level level, struct log_area *area, const char *format, ...)
{
    if (!log_wanted(level, area))
        return;
    char line[2048];
    size_t length = put_prefix(line, sizeof(line), level, area);
    va_list args;
    va_start(args, format);
    int more = vsnprintf(line + length, sizeof(line) - length - 1, format, args);
    va_end(args);
    if (more > 0)
        length +=
            (size_t)more < sizeof(line) - length - 1 ? (size_t)more : sizeof(line) - length - 2;
    /* What a client sent may be quoted in the message: it must not forge a line of its own. */
    for (size_t i = 0; i < length; i++)
        if ((unsigned char)line[i] < ' ')
            line[i] = ' ';
    line[length++] = '\n';
    put_line(line, length);
}
