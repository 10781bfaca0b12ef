#include "backends/health/io/tls_session.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "backends/health/io/tls_settings.h"

/* How often a session may read the socket, before other checks get their turn. */
#define READS_MAX 64

struct tls_client {
    bool verify;
    bool named; /* by a name, not by its address */
    char *name;
    struct tls_settings *settings;
    SSL_CTX *context; /* NULL before the first session */
};

struct tls_session {
    SSL *ssl;
    const struct tls_client *client;
    uint32_t events;
    unsigned reads; /* since the session last waited */
    char error[CHECK_ERROR_SIZE];
};

/* Settings. */

struct tls_client *tls_client_new(const struct lyd_node *config, const struct check_target *target)
{
    char address[INET6_ADDRSTRLEN];
    const char *name = leaf_value(config, "server-name");
    struct tls_client *client = xcalloc(1, sizeof(*client));
    client->verify = leaf_flag(config, "verify");
    client->named = name;
    client->name = xstrdup(name ? name : check_address_text(&target->address, address));
    client->settings = tls_settings_new(config, false);
    return client;
}

void tls_client_free(struct tls_client *client)
{
    if (!client)
        return;
    SSL_CTX_free(client->context);
    tls_settings_free(client->settings);
    free(client->name);
    free(client);
}

static const char *first_reason(void)
{
    unsigned long code = ERR_get_error();
    if (ERR_SYSTEM_ERROR(code))
        return strerror(ERR_GET_REASON(code));
    const char *reason = code ? ERR_reason_error_string(code) : NULL;
    return reason ? reason : "it is not known why";
}

static SSL_CTX *make_context(char *error)
{
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    if (!context) {
        snprintf(error, CHECK_ERROR_SIZE, "%s", first_reason());
        return NULL;
    }
    SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                  SSL_MODE_RELEASE_BUFFERS);
    return context;
}

/* Sessions. */

/* Whom the certificate must be for, and who is asked for (SNI). */
static bool set_name(SSL *ssl, const struct tls_client *client)
{
    X509_VERIFY_PARAM *parameters = SSL_get0_param(ssl);
    if (!client->named)
        return X509_VERIFY_PARAM_set1_ip_asc(parameters, client->name);
    X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    return SSL_set1_host(ssl, client->name) && SSL_set_tlsext_host_name(ssl, client->name);
}

/*
 * OpenSSL reads on for as long as the server sends messages without data, such as session tickets.
 * So the socket pretends to be empty. The poller then reports it again.
 */
static long limit_reads(BIO *socket, int operation, const char *data, size_t size, int number,
                        long option, int result, size_t *done)
{
    struct tls_session *session = (void *)BIO_get_callback_arg(socket);
    if (operation != BIO_CB_READ || ++session->reads <= READS_MAX)
        return result;
    BIO_set_retry_read(socket);
    return -1;
}

struct tls_session *tls_session_new(struct tls_client *client, int fd,
                                    struct check_certificate *certificate,
                                    char error[CHECK_ERROR_SIZE])
{
    if (!tls_settings_prepare(client->settings, certificate, error))
        return NULL;
    if (!client->context && !(client->context = make_context(error)))
        return NULL;
    struct tls_session *session = xcalloc(1, sizeof(*session));
    session->ssl = SSL_new(client->context);
    if (session->ssl && set_name(session->ssl, client) && SSL_set_fd(session->ssl, fd)) {
        BIO_set_callback_arg(SSL_get_rbio(session->ssl), (char *)session);
        BIO_set_callback_ex(SSL_get_rbio(session->ssl), limit_reads);
        tls_settings_apply(client->settings, session->ssl);
        session->client = client;
        SSL_set_connect_state(session->ssl);
        return session;
    }
    snprintf(error, CHECK_ERROR_SIZE, "%s", first_reason());
    tls_session_free(session);
    return NULL;
}

void tls_session_free(struct tls_session *session)
{
    if (!session)
        return;
    if (session->ssl && SSL_is_init_finished(session->ssl))
        SSL_shutdown(session->ssl);
    SSL_free(session->ssl);
    ERR_clear_error();
    free(session);
}

static void describe(struct tls_session *session)
{
    long verdict = SSL_get_verify_result(session->ssl);
    if (session->client->verify &&
        (verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH))
        snprintf(session->error, sizeof(session->error), "the certificate is not for %s",
                 session->client->name);
    else if (session->client->verify && verdict != X509_V_OK)
        snprintf(session->error, sizeof(session->error), "the certificate is refused: %s",
                 X509_verify_cert_error_string(verdict));
    else
        snprintf(session->error, sizeof(session->error), "%s", first_reason());
}

/* What a call has come to. @param result What it gave. @return It, 0 if the peer has closed, or -1
 * with errno. */
static int settle(struct tls_session *session, int result)
{
    int error = errno;
    if (result > 0)
        return result;
    switch (SSL_get_error(session->ssl, result)) {
    case SSL_ERROR_WANT_READ:
        session->reads = 0;
        session->events = EPOLLIN;
        errno = EAGAIN;
        return -1;
    case SSL_ERROR_WANT_WRITE:
        session->events = EPOLLOUT;
        errno = EAGAIN;
        return -1;
    case SSL_ERROR_ZERO_RETURN:
        return 0;
    case SSL_ERROR_SYSCALL:
        errno = error ? error : ECONNRESET;
        return -1;
    default:
        describe(session);
        errno = EPROTO;
        return -1;
    }
}

int tls_session_handshake(struct tls_session *session)
{
    ERR_clear_error();
    errno = 0;
    int result = settle(session, SSL_do_handshake(session->ssl));
    if (result)
        return result > 0 ? 0 : -1;
    snprintf(session->error, sizeof(session->error), "the connection was closed in the handshake");
    errno = EPROTO;
    return -1;
}

ssize_t tls_session_send(struct tls_session *session, const void *data, size_t size)
{
    ERR_clear_error();
    errno = 0;
    int result = settle(session, SSL_write(session->ssl, data, (int)size));
    if (!result) {
        errno = EPIPE;
        return -1;
    }
    return result;
}

ssize_t tls_session_receive(struct tls_session *session, void *data, size_t size)
{
    ERR_clear_error();
    errno = 0;
    return settle(session, SSL_read(session->ssl, data, (int)size));
}

uint32_t tls_session_events(const struct tls_session *session)
{
    return session->events;
}

const char *tls_session_error(const struct tls_session *session)
{
    return session->error;
}
