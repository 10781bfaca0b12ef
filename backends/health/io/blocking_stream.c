#include "backends/health/io/blocking_stream.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/blocking.h"

struct tls_client {
    bool verify;
    bool named; /* `name` is a host name, not an address. */
    char *name;
    SSL_CTX *context; /* NULL before the first session. */
};

struct tls_client *tls_client_new(const struct lyd_node *config, const struct check_target *target)
{
    char address[INET6_ADDRSTRLEN];
    const char *name = leaf_value(config, "server-name");
    struct tls_client *client = xcalloc(1, sizeof(*client));
    client->verify = leaf_flag(config, "verify");
    client->named = name;
    client->name = xstrdup(name ? name : check_address_text(&target->address, address));
    return client;
}

void tls_client_free(struct tls_client *client)
{
    if (!client)
        return;
    SSL_CTX_free(client->context);
    free(client->name);
    free(client);
}

/* -- Calls that have not succeeded ------------------------------------------------------------- */

static const char *first_reason(void)
{
    const unsigned long code = ERR_get_error();
    if (ERR_SYSTEM_ERROR(code))
        return strerror(ERR_GET_REASON(code));
    const char *reason = code ? ERR_reason_error_string(code) : NULL;
    return reason ? reason : "it is not known why";
}

static void fail_in_tls(const struct blocking_stream *stream)
{
    const long verdict = stream->client->verify ? SSL_get_verify_result(stream->ssl) : X509_V_OK;
    if (verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH)
        check_fail(stream->job, "TLS: the certificate is not for %s", stream->client->name);
    else if (verdict != X509_V_OK)
        check_fail(stream->job, "TLS: the certificate is refused: %s",
                   X509_verify_cert_error_string(verdict));
    else
        check_fail(stream->job, "TLS: %s", first_reason());
}

/* OpenSSL explains a failed call only if no older error is left. */
static void clear_errors(void)
{
    ERR_clear_error();
    errno = 0;
}

static bool is_closed(const struct blocking_stream *stream, ssize_t result)
{
    return stream->ssl ? SSL_get_error(stream->ssl, (int)result) == SSL_ERROR_ZERO_RETURN : !result;
}

/*
 * Wait until a call can be repeated, or else end the run with the call's error.
 * @param events What the call waits for without TLS.
 */
static bool wait_to_repeat(const struct blocking_stream *stream, ssize_t result, const char *what,
                           short events)
{
    int error = errno ? errno : ECONNRESET;
    switch (stream->ssl ? SSL_get_error(stream->ssl, (int)result) : SSL_ERROR_SYSCALL) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
        events = SSL_want_read(stream->ssl) ? POLLIN : POLLOUT;
        error = EAGAIN;
        break;
    case SSL_ERROR_ZERO_RETURN:
    case SSL_ERROR_SYSCALL:
        break;
    default:
        fail_in_tls(stream);
        return false;
    }
    if (error == EAGAIN && blocking_wait(events))
        return true;
    check_end_network(stream->job, what, error == EAGAIN ? ETIMEDOUT : error);
    return false;
}

/* -- The stream -------------------------------------------------------------------------------- */

/* Return 0 or an errno. */
static int connect_socket(int fd, const union socket_address *address)
{
    int error = ETIMEDOUT;
    socklen_t size = sizeof(error);
    if (connect(fd, &address->any, socket_address_size(address)) && errno != EINPROGRESS)
        return errno;
    if (blocking_wait(POLLOUT))
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
    return error;
}

bool blocking_stream_open(struct blocking_stream *stream, struct check_job *job)
{
    *stream = (struct blocking_stream){.job = job, .fd = check_socket(job->target, SOCK_STREAM, 0)};
    if (stream->fd < 0 || !blocking_set_socket(stream->fd)) {
        check_end_errno(job, "socket", errno);
        return false;
    }
    const int error = connect_socket(stream->fd, &job->target->address);
    if (error)
        check_end_network(job, "connect", error);
    return !error;
}

/* Set the name that the certificate must have, and ask the server for that name (SNI). */
static bool set_name(SSL *ssl, const struct tls_client *client)
{
    X509_VERIFY_PARAM *parameters = SSL_get0_param(ssl);
    if (!client->named)
        return X509_VERIFY_PARAM_set1_ip_asc(parameters, client->name);
    X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    return SSL_set1_host(ssl, client->name) && SSL_set_tlsext_host_name(ssl, client->name);
}

/* The context is made on this thread, so it gets the check's certificates (tls_settings.h). */
static bool make_session(struct blocking_stream *stream, struct tls_client *client)
{
    if (!client->context)
        client->context = SSL_CTX_new(TLS_client_method());
    stream->client = client;
    stream->ssl = client->context ? SSL_new(client->context) : NULL;
    if (!stream->ssl)
        return false;
    SSL_set_options(stream->ssl, SSL_OP_IGNORE_UNEXPECTED_EOF | SSL_OP_NO_RENEGOTIATION);
    SSL_set_verify(stream->ssl, client->verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
    return set_name(stream->ssl, client) && SSL_set_fd(stream->ssl, stream->fd);
}

bool blocking_stream_secure(struct blocking_stream *stream, struct tls_client *client)
{
    int result;
    blocking_set_phase("agreeing on TLS");
    if (!make_session(stream, client)) {
        check_end(stream->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "TLS: %s", first_reason());
        return false;
    }
    do {
        clear_errors();
        result = SSL_connect(stream->ssl);
        if (is_closed(stream, result)) {
            check_fail(stream->job, "TLS: the connection was closed in the handshake");
            return false;
        }
    } while (result <= 0 && wait_to_repeat(stream, result, "handshake", 0));
    return result > 0;
}

static ssize_t send_some(const struct blocking_stream *stream, const void *data, size_t size)
{
    clear_errors();
    return stream->ssl ? SSL_write(stream->ssl, data, (int)size)
                       : send(stream->fd, data, size, MSG_NOSIGNAL);
}

bool blocking_stream_send(struct blocking_stream *stream, const void *data, size_t size)
{
    blocking_set_phase("sending");
    for (size_t sent = 0; sent < size;) {
        const ssize_t count = send_some(stream, (const char *)data + sent, size - sent);
        if (count > 0)
            sent += (size_t)count;
        else if (!wait_to_repeat(stream, count, "send", POLLOUT))
            return false;
    }
    return true;
}

ssize_t blocking_stream_receive(struct blocking_stream *stream, void *data, size_t size)
{
    ssize_t count;
    do {
        clear_errors();
        count =
            stream->ssl ? SSL_read(stream->ssl, data, (int)size) : recv(stream->fd, data, size, 0);
        if (is_closed(stream, count))
            return 0;
    } while (count <= 0 && wait_to_repeat(stream, count, "receive", POLLIN));
    return count > 0 ? count : -1;
}

void blocking_stream_send_farewell(struct blocking_stream *stream, const void *data, size_t size)
{
    send_some(stream, data, size);
}

void blocking_stream_close(struct blocking_stream *stream)
{
    if (stream->ssl && SSL_is_init_finished(stream->ssl))
        SSL_shutdown(stream->ssl);
    SSL_free(stream->ssl);
    ERR_clear_error();
    if (stream->fd >= 0)
        close(stream->fd);
}
