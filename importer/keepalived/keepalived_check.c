/*
 * keepalived's checks of a real server.
 */
#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/string_match.h"
#include "base/text.h"
#include "importer/check.h"
#include "importer/keepalived/keepalived.h"
#include "importer/keepalived/keepalived_tokens.h"

/* What a check is made from. */
struct source {
    const struct statement *all, *server, *real, *check;
    const struct statement *part; /* the 'url' or 'host' that this check is for, or NULL */
};

/* A kind of check. */
struct kind {
    const char *keyword;
    const char *container, *retry, *delay_before_retry; /* NULL: the delay-loop */
    void (*take)(struct import *import, const struct source *source, struct lyd_node *node);
};

static void take_http(struct import *, const struct source *, struct lyd_node *);
static void take_https(struct import *, const struct source *, struct lyd_node *);
static void take_smtp(struct import *, const struct source *, struct lyd_node *);
static void take_dns(struct import *, const struct source *, struct lyd_node *);
static void take_misc(struct import *, const struct source *, struct lyd_node *);
static void take_udp(struct import *, const struct source *, struct lyd_node *);
static void take_bare(struct import *, const struct source *, struct lyd_node *);
static void take_file(struct import *, const struct source *, struct lyd_node *);
static void take_bfd(struct import *, const struct source *, struct lyd_node *);

static const struct kind kinds[] = {
    {"TCP_CHECK", "tcp", "1", "1", take_bare},  {"HTTP_GET", "http", "1", "3", take_http},
    {"SSL_GET", "https", "1", "3", take_https}, {"SMTP_CHECK", "smtp", "1", "1", take_smtp},
    {"DNS_CHECK", "dns", "3", NULL, take_dns},  {"MISC_CHECK", "command", "0", "1", take_misc},
    {"UDP_CHECK", "udp", "1", "1", take_udp},   {"PING_CHECK", "ping", "1", "1", take_bare},
    {"BFD_CHECK", "bfd", "0", "1", take_bfd},   {"FILE_CHECK", "file", "0", "1", take_file},
};

static const struct kind *kind_of(const char *keyword)
{
    for (size_t i = 0; i < COUNT(kinds); i++)
        if (!strcmp(keyword, kinds[i].keyword))
            return &kinds[i];
    return NULL;
}

bool keepalived_is_check(const char *keyword)
{
    return kind_of(keyword);
}

/* What all checks have; what is dealt with elsewhere has "" for a reason. */
#define COMMON                                                                                     \
    {"connect_ip", "connect-address"}, {"connect_port", "connect-port"},                           \
        {"bindto", "bind-address"}, {"bind_if", "bind-interface"}, {"fwmark", "firewall-mark"},    \
        {"bind_port", "bind-port"}, {"delay_loop", .why = ""}, {"connect_timeout", .why = ""},     \
        {"retry", .why = ""}, {"delay_before_retry", .why = ""}, {"alpha", .why = ""},             \
        {"warmup", .why = ""},                                                                     \
    {                                                                                              \
        "log_all_failures", .take = take_log                                                       \
    }

/* That it is off says nothing: of all checks it may be on nevertheless. */
static void take_log(const struct reading *reading, const struct statement *statement)
{
    if (statement_on(statement, true))
        import_leaf(reading->import, statement->place, reading->node, "log-all-failures", "true");
}

static void take_keywords(struct import *import, const struct statement *check,
                          struct lyd_node *node, const struct keyword *keywords)
{
    struct reading reading = {.import = import, .node = node, .block = check->child};
    keywords_take(&reading, keywords);
}

static void take_bare(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {COMMON, {NULL}};
    take_keywords(import, source->check, node, keywords);
}

/* HTTP */

static void take_status(const struct reading *reading, const struct statement *statement)
{
    for (size_t i = 1; i < statement->count; i++)
        import_leaf(reading->import, statement->place, reading->node, "status-code",
                    statement->words[i]);
}

