/*
 * Keys by which users of the running configuration log in. Passwords: agent/access/login.h.
 */
#include <stdio.h>
#include <string.h>

#include "agent/access/login.h"
#include "agent/netconf/internal.h"

/* Whether a key is that of a line "type base64 [comment]". */
static bool is_key_of_line(const char *line, ssh_key key)
{
    char type[64];
    size_t length = strcspn(line, " ");
    if (!line[length] || length >= sizeof(type))
        return false;
    memcpy(type, line, length);
    type[length] = '\0';
    AUTO_FREE char *blob = xstrndup(line + length + 1, strcspn(line + length + 1, " "));
    ssh_key known = NULL;
    bool same =
        ssh_pki_import_pubkey_base64(blob, ssh_key_type_from_name(type), &known) == SSH_OK &&
        !ssh_key_cmp(key, known, SSH_KEY_CMP_PUBLIC);
    ssh_key_free(known);
    return same;
}

bool auth_key(struct agent *agent, const char *user, const char *type, const char *base64)
{
    AUTO_SNAPSHOT struct snapshot *running = agent_running(agent);
    const struct entry *entry = login_find_user(agent->schema, running, user);
    ssh_key key = NULL;
    bool known = false;
    bool good = ssh_pki_import_pubkey_base64(base64, ssh_key_type_from_name(type), &key) == SSH_OK;
    if (entry && good)
        CHILDREN(entry->node, "authorized-key", line)
            known = known || is_key_of_line(lyd_get_value(line), key);
    ssh_key_free(key);
    return known;
}
