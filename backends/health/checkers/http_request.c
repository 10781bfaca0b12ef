/*
 * What is configured of HTTP: requests. Each path that is not plain has a handle of libcurl of its
 * own, whose options are set once; a run works with a copy.
 */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/http.h"
#include "base/ip_address.h"
#include "base/string_match.h"
#include "base/text.h"

#define DEFAULT_PORT 80

/* Where a request goes to. */
struct place {
    char address[CHECK_HOST_SIZE]; /* in brackets, if it has colons */
    unsigned port;
    const char *host; /* that is asked for; NULL: the address */
    const char *path;
    const char *target; /* sent instead of the path, or NULL */
    char *own;          /* the host, if it comes from the path */
};

/* What we speak ourselves; the rest is libcurl's. */
static bool is_plain(const struct http *http, const struct lyd_node *config)
{
    const char *version = leaf_value(config, "version");
    return !http->secure && (!version || *version == '1') &&
           !leaf_number(config, "max-redirects") && !leaf_number(config, "low-speed-limit") &&
           !leaf_value(config, "username") && !leaf_value(config, "password") &&
           !leaf_value(config, "password-file");
}

/* Length of a host without its port. */
static int host_length(const char *host)
{
    const char *bracket = strchr(host, ']');
    return (int)(bracket ? (size_t)(bracket - host) + 1 : strcspn(host, ":"));
}

/*
 * What is asked of a proxy is a whole URL: its host is the default, and it is sent as it is.
 * @param url The list's instance, or NULL where there is none: the path "/".
 */
static void find_place(struct place *place, const struct check_target *target,
                       const struct lyd_node *config, const struct lyd_node *url)
{
    check_address_host(&target->address, place->address);
    place->port = socket_address_port(&target->address);
    place->path = leaf_value_or(url, "path", "/");
    place->target = leaf_value(url, "request-target");
    place->host = leaf_value_or(url, "virtual-host", leaf_value(config, "virtual-host"));
    const char *begin = after_prefix(place->path, "http://");
    if (!begin)
        return;
    place->own = xstrndup(begin, strcspn(begin, "/"));
    place->target = place->target ? place->target : place->path;
    place->path = "/";
    if (!place->host)
        place->host = place->own;
}

/* The name in the URL is what goes into the TLS handshake and is looked for in the certificate. */
static void set_url(struct request *request, const struct place *place,
                    const struct lyd_node *config)
{
    const char *name = leaf_value(config, "server-name");
    name = name ? name : place->host ? place->host : place->address;
    request->url = xformat("%s://%.*s:%u%s", request->http->secure ? "https" : "http",
                           host_length(name), name, place->port, place->path);
}

/* Requests that are plain. */

/* Room for the longest header of the YANG module. */
#define HEADER_SIZE (128 + sizeof(": ") + 4096)

/* A node as "Name: value". @return NULL if it is no header. */
static const char *header_of(const struct lyd_node *node, char line[HEADER_SIZE])
{
    if (node->schema && !strcmp(node->schema->name, "header"))
        snprintf(line, HEADER_SIZE, "%s", lyd_get_value(node));
    else if (node->schema && !strcmp(node->schema->name, "secret-header"))
        snprintf(line, HEADER_SIZE, "%s: %s", leaf_value(node, "name"), leaf_value(node, "value"));
    else
        return NULL;
    return line;
}

/* A header of the configuration that takes the place of ours. */
static const char *find_header(const struct lyd_node *config, const char *name,
                               char line[HEADER_SIZE])
{
    size_t size = strlen(name);
    for (const struct lyd_node *leaf = lyd_child(config); leaf; leaf = leaf->next)
        if (header_of(leaf, line) && !strncasecmp(line, name, size) && line[size] == ':')
            return line;
    return NULL;
}

/* As libcurl has it: a header without a value is left out, as ours of the same name is. */
static void print_headers(struct text *text, const struct lyd_node *config)
{
    char line[HEADER_SIZE];
    for (const struct lyd_node *leaf = lyd_child(config); leaf; leaf = leaf->next) {
        if (!header_of(leaf, line) || !strncasecmp(line, "Host:", strlen("Host:")))
            continue;
        const char *value = strchr(line, ':') + 1;
        if (value[strspn(value, " ")])
            text_printf(text, "%s\r\n", line);
    }
}

static void print_host(struct text *text, const struct place *place, const struct lyd_node *config)
{
    char line[HEADER_SIZE];
    const char *own = find_header(config, "Host", line);
    if (place->host)
        text_printf(text, "Host: %s\r\n", place->host);
    else if (own && strcmp(own, "Host:") != 0)
        text_printf(text, "Host:%s\r\n", own + strlen("Host:"));
    else if (!own && place->port != DEFAULT_PORT)
        text_printf(text, "Host: %s:%u\r\n", place->address, place->port);
    else if (!own)
        text_printf(text, "Host: %s\r\n", place->address);
}

/*
 * The path as libcurl asks for it: without its fragment, and without "." and "..".
 * @return To be freed; NULL if it is no path.
 */