static void take_url(const struct reading *reading, const struct statement *statement)
{
    static const struct keyword keywords[] = {
        {"path", .why = ""},
        {"digest", "digest"},
        {"status_code", .take = take_status},
        {"virtualhost", "virtual-host"},
        {"regex", .take = keepalived_regex},
        {"regex_options", .why = ""},
        {"regex_no_match", "regex-no-match", "bool"},
        {"regex_min_offset", "regex-min-offset"},
        {"regex_max_offset", "regex-max-offset"},
        {"regex_stack", .why = "Noria sets its own limits for an expression"},
        {NULL},
    };
    const struct statement *path = statement_find(statement->child, "path", NULL);
    const char *value = path->words[1];
    /* keepalived sends any text. Noria's paths begin with a slash, or are a proxy's URL. */
    const bool valid =
        *value == '/' || (starts_with(value, "http://") && strchr(value + strlen("http://"), '/'));
    AUTO_FREE char *key = xformat("%s%s", valid ? "" : "/", value);
    struct lyd_node *url =
        import_entry(reading->import, path->place, reading->node, "url", key, NULL);
    if (!url) {
        import_left(reading->import, path->place, "path: the check asks for / instead");
        return;
    }
    /* Noria would remove the dot segments and the fragment of a path. */
    if (!valid || strstr(value, "./") || strchr(value, '#'))
        import_leaf(reading->import, path->place, url, "request-target", value);
    take_keywords(reading->import, statement, url, keywords);
    if (import_find(url, "regex") || import_find(url, "digest"))
        import_leaf(reading->import, statement->place, reading->node, "max-body",
                    IMPORT_WHOLE_BODY);
}

static void take_protocol(const struct reading *reading, const struct statement *statement)
{
    const char *protocol = statement_argument(statement);
    bool closes = protocol && !strcasecmp(protocol, "1.0C");
    import_leaf(reading->import, statement->place, reading->node, "version",
                closes || !protocol ? "1.0" : protocol);
    if (closes)
        import_leaf(reading->import, statement->place, reading->node, "header",
                    "Connection: close");
}

static void take_web(struct import *import, const struct source *source, struct lyd_node *node,
                     const char *container)
{
    static const struct keyword target[] = {
        COMMON,
        {"url", .why = ""},
        {"http_protocol", .why = ""},
        {"virtualhost", .why = ""},
        {"enable_sni", .why = ""},
        {"fast_recovery", .why = ""}, /* each path has a check of its own */
        {NULL},
    };
    struct lyd_node *web = import_container(import, source->check->place, node, container);
    take_keywords(import, source->check, node, target);
    import_leaf(import, source->check->place, web, "version", "1.0"); /* keepalived's default */
    /* By this name servers know checks, to let them in and to keep them out of their logs. */
    import_leaf(import, source->check->place, web, "user-agent", "KeepAliveClient");
    struct reading reading = {.import = import, .node = web};
    const struct statement *protocol = statement_find(source->check->child, "http_protocol", NULL);
    if (protocol)
        take_protocol(&reading, protocol);
    const struct statement *host = statement_find(source->check->child, "virtualhost", NULL);
    host = host ? host : statement_find(source->real->child, "virtualhost", NULL);
    host = host ? host : statement_find(source->server->child, "virtualhost", NULL);
    if (statement_argument(host))
        import_leaf(import, host->place, web, "virtual-host", statement_argument(host));
    take_url(&reading, source->part);
}

static void take_http(struct import *import, const struct source *source, struct lyd_node *node)
{
    take_web(import, source, node, "http");
}

static void take_password(const struct reading *reading, const struct statement *statement)
{
    import_secret(reading->import, statement->place, reading->node, "key-password",
                  statement_argument(statement));
}

