/*
 * keepalived's e-mail: who gets it, how it is sent, and about what.
 */
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived.h"

#define RECIPIENT "keepalived"

/*
 * Return whether keepalived sends e-mail about a block. The block's own smtp_alert decides, then
 * that of its kind, then the global one. A real server does not inherit from its virtual server,
 * and is the only block that is on by default.
 */
static bool is_told(const struct statement *all, const struct statement *block)
{
    const bool vrrp = starts_with(block->words[0], "vrrp_");
    const bool of_all =
        statement_on(keepalived_global(all, "smtp_alert"), !strcmp(block->words[0], "real_server"));
    const bool of_kind = statement_on(
        keepalived_global(all, vrrp ? "smtp_alert_vrrp" : "smtp_alert_checker"), of_all);
    return statement_on(statement_find(block->child, "smtp_alert", NULL), of_kind);
}

/* Return whether a list has a block with this keyword whose is_told() is `told`. */
static bool has(const struct statement *all, const struct statement *first, const char *keyword,
                bool told)
{
    for (const struct statement *one = first; one; one = one->next)
        if (strcmp(one->words[0], keyword) ? has(all, one->child, keyword, told)
                                           : one->rule && is_told(all, one) == told)
            return true;
    return false;
}

static bool tells_of_vrrp(const struct statement *all)
{
    return has(all, all, "vrrp_instance", true) || has(all, all, "vrrp_sync_group", true);
}

static void set_transport(struct import *import, const struct statement *all, struct lyd_node *mail)
{
    const struct statement *server = keepalived_global(all, "smtp_server");
    const struct statement *helo = keepalived_global(all, "smtp_helo_name");
    const struct statement *timeout = keepalived_global(all, "smtp_connect_timeout");
    import_leaf(import, server->place, mail, "smtp/server", statement_argument(server));
    if (server->count > 2)
        import_leaf(import, server->place, mail, "smtp/port", server->words[2]);
    if (helo)
        import_leaf(import, helo->place, mail, "smtp/helo-name", statement_argument(helo));
    if (timeout)
        import_leaf(import, timeout->place, mail, "smtp/timeout", statement_argument(timeout));
}

static void set_addresses(struct import *import, const struct statement *email,
                          struct lyd_node *recipient)
{
    for (size_t i = 1; i < email->count; i++)
        import_leaf(import, email->place, recipient, "address", email->words[i]);
    for (const struct statement *one = email->child; one; one = one->next)
        for (size_t i = 0; i < one->count; i++)
            import_leaf(import, one->place, recipient, "address", one->words[i]);
}

/* The virtual server that a statement has become, by its place. */
static const char *name_of(const struct import *import, const struct statement *statement)
{
    struct lyd_node *top, *server;
    LY_LIST_FOR(import->tree, top)
    {
        LY_LIST_FOR(lyd_child(top), server)
        {
            const struct place *place = server->priv;
            if (!strcmp(server->schema->name, "virtual-server") && place &&
                place->file == statement->place.file && place->line == statement->place.line)
                return lyd_get_value(import_find(server, "name"));
        }
    }
    return NULL;
}

static struct lyd_node *add_recipient(struct import *import, const struct statement *email,
                                      const char *name, const char *event)
{
    struct lyd_node *mail = import_container(import, email->place, NULL, "noria-mail:mail");
    struct lyd_node *recipient = import_find_entry(import, mail, "recipient", name, NULL);
    if (!recipient) {
        recipient = import_entry(import, email->place, mail, "recipient", name, NULL);
        set_addresses(import, email, recipient);
    }
    import_leaf(import, email->place, recipient, "event", event);
    return recipient;
}

/* If only some quorums cause e-mail, a second recipient names their virtual servers. */
static void add_quorums(struct import *import, const struct statement *all,
                        const struct statement *email)
{
    const bool some = has(all, all, "virtual_server", false);
    struct lyd_node *recipient =
        add_recipient(import, email, some ? RECIPIENT "-quorum" : RECIPIENT, "quorum");
    for (const struct statement *one = all; some && one; one = one->next)
        if (!strcmp(one->words[0], "virtual_server") && is_told(all, one))
            import_leaf(import, one->place, recipient, "virtual-server", name_of(import, one));
}

static bool has_recipients(const struct statement *all)
{
    const struct statement *email = keepalived_global(all, "notification_email");
    return email && (email->child || email->count > 1);
}

bool keepalived_mails(const struct statement *all)
{
    return has_recipients(all) && statement_argument(keepalived_global(all, "smtp_server"));
}

void keepalived_mute_reals(struct import *import, const struct statement *all,
                           const struct statement *server, struct lyd_node *node)
{
    if (!keepalived_mails(all) || !import_find(node, "health") ||
        !has(all, server->child, "real_server", false) || !has(all, all, "real_server", true))
        return;
    for (const struct statement *one = server->child; one; one = one->next) {
        struct lyd_node *real = keepalived_real(import, node, one);
        if (real && !is_told(all, one))
            import_leaf(import, one->place, real, "noria-health:health/mail", "false");
    }
}

void keepalived_mute_vrrp(struct import *import, const struct statement *all,
                          const struct statement *block, struct lyd_node *node)
{
    if (!keepalived_mails(all))
        return;
    if (!is_told(all, block) && tells_of_vrrp(all))
        import_leaf(import, block->place, node, "mail", "none");
    else if (is_told(all, block) && keepalived_global(all, "no_email_faults"))
        import_leaf(import, block->place, node, "mail", "except-fault");
}

void keepalived_mail(struct import *import, const struct statement *all)
{
    const struct statement *email = keepalived_global(all, "notification_email");
    const struct statement *from = keepalived_global(all, "notification_email_from");
    const struct statement *node = keepalived_global(all, "router_id");
    if (!has_recipients(all))
        return;
    const bool reals = has(all, all, "real_server", true), vrrp = tells_of_vrrp(all);
    const bool quorums = has(all, all, "virtual_server", true);
    if (!keepalived_mails(all) || !(reals || quorums || vrrp)) {
        import_same(import, email->place, "notification_email: %s",
                    keepalived_mails(all) ? "no smtp_alert uses these addresses"
                                          : "keepalived sends no e-mail without smtp_server");
        return;
    }
    if (reals)
        add_recipient(import, email, RECIPIENT, "real-server");
    if (quorums)
        add_quorums(import, all, email);
    if (vrrp)
        add_recipient(import, email, RECIPIENT, "vrrp");
    struct lyd_node *mail = import_container(import, email->place, NULL, "noria-mail:mail");
    if (from)
        import_leaf(import, from->place, mail, "from", statement_argument(from));
    if (statement_argument(node))
        import_leaf(import, node->place, mail, "node-name", statement_argument(node));
    set_transport(import, all, mail);
}
