/*
 * Outcomes and errors.
 */
#include "base/outcome.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/yang_string.h"

/* The most bytes of a word or of a text in quotes that a message tells, and of a message. */
#define QUOTED_MOST 200
#define MESSAGE_MOST 2000

/* Put dots in the place of a part that is longer. Returns what is behind it. */
static char *cut_out(char *from, char *to)
{
    memcpy(from, "...", 3);
    memmove(from + 3, to, strlen(to) + 1);
    return from + 3;
}

/* What an asker gave need not come back whole: it may be as long as a request. */
static void shorten(char *message)
{
    char *at, *end;
    if (strlen(message) > MESSAGE_MOST) {
        char *from = message + yang_string_length(message, MESSAGE_MOST * 3 / 4);
        for (end = message + strlen(message) - MESSAGE_MOST / 4; (*end & 0xc0) == 0x80;)
            end++; /* the end says what to do */
        cut_out(from, end);
    }
    for (at = strchr(message, '"'); at && (end = strchr(at + 1, '"')); at = strchr(end + 1, '"'))
        if (end - at > QUOTED_MOST)
            end = cut_out(at + 1 + yang_string_length(at + 1, QUOTED_MOST - 4), end);
    for (at = message; *at; at = end + (*end != '\0')) {
        end = at + strcspn(at, " \"");
        if (end - at > QUOTED_MOST)
            end = cut_out(at + yang_string_length(at, QUOTED_MOST - 3), end);
    }
}

static enum outcome record(struct error *err, enum outcome outcome, enum error_tag tag,
                           const char *path, const char *format, va_list args)
{
    if (!err || err->outcome != DONE)
        return outcome;
    err->outcome = outcome;
    err->tag = tag;
    err->path = xstrdup(path);
    /* Before it is shortened, a message may be as long as a request. */
    if (vasprintf(&err->message, format, args) < 0) {
        err->message = NULL;
        return outcome;
    }
    yang_string_mend(err->message); /* libyang quotes bytes of what it could not read */
    shorten(err->message);
    return outcome;
}

enum outcome refuse(struct error *err, enum error_tag tag, const char *path, const char *format,
                    ...)
{
    va_list args;
    va_start(args, format);
    record(err, REFUSED, tag, path, format, args);
    va_end(args);
    return REFUSED;
}

enum outcome fail(struct error *err, enum error_tag tag, const char *path, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    record(err, FAILED, tag, path, format, args);
    va_end(args);
    return FAILED;
}

enum outcome fail_memory(struct error *err)
{
    return fail(err, TAG_RESOURCE_DENIED, NULL, "Out of memory.");
}

void error_set_app_tag(struct error *err, const char *app_tag)
{
    if (err && !err->app_tag)
        err->app_tag = xstrdup(app_tag);
}

void error_add_non_unique(struct error *err, const char *path)
{
    if (!err || !path)
        return;
    char *paths = xformat("%s%s" ERROR_PATH_END, err->non_unique ? err->non_unique : "", path);
    free(err->non_unique);
    err->non_unique = paths;
}

void error_move(struct error *to, struct error *from)
{
    error_clear(to);
    *to = *from;
    *from = (struct error){0};
}

void error_clear(struct error *err)
{
    if (!err)
        return;
    free(err->path);
    free(err->app_tag);
    free(err->message);
    free(err->element);
    free(err->detail);
    free(err->missing_choice);
    free(err->non_unique);
    *err = (struct error){0};
}

const char *error_message(const struct error *err)
{
    return err->message ? err->message : "The operation could not be done.";
}

const char *error_tag_name(enum error_tag tag)
{
    static const char *const names[] = {
        [TAG_OPERATION_FAILED] = "operation-failed",
        [TAG_IN_USE] = "in-use",
        [TAG_INVALID_VALUE] = "invalid-value",
        [TAG_MISSING_ATTRIBUTE] = "missing-attribute",
        [TAG_BAD_ATTRIBUTE] = "bad-attribute",
        [TAG_UNKNOWN_ATTRIBUTE] = "unknown-attribute",
        [TAG_MISSING_ELEMENT] = "missing-element",
        [TAG_BAD_ELEMENT] = "bad-element",
        [TAG_UNKNOWN_ELEMENT] = "unknown-element",
        [TAG_UNKNOWN_NAMESPACE] = "unknown-namespace",
        [TAG_ACCESS_DENIED] = "access-denied",
        [TAG_LOCK_DENIED] = "lock-denied",
        [TAG_RESOURCE_DENIED] = "resource-denied",
        [TAG_ROLLBACK_FAILED] = "rollback-failed",
        [TAG_DATA_EXISTS] = "data-exists",
        [TAG_DATA_MISSING] = "data-missing",
        [TAG_OPERATION_NOT_SUPPORTED] = "operation-not-supported",
        [TAG_TOO_BIG] = "too-big",
        [TAG_MALFORMED_MESSAGE] = "malformed-message",
    };
    return names[tag];
}
