#include "agent/http/identity.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/path_probe.h"

#define FILE_MAX 1048576 /* the maximum bytes of a certificate with its chain */
#define SECOND INT64_C(1000000000)

bool identity_stamp(const struct identity_files *files, struct identity_stamp *stamp)
{
    const char *paths[] = {files->certificate, files->key, files->client_ca};
    *stamp = (struct identity_stamp){0};
    for (size_t i = 0; i < (files->client_ca ? IDENTITY_FILES : 2); i++) {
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
    for (size_t i = 0; i < IDENTITY_FILES; i++)
        if (a->inode[i] != b->inode[i] || a->size[i] != b->size[i] ||
            a->changed[i] != b->changed[i])
            return false;
    return true;
}

static char *read_text(const char *path, const char *node, const char *name, struct error *err)
{
    char leaf[128];
    snprintf(leaf, sizeof(leaf), "%s/%s", node, name);
    char *text = path_answers(path) ? file_read_at(AT_FDCWD, path, FILE_MAX, NULL) : NULL;
    if (!text)
        fail(err, TAG_OPERATION_FAILED, leaf, "Cannot read %s: %s.", path, strerror(errno));
    else if (!strstr(text, "-----BEGIN "))
        fail(err, TAG_INVALID_VALUE, leaf, "%s is no file in PEM format.", path);
    return text;
}

/*
 * OpenSSL's password callback. It rejects encrypted keys, because there is nobody to ask for the
 * password.
 */
static int no_password(char *password, int size, int writing, void *arg)
{
    return -1;
}

X509 *identity_parse(const char *text)
{
    BIO *stream = BIO_new_mem_buf(text, -1);
    X509 *certificate = stream ? PEM_read_bio_X509(stream, NULL, no_password, NULL) : NULL;
    BIO_free(stream);
    ERR_clear_error();
    return certificate;
}

static bool fits(const char *certificate, const char *key)
{
    BIO *stream = BIO_new_mem_buf(key, -1);
    X509 *one = identity_parse(certificate);
    EVP_PKEY *other = stream ? PEM_read_bio_PrivateKey(stream, NULL, no_password, NULL) : NULL;
    bool same = one && other && X509_check_private_key(one, other) == 1;
    X509_free(one);
    EVP_PKEY_free(other);
    BIO_free(stream);
    ERR_clear_error();
    return same;
}

/*
 * Read the client CA file, and check that it holds a certificate. The caller frees the result, even
 * after a failure.
 */
static char *read_client_ca(const struct identity_files *files, struct error *err)
{
    char *text = read_text(files->client_ca, files->node, "client-ca", err);
    X509 *first = text ? identity_parse(text) : NULL;
    if (!first)
        fail(err, TAG_INVALID_VALUE, files->node, "%s holds no certificate.", files->client_ca);
    X509_free(first);
    return text;
}

enum outcome identity_read(const struct identity_files *files, int *identity, struct error *err)
{
    *identity = -1;
    if (!files->certificate)
        return DONE;
    AUTO_FREE char *certificate = read_text(files->certificate, files->node, "certificate", err);
    AUTO_FREE char *key =
        err->outcome == DONE ? read_text(files->key, files->node, "key", err) : NULL;
    if (err->outcome == DONE && !fits(certificate, key))
        fail(err, TAG_OPERATION_FAILED, files->node,
             "Cannot serve with TLS: the key in %s does not fit the certificate in %s.", files->key,
             files->certificate);
    AUTO_FREE char *issuers =
        err->outcome == DONE && files->client_ca ? read_client_ca(files, err) : NULL;
    int file = err->outcome == DONE ? memfd_create("identity", MFD_CLOEXEC) : -1;
    if (err->outcome == DONE &&
        (file < 0 || !file_write(file, certificate, strlen(certificate) + 1) ||
         !file_write(file, key, strlen(key) + 1) ||
         (issuers && !file_write(file, issuers, strlen(issuers) + 1))))
        fail_memory(err);
    if (key)
        explicit_bzero(key, strlen(key));
    if (err->outcome == DONE)
        *identity = file;
    else if (file >= 0)
        close(file);
    return err->outcome;
}