static void take_https(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {
        {"ca", "ca-file"},
        {"certificate", "certificate-file"},
        {"key", "key-file"},
        {"password", .take = take_password},
        {NULL},
    };
    take_web(import, source, node, "https");
    const struct statement *ssl = statement_find(source->all, "SSL", NULL);
    struct lyd_node *https = import_find(node, "https");
    if (ssl)
        take_keywords(import, ssl, https, keywords);
    /* Noria names the virtual host in the handshake, unless the server-name is an address. */
    if (!statement_on(statement_find(source->check->child, "enable_sni", NULL), false) &&
        (import_find(https, "virtual-host") ||
         import_find(import_find(https, "url"), "virtual-host")))
        import_leaf(import, source->check->place, https, "server-name", "0.0.0.0");
}

static void take_smtp(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {
        COMMON, {"helo_name", .why = ""}, {"host", .why = ""}, {NULL}};
    const struct statement *helo = statement_find(source->check->child, "helo_name", NULL);
    struct lyd_node *smtp = import_container(import, source->check->place, node, "smtp");
    take_keywords(import, source->check, node, keywords);
    import_leaf(import, helo ? helo->place : source->check->place, smtp, "helo-name",
                statement_argument(helo) ? statement_argument(helo) : "smtpchecker.keepalived.org");
}

static void take_dns(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword target[] = {
        COMMON, {"type", .why = ""}, {"name", .why = ""}, {NULL}};
    struct lyd_node *dns = import_container(import, source->check->place, node, "dns");
    take_keywords(import, source->check, node, target);
    static const char *const leaves[] = {"type", "name"};
    for (size_t i = 0; i < 2; i++) {
        const struct statement *one = statement_find(source->check->child, leaves[i], NULL);
        if (statement_argument(one))
            import_leaf(import, one->place, dns, leaves[i], statement_argument(one));
    }
}

/* A command and its arguments, which are one word of the file. */
static void take_command(struct import *import, const struct statement *path,
                         struct lyd_node *command)
{
    CLEANUP(words_clear) struct words words = {0};
    words_quoted(path->words[1], &words);
    import_command(import, path->place, path->words[0], command, words.list, words.count,
                   IMPORT_TOLD_NOTHING);
}

static void take_misc(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {COMMON,
                                              {"misc_path", .why = ""},
                                              {"misc_timeout", .why = ""},
                                              {"misc_dynamic", .why = ""},
                                              {"user", .why = ""},
                                              {NULL}};
    const struct statement *first = source->check->child;
    struct lyd_node *command = import_container(import, source->check->place, node, "command");
    take_keywords(import, source->check, node, keywords);
    const struct statement *path = statement_find(first, "misc_path", NULL);
    const struct statement *dynamic = statement_find(first, "misc_dynamic", NULL);
    const struct statement *user = statement_find(first, "user", NULL);
    user = user ? user : keepalived_global(source->all, "script_user");
    if (path)
        take_command(import, path, command);
    if (statement_on(dynamic, false))
        import_leaf(import, dynamic->place, command, "dynamic", "true");
    if (statement_argument(user))
        import_leaf(import, user->place, command, "user", statement_argument(user));
    else if (keepalived_default_user())
        import_leaf(import, source->check->place, command, "user", keepalived_default_user());
    if (user && user->count > 2)
        import_leaf(import, user->place, command, "group", user->words[2]);
}

/* "Ab12f 3 456": octets, of which the last one of a word may have a single digit. */
static char *octets_of(const struct statement *statement)
{
    struct text digits = {0};
    for (size_t i = 1; i < statement->count; i++) {
        const char *word = statement->words[i];
        for (size_t at = 0, size = strlen(word); at < size; at += 2)
            text_printf(&digits, "%s%.2s", at + 1 < size ? "" : "0", word + at);
    }
    char *octets = text_take(&digits);
    for (char *c = octets; *c; c++)
        if (*c == 'X')
            *c = 'x';
    return octets;
}

