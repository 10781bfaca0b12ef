#include "agent/restconf/token.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "agent/access/login.h"
#include "agent/datastore/lookup.h"
#include "agent/restconf/request.h"
#include "base/clock.h"

#define PREFIX "noria-" /* lets secret scanners recognise a token */
#define OCTETS SHA256_DIGEST_LENGTH
#define HEX_SIZE (2 * OCTETS + 1)

static void write_hex(const unsigned char octets[OCTETS], char hex[HEX_SIZE])
{
    for (size_t i = 0; i < OCTETS; i++) {
        *hex++ = "0123456789abcdef"[octets[i] >> 4];
        *hex++ = "0123456789abcdef"[octets[i] & 15];
    }
    *hex = '\0';
}

/* Hash a token. Tokens are random, so a fast hash without salt is enough. */
static bool make_hash(const char *token, char hash[HEX_SIZE])
{
    unsigned char digest[OCTETS];
    if (!SHA256((const unsigned char *)token, strlen(token), digest))
        return false;
    write_hex(digest, hash);
    return true;
}

static bool is_over(const struct lyd_node *token)
{
    const char *expires = leaf_value(token, "expires");
    int64_t end;
    return expires && (!clock_of_text(expires, &end) || clock_now() >= end);
}

const char *token_find_user(const struct schema *schema, const struct snapshot *running,
                            const char *token)
{
    char hash[HEX_SIZE];
    if (!make_hash(token, hash))
        return NULL;
    EACH_ENTRY(schema, running, RESTCONF "/token", entry) {
        if (!CRYPTO_memcmp(leaf_value(entry->node, "hash"), hash, sizeof(hash)) &&
            !is_over(entry->node))
            return leaf_value(entry->node, "user");
    }
    return NULL;
}

/*
 * Commit a new token to the running configuration.
 * @param expires "" means that the token never expires.
 */
static enum outcome commit_entry(struct agent *agent, struct backend_call *call, const char *hash,
                                 const char *expires)
{
    struct lyd_node *top = NULL, *node = NULL;
    const bool made =
        !lyd_new_inner(NULL, call->request->schema->module, "restconf", 0, &top) &&
        !lyd_new_list(top, NULL, "token", 0, &node, leaf_value(call->request, "name")) &&
        !lyd_new_meta(NULL, node, NULL, "ietf-netconf:operation", "create", 0, NULL) &&
        !lyd_new_term(node, NULL, "user", leaf_value(call->request, "user"), 0, NULL) &&
        !lyd_new_term(node, NULL, "hash", hash, 0, NULL) &&
        (!*expires || !lyd_new_term(node, NULL, "expires", expires, 0, NULL));
    const enum outcome outcome = made ? datastore_edit(agent, DATASTORE_RUNNING, call->origin, top,
                                                       DEFAULT_MERGE, false, &call->error)
                                      : fail_memory(&call->error);
    lyd_free_all(top);
    return outcome;
}

static enum outcome create(struct agent *agent, struct backend_call *call)
{
    const char *user = leaf_value(call->request, "user");
    const time_t lifetime = (time_t)leaf_number(call->request, "lifetime");
    const time_t end = clock_now() / 1000000000 + 1 + lifetime;
    char token[sizeof(PREFIX) + HEX_SIZE] = PREFIX, hash[HEX_SIZE], expires[CLOCK_TEXT_SIZE] = "";
    unsigned char secret[OCTETS];
    struct tm parts;
    if (!login_find_user(agent->schema, call->running, user))
        return refuse(&call->error, TAG_INVALID_VALUE, NULL,
                      "There is no user \"%s\": add it to netconf-server first, and commit.", user);
    if (RAND_priv_bytes(secret, sizeof(secret)) != 1)
        return fail(&call->error, TAG_OPERATION_FAILED, NULL, "There are no random numbers.");
    write_hex(secret, token + strlen(PREFIX));
    if (lifetime)
        strftime(expires, sizeof(expires), "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&end, &parts));
    const bool told = make_hash(token, hash) &&
                      !lyd_new_term(call->reply, NULL, "token", token, 1, NULL) &&
                      (!lifetime || !lyd_new_term(call->reply, NULL, "expires", expires, 1, NULL));
    explicit_bzero(secret, sizeof(secret));
    explicit_bzero(token, sizeof(token));
    return told ? commit_entry(agent, call, hash, expires) : fail_memory(&call->error);
}

void token_create(struct backend *backend, struct backend_call *call)
{
    call_done(call, create(backend->agent, call));
}
