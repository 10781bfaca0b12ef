#include "agent/mail/message.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "agent/datastore/lookup.h"
#include "base/clock.h"
#include "base/string_match.h"

#define SECOND INT64_C(1000000000)

/* A line of a message, without its end, may be so long (RFC 5322, 2.1.1), less our time. */
#define WORDS_MAX 900

unsigned mail_kind_of(const struct lyd_node *event)
{
    const struct mail_topic *topic = mail_topic_of_event(event);
    return topic ? topic->kind : 0;
}

bool mail_wants(const struct mail_recipient *recipient, const struct lyd_node *event)
{
    const char *server = leaf_value(event, "virtual-server");
    if (!(recipient->kinds & mail_kind_of(event)) || leaf_is(event, "mail", "false"))
        return false;
    return !server || !*recipient->servers ||
           string_is_listed(server, (const char *const *)recipient->servers);
}

/* Any event: its name, and its leaves by theirs. */
static void put_leaves(FILE *stream, const struct lyd_node *event)
{
    const struct lyd_node *child;
    const char *separator = ": ";
    fputs(event->schema->name, stream);
    LY_LIST_FOR(lyd_child(event), child)
    {
        if (!child->schema || !(child->schema->nodetype & (LYS_LEAF | LYS_LEAFLIST)))
            continue;
        fprintf(stream, "%s%s %s", separator, child->schema->name, lyd_get_value(child));
        separator = ", ";
    }
}

/* What stands in an event may come from elsewhere: it must not end a line or a header. */
static void make_one_line(char *text)
{
    if (strlen(text) > WORDS_MAX)
        text[WORDS_MAX] = '\0';
    for (; *text; text++)
        if ((unsigned char)*text < ' ' || *text == 0x7f)
            *text = ' ';
}

char *mail_words(const struct lyd_node *event, const char *about)
{
    char *text = NULL;
    size_t size;
    FILE *stream = allocated(open_memstream(&text, &size));
    const struct mail_topic *topic = mail_topic_of_event(event);
    if (topic && topic->put)
        topic->put(stream, event, about);
    else
        put_leaves(stream, event);
    if (fclose(stream))
        out_of_memory();
    make_one_line(text);
    return text;
}

static void count_event(struct mail_digest *digest, const struct lyd_node *event)
{
    const char *state = leaf_value_or(event, "state", "");
    unsigned kind = mail_kind_of(event);
    digest->down += kind == MAIL_REAL_SERVER && !strcmp(state, "down");
    digest->up += kind == MAIL_REAL_SERVER && !strcmp(state, "up");
    digest->quorums += kind == MAIL_QUORUM && !strcmp(state, "lost");
    if (kind == MAIL_STATUS)
        digest->critical = leaf_is(event, "status", "critical");
}

void mail_digest_add_words(struct mail_digest *digest, char *words, int64_t time)
{
    char text[CLOCK_TEXT_SIZE];
    if (!digest->count++)
        digest->since = time;
    if (!words)
        return;
    make_one_line(words);
    text_printf(&digest->lines, "%s %s\r\n", clock_text(time, text), words);
    if (digest->first)
        free(words);
    else
        digest->first = words;
}

void mail_digest_add(struct mail_digest *digest, const struct lyd_node *event, const char *about,
                     int64_t time)
{
    count_event(digest, event);
    char *words = digest->count < MAIL_LINES_MAX ? mail_words(event, about) : NULL;
    mail_digest_add_words(digest, words, time);
}

void mail_digest_clear(struct mail_digest *digest)
{
    text_free(&digest->lines);
    free(digest->first);
    *digest = (struct mail_digest){0};
}

/* Only ASCII is legal in a header as it stands, and a short subject is read on a telephone. */
static void put_header_text(struct text *message, const char *text)
{
    for (size_t i = 0; text[i] && i < 150; i++)
        text_add(message, text[i] < ' ' || text[i] > '~' ? "?" : &text[i], 1);
}

static void put_subject(struct text *message, const struct mail_settings *settings,
                        const struct mail_digest *digest)
{
    text_add_string(message, "Subject: [");
    put_header_text(message, settings->node);
    text_add_string(message, "] ");
    if (digest->count == 1 && digest->first) {
        put_header_text(message, digest->first);
    } else {
        text_printf(message, "%u %s", digest->count, digest->reminder ? "still wrong" : "events");
        if (digest->down || digest->up)
            text_printf(message, ": %u down, %u up", digest->down, digest->up);
        if (digest->quorums)
            text_printf(message, ", %u quorum%s lost", digest->quorums,
                        digest->quorums > 1 ? "s" : "");
        if (digest->critical)
            text_add_string(message, "; status critical");
    }
    text_add_string(message, "\r\n");
}

static void put_headers(struct text *message, const struct mail_settings *settings,
                        const struct mail_recipient *recipient, const struct mail_digest *digest,
                        int64_t now)
{
    char date[64];
    struct tm when;
    time_t seconds = (time_t)(now / SECOND);
    gmtime_r(&seconds, &when);
    /* Names of days and months are those of the C locale, which the agent never leaves. */
    strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", &when);
    text_printf(message, "From: %s\r\nTo: ", settings->from);
    for (char **address = recipient->addresses; *address; address++)
        text_printf(message, "%s%s", address == recipient->addresses ? "" : ",\r\n ", *address);
    text_add_string(message, "\r\n");
    put_subject(message, settings, digest);
    text_printf(
        message,
        "Date: %s\r\nMessage-ID: <%" PRIx64 ".%" PRIx64 ".%s>\r\n"
        "Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
        "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: 8bit\r\n\r\n",
        date, now, digest->since, settings->from);
}

char *mail_message(const struct mail_settings *settings, const struct mail_recipient *recipient,
                   const struct mail_digest *digest, int64_t now)
{
    struct text message = {0};
    put_headers(&message, settings, recipient, digest, now);
    text_printf(&message, "What %s on %s:\r\n\r\n",
                digest->reminder ? "is still wrong" : "happened", settings->node);
    text_add_string(&message, text_string(&digest->lines));
    if (digest->count > MAIL_LINES_MAX)
        text_printf(&message, "... and %u more.\r\n", digest->count - MAIL_LINES_MAX);
    if (digest->lost)
        text_printf(&message,
                    "%" PRIu64 " events were too many at once and are not in this message.\r\n",
                    digest->lost);
    return text_take(&message);
}