static void take_udp(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {COMMON,
                                              {"payload", .why = ""},
                                              {"require_reply", .why = ""},
                                              {"min_reply_length", .why = ""},
                                              {"max_reply_length", .why = ""},
                                              {NULL}};
    static const char *const leaves[][2] = {{"payload", "payload"},
                                            {"require_reply", "require-reply"},
                                            {"min_reply_length", "min-reply-length"},
                                            {"max_reply_length", "max-reply-length"}};
    struct lyd_node *udp = import_container(import, source->check->place, node, "udp");
    take_keywords(import, source->check, node, keywords);
    if (statement_argument(statement_find(source->check->child, "require_reply", NULL)))
        import_leaf(import, source->check->place, udp, "max-reply-length", "255");
    for (size_t i = 0; i < 4; i++) {
        const struct statement *one = statement_find(source->check->child, leaves[i][0], NULL);
        AUTO_FREE char *octets = one && i < 2 ? octets_of(one) : NULL;
        const char *value = octets ? octets : statement_argument(one);
        if (value)
            import_leaf(import, one->place, udp, leaves[i][1], value);
    }
}

/*
 * The block that defines what a check names.
 * @param by The check's keyword that names it.
 * @param keywords What such a block may be called, ended by NULL.
 */
static const struct statement *definition_of(const struct source *source, const char *by,
                                             const char *const *keywords)
{
    const char *name = statement_argument(statement_find(source->check->child, by, NULL));
    for (const struct statement *one = name ? source->all : NULL; one; one = one->next)
        for (const char *const *keyword = keywords; *keyword; keyword++)
            if (!strcmp(one->words[0], *keyword) && statement_argument(one) &&
                !strcmp(statement_argument(one), name))
                return one;
    return NULL;
}

/* Take a leaf from what a block says. @return Whether it says it. */
static bool take_argument(struct import *import, const struct statement *block, const char *keyword,
                          struct lyd_node *node, const char *leaf)
{
    const struct statement *found = statement_find(block->child, keyword, NULL);
    if (!statement_argument(found))
        return false;
    import_leaf(import, found->place, node, leaf, statement_argument(found));
    return true;
}

/* Milliseconds, of which keepalived's default is 10. */
static void take_interval(struct import *import, const struct source *source,
                          const struct statement *session, const char *keyword,
                          struct lyd_node *bfd, const char *leaf)
{
    const struct statement *found = statement_find(session->child, keyword, NULL);
    const char *text = statement_argument(found);
    import_number(import, found ? found->place : source->check->place, bfd, leaf,
                  text ? lround(fmin(fabs(strtod(text, NULL)), 1e9) * 1000) : 10000);
}

/* What a session says and a check does not need; of VRRP's own session it is taken. */
static const struct keyword session_keywords[] = {
    {"neighbor_ip", .why = ""}, {"neighbour_ip", .why = ""}, {"source_ip", .why = ""},
    {"min_rx", .why = ""},      {"min_tx", .why = ""},       {"idle_tx", .why = ""},
    {"multiplier", .why = ""},  {"passive", .why = ""},      {"ttl", .why = ""},
    {"hoplimit", .why = ""},    {"max_hops", .why = ""},     {"weight", .why = ""}, /* of VRRP */
    {"vrrp", .why = ""},        {"checker", .why = ""},      {NULL},
};

