#include "agent/mail/settings.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "base/node_name.h"

/* Long enough to reach the third name server if the first two do not answer. */
#define RESOLVER_MS 15000

#define MAIL "/noria-mail:mail"

static const struct {
    const char *name;
    enum mail_kind kind;
} kinds[] = {
    {"real-server", MAIL_REAL_SERVER},
    {"quorum", MAIL_QUORUM},
    {"vrrp", MAIL_VRRP},
    {"order", MAIL_ORDER},
    {"alarm", MAIL_ALARM},
    {"backend", MAIL_BACKEND},
    {"self-test", MAIL_SELF_TEST},
    {"status", MAIL_STATUS},
};

static unsigned kind_of(const char *name)
{
    for (size_t i = 0; i < COUNT(kinds); i++)
        if (!strcmp(kinds[i].name, name))
            return kinds[i].kind;
    return 0;
}

static void free_values(char **values)
{
    for (char **at = values; *at; at++)
        free(*at);
    free(values);
}

/* Values of a leaf-list, ended by NULL. */
static char **values_of(const struct lyd_node *node, const char *name)
{
    char **values = xcalloc(lookup_count(node, name) + 1, sizeof(*values)), **at = values;
    CHILDREN(node, name, child)
        *at++ = xstrdup(lyd_get_value(child));
    return values;
}

static void add_recipient(struct mail_settings *settings, const struct lyd_node *node)
{
    struct mail_recipient *recipient = &settings->recipients[settings->recipient_count++];
    recipient->name = xstrdup(leaf_value_or(node, "name", ""));
    recipient->addresses = values_of(node, "address");
    recipient->servers = values_of(node, "virtual-server");
    recipient->remind = leaf_number(node, "reminder");
    CHILDREN(node, "event", event)
        recipient->kinds |= kind_of(lyd_get_value(event));
    recipient->kinds = recipient->kinds ? recipient->kinds : MAIL_DEFAULT;
}

static void set_server(struct mail_settings *settings, const struct lyd_node *smtp)
{
    const char *server = leaf_value(smtp, "server");
    bool v6 = strchr(server, ':');
    settings->smtp = true;
    settings->tls = leaf_is(smtp, "tls", "starttls")    ? MAIL_TLS_STARTTLS
                    : leaf_is(smtp, "tls", "immediate") ? MAIL_TLS_IMMEDIATE
                                                        : MAIL_TLS_NONE;
    settings->verify = !leaf_is(smtp, "verify", "false");
    settings->timeout = leaf_number_or(smtp, "timeout", 30);
    settings->url =
        xformat("%s://%s%s%s:%u/", settings->tls == MAIL_TLS_IMMEDIATE ? "smtps" : "smtp",
                v6 ? "[" : "", server, v6 ? "]" : "", (unsigned)leaf_number_or(smtp, "port", 25));
    settings->helo = xstrdup(leaf_value(smtp, "helo-name"));
    settings->own_helo = settings->helo;
    settings->ca_file = xstrdup(leaf_value(smtp, "ca-file"));
    settings->username = xstrdup(leaf_value(smtp, "username"));
    settings->password_file = xstrdup(leaf_value(smtp, "password-file"));
}

static void set_general(struct mail_settings *settings, const struct lyd_node *mail)
{
    char host[256] = "localhost";
    gethostname(host, sizeof(host) - 1);
    settings->delay = leaf_number_or(mail, "delay", 5);
    settings->from = xstrdup(leaf_value(mail, "from"));
    settings->own_from = settings->from;
    settings->node = xstrdup(leaf_value_or(mail, "node-name", host));
    settings->program = xstrdup(leaf_value_or(mail, "sendmail/program", "/usr/sbin/sendmail"));
    if (leaf_value(mail, "smtp/server"))
        set_server(settings, child_node(mail, "smtp"));
}

struct mail_settings *mail_settings_new(const struct schema *schema,
                                        const struct snapshot *snapshot)
{
    const struct lyd_node *mail = lookup_container(schema, snapshot, MAIL);
    const struct entry_list list = lookup_list(schema, snapshot, MAIL "/recipient");
    struct mail_settings *settings = xcalloc(1, sizeof(*settings));
    atomic_init(&settings->refs, 1);
    set_general(settings, mail);
    settings->recipients = xcalloc(list.count, sizeof(*settings->recipients));
    for (size_t i = 0; i < list.count && !leaf_is(mail, "enabled", "false"); i++)
        add_recipient(settings, list.entries[i]->node);
    return settings;
}

void mail_settings_find_names(struct mail_settings *settings, const atomic_bool *hurry)
{
    char name[NODE_NAME_SIZE];
    if (settings->named || (settings->own_from && settings->own_helo))
        return;
    /* Many mail servers refuse a sender without a domain (RFC 5321, 2.3.5). */
    settings->named = node_name_find(name, RESOLVER_MS, hurry);
    if (!settings->own_from) {
        free(settings->from);
        settings->from = xformat("noria@%s", name);
    }
    if (!settings->own_helo) {
        free(settings->helo);
        settings->helo = xstrdup(name);
    }
}

struct mail_settings *mail_settings_ref(struct mail_settings *settings)
{
    atomic_fetch_add(&settings->refs, 1);
    return settings;
}

void mail_settings_unref(struct mail_settings *settings)
{
    if (!settings || atomic_fetch_sub(&settings->refs, 1) != 1)
        return;
    for (size_t i = 0; i < settings->recipient_count; i++) {
        free(settings->recipients[i].name);
        free_values(settings->recipients[i].addresses);
        free_values(settings->recipients[i].servers);
    }
    free(settings->recipients);
    free(settings->from);
    free(settings->helo);
    free(settings->node);
    free(settings->program);
    free(settings->url);
    free(settings->ca_file);
    free(settings->username);
    free(settings->password_file);
    free(settings);
}
