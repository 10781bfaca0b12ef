#include "backends/health/io/transfers.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/credentials.h"

/*
 * Octets of headers and replies that a server may send in one transfer. libcurl 8 reads replies of
 * mail and FTP servers as long as there are more: without a limit, it would do nothing else any
 * more.
 */
#define HEARD_MAX ((size_t)128 * 1024)

static curl_socket_t open_socket(void *arg, curlsocktype purpose, struct curl_sockaddr *address)
{
    struct transfer *transfer = arg;
    blocking_set_socket(-1); /* After a redirection, the last socket may have the source port. */
    const int fd = check_socket(transfer->target, address->socktype, address->protocol);
    if (fd >= 0 && blocking_set_socket(fd))
        return fd;
    transfer->socket_error = errno;
    if (fd >= 0)
        close(fd);
    return CURL_SOCKET_BAD;
}

static size_t hear(char *data, size_t size, size_t count, void *arg)
{
    struct transfer *transfer = arg;
    transfer->heard += size * count;
    return transfer->heard <= HEARD_MAX ? size * count : 0;
}

enum outcome transfers_open_library(struct error *err)
{
    char missing[CHECK_ERROR_SIZE];
    if (libcurl_open(missing, sizeof(missing)))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "For this check, %s.", missing);
}

static int on_progress(void *arg, curl_off_t download, curl_off_t downloaded, curl_off_t upload,
                       curl_off_t uploaded)
{
    const struct transfer *transfer = arg;
    curl_off_t asked = 0;
    libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_PRETRANSFER_TIME_T, &asked);
    if (asked)
        blocking_set_phase("waiting for the answer");
    return blocking_is_cut();
}

static enum outcome set_login(CURL *easy, const struct lyd_node *config, struct error *err)
{
    char password[SECRET_SIZE];
    enum outcome outcome = credentials_secret(config, "password", "password-file", password, err);
    libcurl.curl_easy_setopt(easy, CURLOPT_USERNAME, leaf_value(config, "username"));
    if (outcome == DONE && (leaf_value(config, "password") || leaf_value(config, "password-file")))
        libcurl.curl_easy_setopt(easy, CURLOPT_PASSWORD, password);
    explicit_bzero(password, sizeof(password));
    return outcome;
}

enum outcome transfer_make_options(const struct lyd_node *config, CURL **options, struct error *err)
{
    const long verify = leaf_flag(config, "verify");
    if (transfers_open_library(err) != DONE)
        return FAILED;
    CURL *easy = *options = allocated(libcurl.curl_easy_init());
    libcurl.curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
    libcurl.curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    libcurl.curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, hear);
    libcurl.curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, on_progress);
    libcurl.curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, verify);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, verify * 2);
    /* The authorities come from tls_settings.h. */
    libcurl.curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
    libcurl.curl_easy_setopt(easy, CURLOPT_CAPATH, TLS_NO_FILE);
    return set_login(easy, config, err);
}

CURLcode transfer_run(struct transfer *transfer, CURL *options, const struct check_target *target)
{
    CURL *easy = allocated(libcurl.curl_easy_duphandle(options));
    *transfer = (struct transfer){.target = target, .easy = easy};
    libcurl.curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->error);
    libcurl.curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer);
    libcurl.curl_easy_setopt(easy, CURLOPT_HEADERDATA, transfer);
    libcurl.curl_easy_setopt(easy, CURLOPT_XFERINFODATA, transfer);
    blocking_set_phase("agreeing on how to talk");
    return libcurl.curl_easy_perform(easy);
}

void transfer_close(struct transfer *transfer)
{
    libcurl.curl_easy_cleanup(transfer->easy);
}

void transfer_end_check(struct check_job *job, const struct transfer *transfer, CURLcode result)
{
    long error = 0;
    if (result == CURLE_COULDNT_CONNECT)
        libcurl.curl_easy_getinfo(transfer->easy, CURLINFO_OS_ERRNO, &error);
    if (result == CURLE_OPERATION_TIMEDOUT) /* by low-speed-limit */
        job->reason = REASON_NO_ANSWER;
    if (transfer->socket_error)
        check_end_errno(job, "socket", transfer->socket_error);
    else if (error)
        check_end_network(job, "connect", (int)error);
    else if (transfer->heard > HEARD_MAX)
        check_fail(job, "the server sends replies without end");
    else
        check_end(job, result == CURLE_OUT_OF_MEMORY ? CHECK_UNABLE : CHECK_FAILED,
                  CHECK_WEIGHT_NONE, "%s",
                  *transfer->error ? transfer->error : libcurl.curl_easy_strerror(result));
}