static void take_bfd(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {COMMON, {"name", .why = ""}, {NULL}};
    static const char *const blocks[] = {"bfd_instance", NULL};
    const struct statement *check = source->check;
    const struct statement *session = definition_of(source, "name", blocks);
    struct lyd_node *bfd = import_container(import, check->place, node, "bfd");
    take_keywords(import, check, node, keywords);
    if (!session) {
        import_left(import, check->place, "BFD_CHECK: there is no such bfd_instance");
        return;
    }
    take_keywords(import, session, node, session_keywords);
    const struct statement *passive = statement_find(session->child, "passive", NULL);
    const struct statement *hops = statement_find(session->child, "max_hops", NULL);
    const struct statement *ttl = statement_find(session->child, "ttl", "hoplimit");
    const struct statement *neighbor =
        statement_find(session->child, "neighbor_ip", "neighbour_ip");
    import_leaf(import, neighbor->place, node, "connect-address", neighbor->words[1]);
    take_argument(import, session, "source_ip", node, "bind-address");
    take_interval(import, source, session, "min_tx", bfd, "desired-min-tx-interval");
    take_interval(import, source, session, "min_rx", bfd, "required-min-rx-interval");
    if (!take_argument(import, session, "multiplier", bfd, "local-multiplier"))
        import_leaf(import, check->place, bfd, "local-multiplier", "5"); /* keepalived's default */
    if (passive)
        import_leaf(import, passive->place, bfd, "passive", "true");
    if (statement_find(session->child, "idle_tx", NULL))
        take_interval(import, source, session, "idle_tx", bfd, "idle-tx-interval");
    /* keepalived expects the neighbour to send with the same ttl. */
    const long sent = ttl ? strtol(ttl->words[1], NULL, 10) : 255;
    const long least = sent - (hops ? strtol(hops->words[1], NULL, 10) : 0);
    if (ttl)
        import_number(import, ttl->place, bfd, "tx-ttl", sent);
    if (least != 255)
        import_number(import, session->place, bfd, "rx-ttl", least > 0 ? least : 1);
}

/* "weight 2 reverse" */
static void take_weight(struct import *import, const struct statement *weight,
                        struct lyd_node *file)
{
    import_leaf(import, weight->place, file, "weight", statement_argument(weight));
    if (weight->count > 2 && !strcmp(weight->words[2], "reverse"))
        import_leaf(import, weight->place, file, "reverse", "true");
}

/* 'init_file [VALUE] [overwrite]' */
static void take_initial(const struct reading *reading, const struct statement *statement)
{
    for (size_t i = 1; i < statement->count; i++) {
        const bool overwrite = !strcmp(statement->words[i], "overwrite");
        import_leaf(reading->import, statement->place, reading->node,
                    overwrite ? "initial-at-start" : "initial",
                    overwrite ? "true" : statement->words[i]);
    }
}

static void take_file(struct import *import, const struct source *source, struct lyd_node *node)
{
    static const struct keyword keywords[] = {
        COMMON,
        {"track_file", .why = ""},
        {"weight", .why = ""},
        {"dynamic", .why = ""}, /* keepalived adds the weight without it, too */
        {NULL}};
    static const char *const blocks[] = {"track_file", "vrrp_track_file", NULL};
    static const struct keyword of_file[] = {
        {"file", .why = ""}, {"weight", .why = ""}, {"init_file", .take = take_initial}, {NULL}};
    const struct statement *check = source->check;
    const struct statement *track = definition_of(source, "track_file", blocks);
    struct lyd_node *file = import_container(import, check->place, node, "file");
    take_keywords(import, check, node, keywords);
    if (!track) {
        import_left(import, check->place, "FILE_CHECK: there is no such track_file");
        return;
    }
    take_keywords(import, track, file, of_file);
    take_argument(import, track, "file", file, "path");
    const struct statement *weight = statement_find(check->child, "weight", NULL);
    weight = weight ? weight : statement_find(track->child, "weight", NULL);
    if (statement_argument(weight))
        take_weight(import, weight, file);
    else
        import_leaf(import, check->place, file, "weight", "1"); /* keepalived's default */
}

/* Times. */

static const struct statement *time_of(const struct source *source, const char *keyword)
{
    const struct statement *found =
        source->part ? statement_find(source->part->child, keyword, NULL) : NULL;
    if (!found)
        found = statement_find(source->check->child, keyword, NULL);
    if (!found)
        found = statement_find(source->real->child, keyword, NULL);
    return statement_argument(found) ? found : NULL;
}

/*
 * A time of the check: its own or the real server's; else, where the virtual server says nothing,
 * what keepalived has for this kind, if that is not Noria's default.
 */
