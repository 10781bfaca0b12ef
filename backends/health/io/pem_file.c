#include "backends/health/io/pem_file.h"

#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "distribution.h"

static LIST_HEAD(, pem_file) files;

const char *pem_file_path(const struct lyd_node *config, enum pem_role role)
{
    const char *certificate = leaf_value(config, "certificate-file");
    const char *key = leaf_value(config, "key-file");
    if (leaf_is(config, "tls", "none") || leaf_is(config, "tls", "false"))
        return NULL;
    if (role == PEM_AUTHORITIES)
        return leaf_value_or(config, "ca-file",
                             leaf_flag(config, "verify") ? NORIA_AUTHORITIES : NULL);
    /* One file may hold both. Only MariaDB's client looks for the certificate beside the key. */
    if (!certificate)
        return strcmp(LYD_NAME(config), "mysql") ? NULL : key;
    return role == PEM_KEY && key ? key : certificate;
}

struct pem_file *pem_file_acquire(const char *path)
{
    struct pem_file *file = LIST_FIRST(&files);
    if (!path)
        return NULL;
    while (file && strcmp(file->path, path) != 0)
        file = LIST_NEXT(file, link);
    if (!file) {
        file = xcalloc(1, sizeof(*file));
        file->path = xstrdup(path);
        LIST_INSERT_HEAD(&files, file, link);
    }
    file->refs++;
    return file;
}

void pem_file_release(struct pem_file *file)
{
    if (!file || --file->refs)
        return;
    LIST_REMOVE(file, link);
    pem_file_clear(file, 0);
    free(file->path);
    free(file);
}

unsigned pem_file_version(const struct pem_file *file)
{
    return file ? file->version : 0;
}

void pem_file_clear(struct pem_file *file, int error)
{
    OPENSSL_clear_free(file->data, file->size);
    X509_STORE_free(file->authorities);
    file->data = NULL;
    file->size = 0;
    file->authorities = NULL;
    file->error = error;
    file->version++;
}

void pem_file_append(struct pem_file *file, const void *data, size_t size)
{
    if (!size)
        return;
    file->data = allocated(OPENSSL_clear_realloc(file->data, file->size, file->size + size));
    memcpy(file->data + file->size, data, size);
    file->size += size;
}

BIO *pem_file_open(const struct pem_file *file)
{
    return allocated(BIO_new_mem_buf(file->size ? (const char *)file->data : "", (int)file->size));
}

STACK_OF(X509) * pem_file_certificates(const struct pem_file *file)
{
    STACK_OF(X509) *certificates = NULL;
    BIO *reader = pem_file_open(file);
    for (X509 *one; (one = PEM_read_bio_X509_AUX(reader, NULL, NULL, (char *)""));) {
        if (!certificates)
            certificates = allocated(sk_X509_new_null());
        sk_X509_push(certificates, one);
    }
    BIO_free(reader);
    return certificates;
}

X509_STORE *pem_file_authorities(struct pem_file *file)
{
    STACK_OF(X509) *certificates = file->authorities ? NULL : pem_file_certificates(file);
    if (!certificates)
        return file->authorities;
    file->authorities = allocated(X509_STORE_new());
    for (int i = 0; i < sk_X509_num(certificates); i++)
        X509_STORE_add_cert(file->authorities, sk_X509_value(certificates, i));
    sk_X509_pop_free(certificates, X509_free);
    /* Clients also trust an authority that only the system's folder has. */
    if (!strcmp(file->path, NORIA_AUTHORITIES))
        X509_STORE_load_path(file->authorities, X509_get_default_cert_dir());
    return file->authorities;
}
