/*
 * Correct keepalived's health checks, and report where their results can differ in Noria.
 */
#include <ctype.h>
#include <string.h>

#include "importer/check.h"
#include "importer/keepalived/keepalived_correct.h"

/* The number of hexadecimal digits in an MD5 digest. */
enum { DIGITS = 32 };

static bool is_digest(const char *text)
{
    size_t digits = 0;
    while (isxdigit((unsigned char)text[digits]))
        digits++;
    return digits == DIGITS && !text[digits];
}

static void correct_digest(struct import *import, const struct statement *check,
                           struct statement *url)
{
    const struct statement *digest = statement_find(url->child, "digest", NULL);
    const char *protocol = statement_argument(statement_find(check->child, "http_protocol", NULL));
    if (!digest)
        return;
    if (digest->count < 2 || !is_digest(digest->words[1])) {
        import_same(import, digest->place,
                    "digest: it must have 32 hexadecimal digits; keepalived ignores it");
        statement_drop_all(&url->child, "digest");
    } else if (protocol && !strcmp(protocol, "1.1")) {
        import_left(import, digest->place,
                    "digest: with http_protocol 1.1, keepalived also hashes the framing of a "
                    "chunked answer, but Noria only the body; if 'curl -s URL | md5sum' prints "
                    "another digest, use that one, or the check fails");
    }
}

static void correct_path(struct import *import, struct statement *url)
{
    struct statement *path = (struct statement *)statement_find(url->child, "path", NULL);
    AUTO_FREE char *encoded = import_encode_url(path->words[1]);
    if (strcmp(encoded, path->words[1]) != 0) {
        import_left(import, path->place,
                    "path: keepalived sends blanks and characters outside ASCII unchanged; Noria "
                    "sends them percent-encoded, such as %%20 for a blank");
        statement_set(path, 1, encoded);
    }
}

/* Report a regex that depends on what comes before the body. */
static void note_regex(struct import *import, const struct statement *url)
{
    const struct statement *regex = statement_find(url->child, "regex", NULL);
    const char *text = statement_argument(regex);
    if (text && (strstr(text, "HTTP/") || strstr(text, "200 OK") || strstr(text, "Content-") ||
                 strstr("200 OK", text)))
        import_left(import, regex->place,
                    "regex: keepalived also searches the status line and the headers, but Noria "
                    "only the body; if the text is not there, delete regex and use status-code");
}

/* Correct an HTTP_GET or SSL_GET check. Return whether it has any URL to request. */
static bool correct_web(struct import *import, struct statement *check)
{
    bool any = false, told = false;
    for (struct statement **at = &check->child; *at;) {
        struct statement *now = *at;
        if (!strcmp(now->words[0], "nb_get_retry"))
            statement_set(now, 0, "retry"); /* nb_get_retry is the old name of retry */
        if (strcmp(now->words[0], "url") != 0) {
            at = &now->next;
        } else if (statement_argument(statement_find(now->child, "path", NULL))) {
            correct_path(import, now);
            correct_digest(import, check, now);
            note_regex(import, now);
            any = true;
            at = &now->next;
        } else {
            import_same(import, now->place,
                        "url: the path is missing, so keepalived ignores this url");
            told = true;
            statement_drop(at);
        }
    }
    if (!any && !told)
        import_same(import, check->place,
                    "%s: the url is missing, so keepalived ignores this check", check->words[0]);
    return any;
}

/*
 * The connection settings of an SMTP_CHECK do not apply to its 'host' blocks. keepalived checks a
 * further host with them.
 */
static void correct_hosts(struct statement *check)
{
    struct statement *own = NULL;
    if (!statement_find(check->child, "host", NULL))
        return;
    for (struct statement **at = &check->child; *at;) {
        const char *keyword = (*at)->words[0];
        if (strstr(keyword, "connect_") || strstr(keyword, "bind") || !strcmp(keyword, "fwmark")) {
            statement_add(&own, (*at)->place, keyword, statement_argument(*at));
            statement_drop(at);
        } else {
            at = &(*at)->next;
        }
    }
    if (own)
        statement_add(&check->child, check->place, "host", NULL)->child = own;
}

static void correct_lengths(struct import *import, struct statement *check)
{
    static const char *const limits[] = {"min_reply_length", "max_reply_length"};
    if (statement_argument(statement_find(check->child, "require_reply", NULL)))
        return;
    for (size_t i = 0; i < COUNT(limits); i++) {
        const struct statement *limit = statement_find(check->child, limits[i], NULL);
        if (limit)
            import_same(import, limit->place,
                        "%s: keepalived ignores it unless require_reply has a value", limits[i]);
        statement_drop_all(&check->child, limits[i]);
    }
}

/* Correct one health check. Return whether keepalived runs it. */
static bool correct_check(struct import *import, struct statement *check)
{
    const char *keyword = check->words[0];
    if (!strcmp(keyword, "HTTP_GET") || !strcmp(keyword, "SSL_GET"))
        return correct_web(import, check);
    if (!strcmp(keyword, "SMTP_CHECK"))
        correct_hosts(check);
    if (!strcmp(keyword, "UDP_CHECK"))
        correct_lengths(import, check);
    if (strcmp(keyword, "MISC_CHECK") != 0)
        return true;
    const struct statement *path = statement_find(check->child, "misc_path", NULL);
    const char *timeout = statement_argument(statement_find(check->child, "misc_timeout", NULL));
    if (timeout && !strcmp(timeout, "0")) /* 0 selects the default timeout */
        statement_drop_all(&check->child, "misc_timeout");
    if (!path)
        import_same(import, check->place,
                    "MISC_CHECK: misc_path is missing, so keepalived ignores this check");
    return statement_argument(path); /* A misc_path without a value has already been reported. */
}

static void note_dynamic_weights(struct import *import, const struct statement *real)
{
    size_t count = 0;
    for (const struct statement *check = real->child; check; check = check->next) {
        const struct statement *dynamic = statement_find(check->child, "misc_dynamic", NULL);
        if (dynamic && count++)
            import_left(import, dynamic->place,
                        "misc_dynamic: keepalived adds up the weight changes of several checks, "
                        "but Noria takes the lowest weight; let one script compute it");
    }
}

void correct_checks(struct import *import, struct statement *server)
{
    for (struct statement *real = server->child; real; real = real->next) {
        bool is_real = !strcmp(real->words[0], "real_server");
        for (struct statement **at = &real->child; is_real && *at;)
            if (correct_check(import, *at))
                at = &(*at)->next;
            else
                statement_drop(at);
        note_dynamic_weights(import, real);
    }
}
