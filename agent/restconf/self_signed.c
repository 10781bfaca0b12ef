#include "agent/restconf/self_signed.h"

#include <ifaddrs.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <unistd.h>

#include "base/ip_address.h"
#include "base/node_name.h"
#include "base/offload.h"

/*
 * The lifetime is long because clients pin this certificate, so each renewal means work for all of
 * them.
 */
#define LIFETIME_DAYS 3650
/* The most IP addresses in the certificate. A load balancer may have thousands. */
#define ADDRESSES_MAX 64
#define SERIAL_BITS 127

static void add_addresses(struct text *names)
{
    struct ifaddrs *all = NULL;
    size_t count = 0;
    if (getifaddrs(&all))
        return;
    for (const struct ifaddrs *one = all; one && count < ADDRESSES_MAX; one = one->ifa_next) {
        const union socket_address *address = (const void *)one->ifa_addr;
        char text[INET6_ADDRSTRLEN];
        if (!*ip_text(ip_of_socket(one->ifa_addr), text) ||
            (address->any.sa_family == AF_INET6 && IN6_IS_ADDR_LINKLOCAL(&address->v6.sin6_addr)))
            continue;
        text_printf(names, ",IP:%s", text);
        count++;
    }
    freeifaddrs(all);
}

static bool add_extension(X509 *certificate, int kind, const char *value)
{
    X509V3_CTX context;
    X509V3_set_ctx(&context, certificate, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &context, kind, value);
    const bool added = extension && X509_add_ext(certificate, extension, -1);
    X509_EXTENSION_free(extension);
    return added;
}

static bool add_names(X509 *certificate, const char *address)
{
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
    char host[HOST_NAME_MAX + 1] = "", full[NODE_NAME_SIZE];
    CLEANUP(text_free) struct text names = {0};
    if (gethostname(host, HOST_NAME_MAX) || !*host || host[strspn(host, letters)])
        strcpy(host, "localhost");
    text_printf(&names, "DNS:localhost,DNS:%s", host);
    if (node_name_find(full, OFFLOAD_MS, NULL) && strcmp(full, host) != 0 &&
        !full[strspn(full, letters)])
        text_printf(&names, ",DNS:%s", full);
    if (strcmp(address, "0.0.0.0") != 0 && strcmp(address, "::") != 0)
        text_printf(&names, ",IP:%s", address);
    add_addresses(&names);
    X509_NAME *subject = X509_get_subject_name(certificate);
    return X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, (const unsigned char *)host, -1,
                                      -1, 0) &&
           X509_set_issuer_name(certificate, subject) &&
           add_extension(certificate, NID_subject_alt_name, names.data);
}

/*
 * Fill in and sign the certificate. It is valid from yesterday, for clients whose clocks are
 * behind. It is not a CA certificate.
 */
static bool fill(X509 *certificate, EVP_PKEY *key, const char *address)
{
    BIGNUM *serial = BN_new();
    const bool filled = serial &&
                        BN_rand(serial, SERIAL_BITS, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) &&
                        BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(certificate)) &&
                        X509_set_version(certificate, X509_VERSION_3) &&
                        X509_time_adj_ex(X509_getm_notBefore(certificate), -1, 0, NULL) &&
                        X509_time_adj_ex(X509_getm_notAfter(certificate), LIFETIME_DAYS, 0, NULL) &&
                        X509_set_pubkey(certificate, key) && add_names(certificate, address) &&
                        add_extension(certificate, NID_basic_constraints, "critical,CA:FALSE") &&
                        add_extension(certificate, NID_ext_key_usage, "serverAuth") &&
                        add_extension(certificate, NID_subject_key_identifier, "hash") &&
                        X509_sign(certificate, key, EVP_sha256());
    BN_free(serial);
    return filled;
}

bool self_signed_make(const char *address, struct text *pair)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *certificate = X509_new();
    BIO *stream = BIO_new(BIO_s_secmem());
    char *texts;
    const bool made = key && certificate && stream && fill(certificate, key, address) &&
                      PEM_write_bio_PrivateKey(stream, key, NULL, NULL, 0, NULL, NULL) &&
                      BIO_write(stream, "", 1) == 1 && PEM_write_bio_X509(stream, certificate) &&
                      BIO_write(stream, "", 1) == 1;
    if (made) {
        const long length = BIO_get_mem_data(stream, &texts);
        text_add(pair, texts, (size_t)length);
    }
    BIO_free(stream);
    X509_free(certificate);
    EVP_PKEY_free(key);
    ERR_clear_error();
    return made;
}
