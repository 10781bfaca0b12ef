/*
 * keepalived's scripts of virtual servers and real servers.
 */
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived.h"

static void include_hooks(struct account *runner, const struct statement *all,
                          const struct statement *block)
{
    for (const struct statement *one = block->child; one; one = one->next)
        if (!strcmp(one->words[0], "real_server"))
            include_hooks(runner, all, one);
        else if (one->rule && one->rule->kind == RULE_COMMAND && statement_argument(one))
            account_include(runner, account_of_hook(all, one));
}

/* The hook-user of a virtual server, which brings its own group. NULL: the agent's. */
static const char *choose_user(const struct statement *all, const struct statement *server)
{
    struct account runner = {0};
    include_hooks(&runner, all, server);
    const bool fits = runner.user && strcmp(runner.user, "root") != 0 &&
                      account_same(runner, (struct account){runner.user, NULL});
    return fits ? runner.user : NULL;
}

/* Where the hooks of a virtual server go. */
struct hooks {
    struct import *import;
    const struct statement *all;
    struct lyd_node *server;
    const char *user;
};

/*
 * A hook runs without arguments of Noria's, which a command such as 'ip address add' would not
 * take. That of the quorum runs at the start, too.
 * @param owner The virtual server, or one of its real servers.
 */
static void take_hook(const struct hooks *hooks, const struct statement *script, const char *leaf,
                      struct lyd_node *owner)
{
    struct import *import = hooks->import;
    if (!script || !statement_argument(script))
        return;
    const struct place place = script->place;
    struct lyd_node *health = import_container(import, place, hooks->server, "noria-health:health");
    import_leaf(import, place, health, "hook-arguments", "own");
    if (starts_with(script->words[0], "quorum"))
        import_leaf(import, place, health, "hook-at-start", "true");
    if (hooks->user)
        import_leaf(import, place, health, "hook-user", hooks->user);
    AUTO_FREE char *command =
        account_command(import, hooks->all, script, account_of_node(health, "hook-user", NULL));
    import_leaf(import, place, import_container(import, place, owner, "noria-health:health"), leaf,
                command);
}

static bool has_same_words(const struct statement *one, const struct statement *other)
{
    for (size_t i = 0; one->count == other->count && i < one->count; i++)
        if (strcmp(one->words[i], other->words[i]) != 0)
            return false;
    return one->count == other->count;
}

/* A script that the real servers have; it is taken if all have the same one. */
static const struct statement *common_script(const struct statement *server, const char *keyword)
{
    const struct statement *first = NULL;
    for (const struct statement *one = server->child; one; one = one->next) {
        if (strcmp(one->words[0], "real_server"))
            continue;
        const struct statement *own = statement_find(one->child, keyword, NULL);
        if (!statement_argument(own) || (first && !has_same_words(own, first)))
            return NULL;
        first = first ? first : own;
    }
    return first;
}

void keepalived_scripts(struct import *import, const struct statement *all,
                        const struct statement *server, struct lyd_node *node)
{
    const struct {
        const char *leaf;
        const struct statement *script;
    } scripts[] = {
        {"notify-up", common_script(server, "notify_up")},
        {"notify-down", common_script(server, "notify_down")},
        {"quorum-up", statement_find(server->child, "quorum_up", NULL)},
        {"quorum-down", statement_find(server->child, "quorum_down", NULL)},
    };
    const struct hooks hooks = {import, all, node, choose_user(all, server)};
    for (size_t i = 0; i < COUNT(scripts); i++)
        take_hook(&hooks, scripts[i].script, scripts[i].leaf, node);
}

struct lyd_node *keepalived_real(struct import *import, struct lyd_node *server,
                                 const struct statement *statement)
{
    if (strcmp(statement->words[0], "real_server") != 0 || statement->count < 3)
        return NULL;
    struct lyd_node *real =
        import_find_entry(import, server, "real-server", statement->words[1], statement->words[2]);
    const struct place place = import_place(real); /* a second line with its keys is left out */
    return place.file == statement->place.file && place.line == statement->place.line ? real : NULL;
}

void keepalived_own_scripts(struct import *import, const struct statement *all,
                            const struct statement *server, struct lyd_node *node)
{
    static const char *const leaves[][2] = {{"notify_up", "notify-up"},
                                            {"notify_down", "notify-down"}};
    const struct hooks hooks = {import, all, node, choose_user(all, server)};
    for (const struct statement *one = server->child; one; one = one->next) {
        struct lyd_node *real = keepalived_real(import, node, one);
        for (size_t i = 0; real && i < 2; i++) {
            const struct statement *own = statement_find(one->child, leaves[i][0], NULL);
            if (own && !common_script(server, leaves[i][0]))
                take_hook(&hooks, own, leaves[i][1], real);
        }
    }
    const struct statement *omega = statement_find(server->child, "omega", NULL);
    struct lyd_node *health = import_find(node, "health");
    if (health && statement_on(omega, false))
        import_leaf(import, omega->place, health, "omega", "true");
}
