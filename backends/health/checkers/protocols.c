/*
 * FTP, SMTP, IMAP and POP3 by libcurl: greeting, TLS where it is wanted, login where there is
 * a user, and one harmless command.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/transfers.h"
#include "base/ip_address.h"
#include "base/string_match.h"

/* How libcurl is told. */
struct protocol {
    const char *checker; /* its name */
    const char *scheme, *tls_scheme;
    const char *stranger, *user; /* the command without and with a login; NULL: libcurl's own */
    bool no_body;
};

static const struct protocol protocols[] = {
    {"ftp", "ftp", "ftps", NULL, NULL, true},
    {"smtp", "smtp", "smtps", "NOOP", "NOOP", true},
    {"imap", "imap", "imaps", "NOOP", "NOOP", false},
    {"pop3", "pop3", "pop3s", "QUIT", "NOOP", true},
};

struct session {
    struct blocking *blocking; /* first */
    CURL *options;
    struct curl_slist *connect_to;
};

static void talk(struct check_job *job)
{
    const struct session *session = job->parameters;
    struct transfer transfer;
    const CURLcode result = transfer_run(&transfer, session->options, job->target);
    /* An SMTP server that has accepted the greeting may still refuse NOOP. */
    if (result == CURLE_OK || starts_with(transfer.error, "Command failed: 5"))
        check_pass(job);
    else
        transfer_end_check(job, &transfer, result);
    transfer_close(&transfer);
}

static void session_free(void *parameters)
{
    struct session *session = parameters;
    if (session->options) {
        libcurl.curl_easy_cleanup(session->options);
        libcurl.curl_slist_free_all(session->connect_to);
    }
    free(session);
}

/* What comes is not looked at. */
static size_t pass_over(char *data, size_t size, size_t count, void *arg)
{
    return size * count;
}

/* The name in the URL is what TLS asks for; the connection goes to the target, whatever the name.
 */
static void set_url(struct session *session, const struct protocol *protocol,
                    const struct lyd_node *config, const union socket_address *address)
{
    const char *name = leaf_value(config, "server-name");
    const char *scheme =
        leaf_is(config, "tls", "implicit") ? protocol->tls_scheme : protocol->scheme;
    CURL *easy = session->options;
    char *path =
        allocated(libcurl.curl_easy_escape(easy, leaf_value_or(config, "helo-name", ""), 0));
    char host[CHECK_HOST_SIZE];
    check_address_host(address, host);
    AUTO_FREE char *url =
        xformat("%s://%s:%u/%s", scheme, name ? name : host, socket_address_port(address), path);
    AUTO_FREE char *to = xformat("::%s:", host);
    session->connect_to = allocated(libcurl.curl_slist_append(NULL, to));
    libcurl.curl_easy_setopt(easy, CURLOPT_URL, url);
    libcurl.curl_easy_setopt(easy, CURLOPT_CONNECT_TO, session->connect_to);
    libcurl.curl_free(path);
}

static void set_options(struct session *session, const struct protocol *protocol,
                        const struct lyd_node *config)
{
    CURL *easy = session->options;
    const char *command = leaf_value(config, "username") ? protocol->user : protocol->stranger;
    libcurl.curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, pass_over);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOBODY, (long)protocol->no_body);
    if (command)
        libcurl.curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, command);
    if (leaf_is(config, "tls", "starttls"))
        libcurl.curl_easy_setopt(easy, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL);
}

static enum outcome session_parse(const struct protocol *protocol, const struct lyd_node *config,
                                  struct check_target *target, void **parameters, struct error *err)
{
    struct session *session = *parameters = xcalloc(1, sizeof(*session));
    session->blocking = blocking_new(
        talk, session_free, leaf_is(config, "tls", "none") ? NULL : tls_settings_new(config, true));
    const enum outcome outcome = transfer_make_options(config, &session->options, err);
    if (outcome != DONE)
        return outcome;
    set_url(session, protocol, config, &target->address);
    set_options(session, protocol, config);
    return DONE;
}

static enum outcome parse(const struct lyd_node *config, struct check_target *target,
                          void **parameters, struct error *err)
{
    for (size_t i = 0; i < COUNT(protocols); i++)
        if (!strcmp(config->schema->name, protocols[i].checker))
            return session_parse(&protocols[i], config, target, parameters, err);
    return fail(err, TAG_OPERATION_FAILED, NULL, "There is no protocol %s.", config->schema->name);
}

#define CHECKER(protocol)                                                                          \
    const struct checker protocol##_checker = {                                                    \
        .name = #protocol,                                                                         \
        .parse = parse,                                                                            \
        .free_parameters = blocking_free,                                                          \
        .start = blocking_start,                                                                   \
        .cancel = blocking_cancel,                                                                 \
    }

CHECKER(ftp);
CHECKER(smtp);
CHECKER(imap);
CHECKER(pop3);
