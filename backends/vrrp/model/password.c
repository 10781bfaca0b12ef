#include "backends/vrrp/model/password.h"

#include <string.h>

#include "base/string_match.h"

#define PASSWORD "authentication/password"

/* The parameters that keepalived replaces anywhere in its file, as $NAME or ${NAME}. */
static const char *const parameters[] = {"_BANG", "_HASH", "_INSTANCE", "_PWD", "_RANDOM"};

static bool has_parameter(const char *password)
{
    for (const char *at = password; (at = strchr(at, '$')); at++)
        for (size_t i = 0; i < COUNT(parameters); i++)
            if (starts_with(at + 1 + (at[1] == '{'), parameters[i]))
                return true;
    return false;
}

static const char *password_of(const struct entry *entry)
{
    return entry && !strcmp(entry->node->schema->module->name, "noria-vrrp")
               ? leaf_value(entry->node, PASSWORD)
               : NULL;
}

enum outcome vrrp_passwords_check(const struct change_set *changes, struct error *err)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        const char *password = password_of(change->after), *former = password_of(change->before);
        if (!password || !has_parameter(password) || (former && !strcmp(former, password)))
            continue;
        AUTO_FREE char *path = lyd_path(change->after->node, LYD_PATH_STD, NULL, 0);
        return refuse(
            err, TAG_INVALID_VALUE, path,
            "keepalived replaces its parameters, such as $_PWD, in a password, also with braces: "
            "choose a password without '$_' and '${_'.");
    }
    return DONE;
}