static void set_time(struct import *import, const struct source *source, struct lyd_node *node,
                     const char *keyword, const char *leaf, const char *kind, const char *noria)
{
    const struct statement *own = time_of(source, keyword);
    if (own)
        import_leaf(import, own->place, node, leaf, statement_argument(own));
    else if (kind && strcmp(kind, noria) && !statement_find(source->server->child, keyword, NULL))
        import_leaf(import, source->check->place, node, leaf, kind);
}

/* Of the check or of its real server; that of the virtual server is health's. */
static void set_alpha(struct import *import, const struct source *source, struct lyd_node *node)
{
    const struct statement *alpha = statement_find(source->check->child, "alpha", NULL);
    alpha = alpha ? alpha : statement_find(source->real->child, "alpha", NULL);
    if (alpha)
        import_leaf(import, alpha->place, node, "alpha",
                    statement_on(alpha, false) ? "true" : "false");
}

static void set_times(struct import *import, const struct source *source, const struct kind *kind,
                      struct lyd_node *node)
{
    const struct statement *loop = time_of(source, "delay_loop");
    loop = loop ? loop : statement_find(source->server->child, "delay_loop", NULL);
    const char *delay = statement_argument(loop) ? statement_argument(loop) : "60";
    set_time(import, source, node, "delay_loop", "delay-loop", NULL, NULL);
    set_time(import, source, node, "warmup", "warmup", NULL, NULL);
    set_alpha(import, source, node);
    set_time(import, source, node, "retry", "retry", kind->retry, "1");
    set_time(import, source, node, "delay_before_retry", "delay-before-retry",
             kind->delay_before_retry ? kind->delay_before_retry : delay, "1");
    if (strcmp(kind->keyword, "MISC_CHECK")) {
        set_time(import, source, node, "connect_timeout", "timeout", NULL, NULL);
        return;
    }
    const struct statement *own = statement_find(source->check->child, "misc_timeout", NULL);
    own = own ? own : statement_find(source->server->child, "delay_loop", NULL);
    import_leaf(import, own ? own->place : source->check->place, node, "timeout",
                statement_argument(own) ? statement_argument(own) : "60");
}

/* Names are those of the types, with a number from the second one on. */
static struct lyd_node *make_check(struct import *import, const struct source *source,
                                   const char *type, struct lyd_node *health)
{
    const struct lyd_node *check;
    unsigned same = 1;
    LY_LIST_FOR(lyd_child(health), check)
    {
        const char *name = lyd_get_value(lyd_child(check));
        same +=
            name && starts_with(name, type) && (!name[strlen(type)] || name[strlen(type)] == '-');
    }
    AUTO_FREE char *name = same > 1 ? xformat("%s-%u", type, same) : xstrdup(type);
    return import_entry(import, source->check->place, health, "check", name, NULL);
}

static void add_check(struct import *import, const struct source *source, const struct kind *kind,
                      struct lyd_node *real)
{
    static const struct keyword target[] = {COMMON, {NULL}};
    struct lyd_node *health =
        import_container(import, source->check->place, real, "noria-health:health");
    struct lyd_node *node = make_check(import, source, kind->container, health);
    if (!node)
        return;
    import_container(import, source->check->place, node, kind->container);
    kind->take(import, source, node);
    set_times(import, source, kind, node);
    if (source->part && !strcmp(source->part->words[0], "host"))
        take_keywords(import, source->part, node, target);
}

void keepalived_checks(struct import *import, const struct statement *all,
                       const struct statement *server, const struct statement *real,
                       struct lyd_node *node)
{
    for (const struct statement *one = real->child; one; one = one->next) {
        const struct kind *kind = kind_of(one->words[0]);
        struct source source = {.all = all, .server = server, .real = real, .check = one};
        if (!kind)
            continue;
        /* Each is tried again, and given up, by itself. */
        for (const struct statement *part = one->child; part; part = part->next)
            if (!strcmp(part->words[0], "url") || !strcmp(part->words[0], "host")) {
                source.part = part;
                add_check(import, &source, kind, node);
            }
        if (!source.part)
            add_check(import, &source, kind, node);
    }
}
