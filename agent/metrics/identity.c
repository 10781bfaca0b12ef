#include "agent/metrics/identity.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/path_probe.h"

#define TLS "/noria-metrics:metrics/openmetrics/tls"
#define FILE_MAX 1048576 /* octets of a certificate with those of its issuers */
#define SECOND INT64_C(1000000000)

bool identity_stamp(const struct metrics_settings *settings, struct identity_stamp *stamp)
{
    const char *paths[] = {settings->certificate, settings->key};
    *stamp = (struct identity_stamp){0};
    for (size_t i = 0; i < 2; i++) {
        struct stat status;
        if (!paths[i] || !path_answers(paths[i]) || stat(paths[i], &status))
            return false;
        stamp->inode[i] = status.st_ino;
        stamp->size[i] = status.st_size;
        stamp->changed[i] = status.st_mtim.tv_sec * SECOND + status.st_mtim.tv_nsec;
    }
    return true;
}

bool identity_stamp_same(const struct identity_stamp *a, const struct identity_stamp *b)
{
    for (size_t i = 0; i < 2; i++)
        if (a->inode[i] != b->inode[i] || a->size[i] != b->size[i] ||
            a->changed[i] != b->changed[i])
            return false;
    return true;
}

static char *read_text(const char *path, const char *leaf, struct error *err)
{
    char *text = path_answers(path) ? file_read_at(AT_FDCWD, path, FILE_MAX, NULL) : NULL;
    if (!text)
        fail(err, TAG_OPERATION_FAILED, leaf, "Cannot read %s: %s.", path, strerror(errno));
    else if (!strstr(text, "-----BEGIN "))
        fail(err, TAG_INVALID_VALUE, leaf, "%s is no file in PEM format.", path);
    return text;
}

/* A key with a password cannot be used: there is nobody to ask. */
static int no_password(char *password, int size, int writing, void *arg)
{
    return -1;
}

static bool fits(const char *certificate, const char *key)
{
    BIO *texts[] = {BIO_new_mem_buf(certificate, -1), BIO_new_mem_buf(key, -1)};
    X509 *one = texts[0] ? PEM_read_bio_X509(texts[0], NULL, no_password, NULL) : NULL;
    EVP_PKEY *other = texts[1] ? PEM_read_bio_PrivateKey(texts[1], NULL, no_password, NULL) : NULL;
    bool same = one && other && X509_check_private_key(one, other) == 1;
    X509_free(one);
    EVP_PKEY_free(other);
    BIO_free(texts[0]);
    BIO_free(texts[1]);
    ERR_clear_error();
    return same;
}

enum outcome identity_read(const struct metrics_settings *settings, int *identity,
                           struct error *err)
{
    *identity = -1;
    if (!settings->certificate)
        return DONE;
    char *certificate = read_text(settings->certificate, TLS "/certificate", err);
    char *key = err->outcome == DONE ? read_text(settings->key, TLS "/key", err) : NULL;
    if (err->outcome == DONE && !fits(certificate, key))
        fail(err, TAG_OPERATION_FAILED, TLS,
             "Cannot serve with TLS: the key in %s does not fit the certificate in %s.",
             settings->key, settings->certificate);
    int file = err->outcome == DONE ? memfd_create("identity", MFD_CLOEXEC) : -1;
    if (err->outcome == DONE &&
        (file < 0 || !file_write(file, certificate, strlen(certificate) + 1) ||
         !file_write(file, key, strlen(key) + 1)))
        fail_memory(err);
    if (key)
        explicit_bzero(key, strlen(key));
    free(key);
    free(certificate);
    if (err->outcome == DONE)
        *identity = file;
    else if (file >= 0)
        close(file);
    return err->outcome;
}
