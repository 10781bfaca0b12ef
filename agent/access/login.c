#include "agent/access/login.h"

#include <crypt.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"

/*
 * A dummy hash that matches no password. A login attempt is checked against it if no real hash is
 * available.
 */
#define NO_PASSWORD "$6$rounds=5000$zIvUpT4s0iYqf1Tt$"

const struct entry *login_find_user(const struct schema *schema, const struct snapshot *running,
                                    const char *user)
{
    return lookup_entry(schema, running, LOGIN_USERS, user);
}

/*
 * Return any configured user's password hash, or a dummy. Hashing with its method makes a login
 * attempt for an unknown user take as long as for a real one.
 */
static const char *some_hash(struct agent *agent, const struct snapshot *running)
{
    EACH_ENTRY(agent->schema, running, LOGIN_USERS, user) {
        const char *hash = leaf_value(user->node, "password");
        if (hash)
            return hash;
    }
    return NO_PASSWORD;
}

/* Compare two strings in a time that does not reveal where they differ. */
static bool same_secret(const char *a, const char *b)
{
    size_t length = strlen(a);
    unsigned difference = 0;
    if (length != strlen(b))
        return false;
    for (size_t i = 0; i < length; i++)
        difference |= (unsigned char)a[i] ^ (unsigned char)b[i];
    return !difference;
}

bool login_password(struct agent *agent, const char *user, const char *password,
                    struct entry **found)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    AUTO_FREE struct crypt_data *work = xcalloc(1, sizeof(*work));
    const struct entry *entry = login_find_user(agent->schema, running, user);
    const char *hash = entry ? leaf_value(entry->node, "password") : NULL;
    const char *computed = crypt_r(password, hash ? hash : some_hash(agent, running), work);
    /* On failure, crypt(3) returns "*0" or "*1", which is not a hash. */
    bool right = computed && computed[0] != '*' && hash && same_secret(computed, hash);
    explicit_bzero(work, sizeof(*work));
    if (found)
        *found = entry ? entry_ref(entry) : NULL;
    return right;
}

void login_log_refusal(struct agent *agent, struct log_area *area, const char *user,
                       const char *host, const char *means, const char *reason)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    log_notice(area, "login of user %s from %s by %s failed: %s", user, host, means,
               login_find_user(agent->schema, running, user) ? reason : "there is no such user");
}