static char *find_target(const char *url)
{
    CURLU *parts = libcurl.curl_url();
    char *path = NULL, *query = NULL, *target = NULL;
    if (parts && !libcurl.curl_url_set(parts, CURLUPART_URL, url, 0) &&
        !libcurl.curl_url_get(parts, CURLUPART_PATH, &path, 0)) {
        if (libcurl.curl_url_get(parts, CURLUPART_QUERY, &query, 0))
            query = NULL;
        target = xformat("%s%s%s", path, query ? "?" : "", query ? query : "");
    }
    libcurl.curl_free(path);
    libcurl.curl_free(query);
    libcurl.curl_url_cleanup(parts);
    return target;
}

static void make_text(struct request *request, const struct place *place, const char *target,
                      const struct lyd_node *config)
{
    const char *agent = leaf_value(config, "user-agent");
    char line[HEADER_SIZE];
    CLEANUP(text_free) struct text text = {0};
    text_printf(&text, "%s %s HTTP/%s\r\n", leaf_value_or(config, "method", "GET"), target,
                leaf_value_or(config, "version", "1.1"));
    print_host(&text, place, config);
    if (agent && *agent && !find_header(config, "User-Agent", line))
        text_printf(&text, "User-Agent: %s\r\n", agent);
    if (!find_header(config, "Accept", line))
        text_add_string(&text, "Accept: */*\r\n");
    print_headers(&text, config);
    text_add_string(&text, "\r\n");
    request->text = xstrdup(text.data); /* a copy has no spare room, and many checks keep one */
    request->text_size = text.length;
    explicit_bzero(text.data, text.length); /* a header may be a secret */
}

/* Whether libcurl would take the host, and leave the path as it is: then it need not be opened. */
static bool is_simple(const struct place *place, const struct lyd_node *config)
{
    static const char word[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
    const char *host = place->host, *path = place->path;
    if (leaf_value(config, "server-name") || *path != '/' || strstr(path, "/.") ||
        (host && (!isalpha((unsigned char)*host) || (int)strspn(host, word) != host_length(host))))
        return false;
    while (*path && (strchr(word, *path) || strchr("/=&", *path) || (*path == '?' && path[1])))
        path++;
    return !*path;
}

/* The request stays without a text if it is for libcurl to say what is wrong. */
static enum outcome set_text(struct request *request, const struct place *place,
                             const struct lyd_node *config, struct error *err)
{
    const bool simple = is_simple(place, config);
    if (!simple && transfers_open_library(err) != DONE)
        return FAILED;
    AUTO_FREE char *own = simple ? NULL : find_target(request->url);
    const char *path = simple ? place->path : own;
    if (path)
        make_text(request, place, place->target ? place->target : path, config);
    return DONE;
}

/* Requests that are libcurl's. */

static void set_version(CURL *easy, const char *version)
{
    static const struct {
        const char *name;
        long value;
    } versions[] = {{"1.0", CURL_HTTP_VERSION_1_0},
                    {"1.1", CURL_HTTP_VERSION_1_1},
                    {"2", CURL_HTTP_VERSION_2TLS},
                    {"2-prior-knowledge", CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE}};
    for (size_t i = 0; i < COUNT(versions); i++)
        if (!strcmp(version, versions[i].name))
            libcurl.curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, versions[i].value);
    /* libcurl 7 would offer only "http/1.0" by ALPN, which Go's servers and IIS refuse. */
    if (!strcmp(version, "1.0"))
        libcurl.curl_easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
}

static void set_method(CURL *easy, const char *method)
{
    if (!strcmp(method, "HEAD"))
        libcurl.curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
    else if (strcmp(method, "GET") != 0)
        libcurl.curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, method);
}

static void set_options(CURL *easy, const struct lyd_node *config)
{
    set_version(easy, leaf_value_or(config, "version", "1.1"));
    set_method(easy, leaf_value_or(config, "method", "GET"));
    libcurl.curl_easy_setopt(easy, CURLOPT_USERAGENT, leaf_value(config, "user-agent"));
    libcurl.curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    libcurl.curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION,
                             (long)(leaf_number(config, "max-redirects") > 0));
    libcurl.curl_easy_setopt(easy, CURLOPT_MAXREDIRS, (long)leaf_number(config, "max-redirects"));
    libcurl.curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT,
                             (long)leaf_number(config, "low-speed-limit"));
    libcurl.curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME,
                             (long)leaf_number(config, "low-speed-time"));
    /* A redirection gets a new connection, so that the time-out knows the socket in use. */
    libcurl.curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
}

static void add_header(struct request *request, const char *name, const char *value)
{
    AUTO_FREE char *line = xformat("%s%s", name, value);
    request->headers = allocated(libcurl.curl_slist_append(request->headers, line));
}

static void set_headers(struct request *request, const struct place *place,
                        const struct lyd_node *config)
{
    char line[HEADER_SIZE];
    if (place->host)
        add_header(request, "Host: ", place->host);
    for (const struct lyd_node *leaf = lyd_child(config); leaf; leaf = leaf->next)
        if (header_of(leaf, line))
            add_header(request, line, "");
    libcurl.curl_easy_setopt(request->options, CURLOPT_HTTPHEADER, request->headers);
}

