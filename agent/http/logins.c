#include "agent/http/logins.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/access/login.h"
#include "base/log.h"

#define KNOWN 64
#define CREDENTIALS_MAX 512 /* the maximum bytes of an encoded name and password */
#define DIGEST 32           /* the bytes of a SHA-256 digest */
#define LIFETIME_NS UINT64_C(300000000000)

/* A cached successful login. */
struct known {
    unsigned char digest[DIGEST];
    /*
     * The user's configuration entry at the time of the login, with one reference. NULL if the slot
     * is free.
     */
    struct entry *user;
    uint64_t since; /* The time of the login, from uv_hrtime(). */
};

struct logins {
    unsigned char secret[DIGEST];
    uv_mutex_t lock; /* Protects the fields below. */
    size_t next;     /* The slot that is overwritten next. */
    struct known known[KNOWN];
};

static bool make_digest(const struct logins *logins, const char *user, const char *password,
                        unsigned char digest[DIGEST])
{
    AUTO_FREE char *both = xformat("%zu %s%s", strlen(user), user, password);
    const size_t length = strlen(both);
    unsigned size = DIGEST;
    const bool made =
        HMAC(EVP_sha256(), logins->secret, DIGEST, (unsigned char *)both, length, digest, &size);
    explicit_bzero(both, length);
    return made;
}

bool logins_decode(const char *base64, char **user, char **password)
{
    size_t length = strlen(base64);
    AUTO_FREE unsigned char *plain = length <= CREDENTIALS_MAX ? xmalloc(length + 4) : NULL;
    int size = plain ? EVP_DecodeBlock(plain, (const unsigned char *)base64, (int)length) : -1;
    while (size > 0 && length && base64[length - 1] == '=') {
        size--; /* EVP_DecodeBlock() counts the padding */
        length--;
    }
    if (size > 0)
        plain[size] = '\0';
    char *colon = size > 0 ? memchr(plain, ':', (size_t)size) : NULL;
    if (!colon || strlen((char *)plain) != (size_t)size)
        return false;
    *colon = '\0';
    *user = (char *)TAKE(plain);
    *password = colon + 1;
    return true;
}

struct logins *logins_new(void)
{
    struct logins *logins = xcalloc(1, sizeof(*logins));
    if (RAND_bytes(logins->secret, DIGEST) == 1 && !uv_mutex_init(&logins->lock))
        return logins;
    free(logins);
    return NULL;
}

bool logins_know(struct logins *logins, struct agent *agent, const char *user, const char *password)
{
    unsigned char digest[DIGEST];
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const struct entry *entry = login_find_user(agent->schema, running, user);
    bool found = false;
    if (entry && make_digest(logins, user, password, digest)) {
        uint64_t now = uv_hrtime();
        uv_mutex_lock(&logins->lock);
        for (size_t i = 0; i < KNOWN; i++) {
            const struct known *known = &logins->known[i];
            found |= known->user == entry && now - known->since < LIFETIME_NS &&
                     !CRYPTO_memcmp(known->digest, digest, DIGEST);
        }
        uv_mutex_unlock(&logins->lock);
    }
    return found;
}

bool logins_check(struct logins *logins, struct agent *agent, const char *user,
                  const char *password, const char *host)
{
    struct known known = {.since = uv_hrtime()};
    if (logins_know(logins, agent, user, password))
        return true;
    if (!login_password(agent, user, password, &known.user)) {
        login_log_refusal(agent, AREA_AGENT, user, host, "HTTP", "the password is wrong");
        entry_unref(known.user);
        return false;
    }
    log_info(AREA_AGENT, "user %s logged in from %s by HTTP", user, host);
    if (!make_digest(logins, user, password, known.digest)) {
        entry_unref(known.user);
        return true;
    }
    uv_mutex_lock(&logins->lock);
    struct entry *before = logins->known[logins->next].user;
    logins->known[logins->next] = known;
    logins->next = (logins->next + 1) % KNOWN;
    uv_mutex_unlock(&logins->lock);
    entry_unref(before);
    return true;
}

void logins_free(struct logins *logins)
{
    for (size_t i = 0; logins && i < KNOWN; i++)
        entry_unref(logins->known[i].user);
    if (logins) {
        uv_mutex_destroy(&logins->lock);
        explicit_bzero(logins, sizeof(*logins));
    }
    free(logins);
}
