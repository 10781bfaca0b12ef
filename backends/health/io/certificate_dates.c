#include "backends/health/io/certificate_dates.h"

#include <openssl/err.h>
#include <time.h>

/* How long before its end a certificate raises the warning, and the part of a shorter life. */
#define EXPIRY_SECONDS ((int64_t)14 * 24 * 3600)
#define EXPIRY_PART 6

bool health_certificate_ends_soon(int64_t begin, int64_t end, int64_t now)
{
    const bool short_lived = begin > end - EXPIRY_SECONDS && begin <= end;
    return now >= end - (short_lived ? (end - begin) / EXPIRY_PART : EXPIRY_SECONDS);
}

static int64_t seconds_of(const ASN1_TIME *time)
{
    struct tm parts;
    return ASN1_TIME_to_tm(time, &parts) ? timegm(&parts) : 0;
}

/* A certificate that is renewed each day must not hide a root that ends next week. */
static void keep_urgent(struct check_certificate *urgent, struct check_certificate other)
{
    const bool was_soon = health_certificate_ends_soon(urgent->begin, urgent->end, time(NULL));
    const bool is_soon = health_certificate_ends_soon(other.begin, other.end, time(NULL));
    if (!urgent->end || (is_soon == was_soon ? other.end < urgent->end : is_soon))
        *urgent = other;
}

void certificate_note_chain(struct check_certificate *urgent, STACK_OF(X509) * chain, bool own)
{
    for (int i = 0; i < sk_X509_num(chain); i++) {
        const X509 *one = sk_X509_value(chain, i);
        const struct check_certificate life = {.begin = seconds_of(X509_get0_notBefore(one)),
                                               .end = seconds_of(X509_get0_notAfter(one)),
                                               .role = (own ? CERTIFICATE_OWN : 0) |
                                                       (i ? CERTIFICATE_ISSUER : 0)};
        keep_urgent(urgent, life);
    }
}

static int allow_expired(int valid, X509_STORE_CTX *context)
{
    return valid || X509_STORE_CTX_get_error(context) == X509_V_ERR_CERT_HAS_EXPIRED;
}

/*
 * Replace `urgent` by that of the chain which OpenSSL will choose after its end. Return whether the
 * new one ends later.
 */
static bool look_past(struct check_certificate *urgent, X509_STORE_CTX *verified)
{
    const int64_t end = urgent->end;
    X509_STORE_CTX *later = allocated(X509_STORE_CTX_new());
    ERR_set_mark();
    if (X509_STORE_CTX_init(later, X509_STORE_CTX_get0_store(verified),
                            X509_STORE_CTX_get0_cert(verified),
                            X509_STORE_CTX_get0_untrusted(verified))) {
        X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(later),
                               X509_STORE_CTX_get0_param(verified));
        X509_STORE_CTX_set_time(later, 0, (time_t)(end + 1));
        X509_STORE_CTX_set_verify_cb(later, allow_expired);
        if (X509_verify_cert(later) > 0) {
            *urgent = (struct check_certificate){0};
            certificate_note_chain(urgent, X509_STORE_CTX_get0_chain(later), false);
        }
    }
    ERR_pop_to_mark();
    X509_STORE_CTX_free(later);
    return urgent->end > end;
}

void certificate_note_server(struct check_certificate *urgent, X509_STORE_CTX *verified)
{
    struct check_certificate found = {0};
    certificate_note_chain(&found, X509_STORE_CTX_get0_chain(verified), false);
    while (found.role & CERTIFICATE_ISSUER && look_past(&found, verified))
        continue;
    keep_urgent(urgent, found);
}

STACK_OF(X509) *
    certificate_lasting_chain(X509 *own, STACK_OF(X509) * issuers, X509_STORE *authorities)
{
    X509_STORE_CTX *context = allocated(X509_STORE_CTX_new());
    if (X509_STORE_CTX_init(context, authorities, own, issuers)) {
        /* No issuer was valid in 1970. Of invalid ones, OpenSSL chooses the last to end. */
        X509_STORE_CTX_set_time(context, 0, 0);
        X509_verify_cert(context);
    }
    STACK_OF(X509) *chain = X509_STORE_CTX_get1_chain(context);
    X509_STORE_CTX_free(context);
    return chain;
}