/* The connection goes to the target, whatever the name. */
static void set_connection(struct request *request, const struct place *place)
{
    AUTO_FREE char *to = xformat(":%u:%s:%u", place->port, place->address, place->port);
    AUTO_FREE char *elsewhere = xformat("::%s:", place->address);
    request->connect_to = allocated(libcurl.curl_slist_append(NULL, to));
    allocated(libcurl.curl_slist_append(request->connect_to, elsewhere));
    libcurl.curl_easy_setopt(request->options, CURLOPT_CONNECT_TO, request->connect_to);
}

static size_t take_body(char *data, size_t size, size_t count, void *request)
{
    return http_take_body(request, data, size * count);
}

static enum outcome set_transfer(struct request *request, const struct place *place,
                                 const struct lyd_node *config, struct error *err)
{
    const enum outcome outcome = transfer_make_options(config, &request->options, err);
    if (outcome != DONE)
        return outcome;
    CURL *easy = request->options;
    libcurl.curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_body);
    libcurl.curl_easy_setopt(easy, CURLOPT_WRITEDATA, request);
    set_options(easy, config);
    libcurl.curl_easy_setopt(easy, CURLOPT_URL, request->url);
    if (place->target)
        libcurl.curl_easy_setopt(easy, CURLOPT_REQUEST_TARGET, place->target);
    set_connection(request, place);
    set_headers(request, place, config);
    return DONE;
}

/* What is expected. */

static void set_digest(struct request *request, const struct lyd_node *config)
{
    const char *text = leaf_value(config, "digest");
    if (!text)
        return;
    request->digest = strlen(text) == 64 ? EVP_sha256() : EVP_md5();
    request->hash = allocated(EVP_MD_CTX_new());
    for (size_t i = 0; text[2 * i]; i++) {
        unsigned octet = 0;
        sscanf(text + 2 * i, "%2x", &octet);
        request->expected[i] = (unsigned char)octet;
    }
}

static enum outcome set_expected(struct request *request, const struct lyd_node *url,
                                 struct error *err)
{
    status_ranges_read(&request->statuses, url);
    if (!url)
        return DONE;
    request->no_match = leaf_flag(url, "regex-no-match");
    request->regex_from = (size_t)leaf_number(url, "regex-min-offset");
    request->regex_to = (size_t)leaf_number_or(url, "regex-max-offset", SIZE_MAX);
    set_digest(request, url);
    return pattern_parse(url, "regex", &request->regex, err);
}

/* @param url The list's instance, or NULL where there is none. */
static enum outcome set_request(struct request *request, const struct check_target *target,
                                const struct lyd_node *config, const struct lyd_node *url,
                                bool plain, struct error *err)
{
    struct place place = {0};
    find_place(&place, target, config, url);
    set_url(request, &place, config);
    const enum outcome outcome =
        plain ? set_text(request, &place, config, err) : set_transfer(request, &place, config, err);
    free(place.own);
    return outcome == DONE ? set_expected(request, url, err) : outcome;
}

static void free_request(struct request *request)
{
    if (request->options) {
        libcurl.curl_easy_cleanup(request->options);
        libcurl.curl_slist_free_all(request->connect_to);
        libcurl.curl_slist_free_all(request->headers);
    }
    if (request->text)
        explicit_bzero(request->text, request->text_size); /* a header may be a secret */
    free(request->text);
    free(request->url);
    pattern_free(request->regex);
    EVP_MD_CTX_free(request->hash);
    status_ranges_free(&request->statuses);
    free(request->body);
}

void http_free(void *parameters)
{
    struct http *http = parameters;
    for (size_t i = 0; i < http->count; i++)
        free_request(&http->requests[i]);
    free(http->requests);
    free(http);
}

static enum outcome set_requests(struct http *http, const struct lyd_node *config,
                                 const struct check_target *target, bool plain, struct error *err)
{
    const struct lyd_node *url = child_node(config, "url");
    enum outcome outcome = DONE;
    for (size_t i = 0; i < http->count && outcome == DONE; i++) {
        free_request(&http->requests[i]);
        http->requests[i] = (struct request){.http = http};
        outcome = set_request(&http->requests[i], target, config, url, plain, err);
        url = url ? next_of_name(url) : NULL;
    }
    return outcome;
}

enum outcome http_parse(struct http *http, const struct lyd_node *config,
                        const struct check_target *target, struct error *err)
{
    http->count = child_node(config, "url") ? lookup_count(config, "url") : 1;
    http->requests = xcalloc(http->count, sizeof(*http->requests));
    http->secure = !strcmp(LYD_NAME(config), "https");
    http->to_head = leaf_is(config, "method", "HEAD");
    http->max_body = (uint32_t)leaf_number(config, "max-body");
    const bool plain = is_plain(http, config);
    const enum outcome outcome = set_requests(http, config, target, plain, err);
    for (size_t i = 0; plain && outcome == DONE && i < http->count; i++)
        if (!http->requests[i].text)
            return set_requests(http, config, target, false, err);
    return outcome;
}
