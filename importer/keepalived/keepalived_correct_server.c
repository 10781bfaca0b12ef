/*
 * Correct the settings of a virtual server that depend on each other, as keepalived's
 * validate_check_config() does.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "base/text.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/service.h"

/* A virtual server that is being corrected. */
struct server {
    struct import *import;
    const struct statement *all;
    struct statement *statement;
    const struct statement *group; /* its virtual_server_group, or NULL */
    bool mark;                     /* the virtual server is defined by a single firewall mark */
    const char *port;              /* the virtual port; "0" means all ports */
};

static const char *method_of(const struct statement *block, const char *otherwise)
{
    const char *method = statement_argument(statement_find(block->child, "lvs_method", "lb_kind"));
    return method ? method : otherwise;
}

/* Forwarding methods. */

static bool is_method(const char *word)
{
    return !strcmp(word, "NAT") || !strcmp(word, "DR") || !strcmp(word, "TUN");
}

/*
 * Check the options after TUN: 'type TYPE', 'port PORT' and the checksum. Return what is wrong with
 * them, or NULL.
 */
static const char *fault_of_tunnel(const struct statement *method)
{
    const char *type = "ipip", *port = NULL, *sum = "nocsum";
    const char *word;
    for (size_t i = 2; i < method->count && (word = method->words[i]); i++) {
        if (!strcmp(word, "type") && method->words[i + 1])
            type = method->words[++i];
        else if (!strcmp(word, "port") && method->words[i + 1])
            port = method->words[++i];
        else if (!strcmp(word, "nocsum") || !strcmp(word, "csum") || !strcmp(word, "remcsum"))
            sum = word;
        else
            return "type TYPE, port PORT, nocsum, csum or remcsum must follow TUN";
    }
    bool gue = !strcmp(type, "gue"), gre = !strcmp(type, "gre");
    if (!gue && !gre && strcmp(type, "ipip") != 0)
        return "the type must be ipip, gue or gre";
    if (gue != (port != NULL))
        return "a gue tunnel must have a port, and no other one";
    if ((!gue && !gre && strcmp(sum, "nocsum") != 0) || (gre && !strcmp(sum, "remcsum")))
        return "this type of tunnel has no such checksum";
    return NULL;
}

/*
 * Correct the forwarding methods in a block.
 * @param otherwise The method that applies in place of an invalid one.
 */
static void correct_methods(struct import *import, struct statement *block, const char *otherwise)
{
    bool real = !strcmp(block->words[0], "real_server");
    for (struct statement **at = &block->child; *at;) {
        struct statement *now = *at;
        bool kind = !strcmp(now->words[0], "lb_kind") || !strcmp(now->words[0], "lvs_method") ||
                    !strcmp(now->words[0], "sorry_server_lvs_method");
        const char *method = kind ? statement_argument(now) : NULL;
        const char *fault = method ? fault_of_tunnel(now) : NULL;
        if (kind && (!method || !is_method(method))) {
            import_same(
                import, now->place,
                "%s %s: it must be NAT, DR or TUN, in capitals; keepalived takes %s instead",
                now->words[0], method ? method : "", otherwise);
            /* A real server or sorry server falls back to the virtual server's method. */
            if (real || now->words[0][0] == 's') {
                statement_drop(at);
                continue;
            }
            statement_set(now, 1, otherwise);
            statement_cut(now, 2);
            fault = NULL;
        }
        if (fault) {
            import_same(import, now->place, "%s: %s; keepalived takes %s alone", now->words[0],
                        fault, method);
            statement_cut(now, 2);
        }
        at = &now->next;
    }
}

/* Correcting the addresses of real servers and sorry servers. */

/*
 * Normalise the "ADDRESS [PORT]" after a keyword, as keepalived reads it. Return false if
 * keepalived ignores the statement.
 */
static bool correct_target(struct import *import, struct statement *statement)
{
    struct service service;
    const char *given = statement_argument(statement);
    const char *text = statement->count > 2 ? statement->words[2] : "0";
    AUTO_FREE char *address =
        xformat("%.*s", given ? (int)strcspn(given, "-/") : 0, given ? given : "");
    AUTO_FREE char *port = xstrndup(text, strspn(text, "0123456789"));
    bool taken = *port && service_of_address(&service, "tcp", address, port);
    if (!taken) {
        import_same(import, statement->place,
                    "%s %s%s%s: it must be an IP address and the number of a port; keepalived "
                    "ignores it",
                    statement->words[0], given ? given : "", statement->count > 2 ? " " : "",
                    statement->count > 2 ? text : "");
    } else {
        statement_set(statement, 1, service.address);
        statement_set(statement, 2, service.port);
    }
    return taken;
}

/*
 * Return the virtual server's address family, "inet" or "inet6". Return NULL if its real servers
 * determine the family.
 */
static const char *family_of(const struct server *server)
{
    const char *address = server->statement->words[1];
    const char *family =
        statement_argument(statement_find(server->statement->child, "ip_family", NULL));
    if (!server->mark && !server->group)
        return strchr(address, ':') ? "inet6" : "inet";
    return family;
}

static bool is_of_family(const struct statement *target, const char *method, const char *family)
{
    return !family || !strcmp(method, "TUN") ||
           !strcmp(family, "inet6") == (strchr(target->words[1], ':') != NULL);
}

/* Remove the real servers and sorry servers that keepalived ignores. */
static void correct_targets(struct server *server)
{
    struct statement *block = server->statement;
    const char *family = family_of(server), *method = method_of(block, "NAT");
    for (struct statement **at = &block->child; *at;) {
        struct statement *now = *at;
        bool real = !strcmp(now->words[0], "real_server");
        if (!real && strcmp(now->words[0], "sorry_server") != 0) {
            at = &now->next;
            continue;
        }
        if (real)
            correct_methods(server->import, now, method);
        const char *own = real ? method_of(now, method) : method;
        bool taken = correct_target(server->import, now);
        if (taken && !is_of_family(now, own, family)) {
            import_same(server->import, now->place,
                        "%s %s: it is not of the virtual server's address family; keepalived "
                        "ignores it",
                        now->words[0], now->words[1]);
            taken = false;
        } else if (taken && !family && real && strcmp(own, "TUN") != 0) {
            family = strchr(now->words[1], ':') ? "inet6" : "inet";
        }
        if (taken)
            at = &now->next;
        else
            statement_drop(at);
    }
}

/* Keep only the last sorry_server, and the options below it. */
static void correct_sorry(const struct server *server)
{
    const struct statement *last = statement_find(server->statement->child, "sorry_server", NULL);
    for (struct statement **at = &server->statement->child; last && *at != last;) {
        const char *keyword = (*at)->words[0];
        if (!starts_with(keyword, "sorry_server")) {
            at = &(*at)->next;
            continue;
        }
        import_same(server->import, (*at)->place,
                    "%s: keepalived ignores it, as only the last sorry_server counts, with the "
                    "options below it",
                    keyword);
        statement_drop(at);
    }
}

/* If a virtual server has several forwarding methods, give each server the one above it. */
static void assign_methods(struct statement *block)
{
    const struct statement *last = statement_find(block->child, "lvs_method", "lb_kind");
    const struct statement *above = NULL;
    for (struct statement *one = block->child; last && one != last; one = one->next) {
        const bool real = !strcmp(one->words[0], "real_server");
        if (!strcmp(one->words[0], "lvs_method") || !strcmp(one->words[0], "lb_kind"))
            above = one;
        if (!above || (!real && strcmp(one->words[0], "sorry_server") != 0))
            continue;
        struct statement **own = real ? &one->child : &block->child;
        const char *keyword = real ? "lvs_method" : "sorry_server_lvs_method";
        if (statement_find(*own, keyword, NULL))
            continue;
        struct statement *copy = statement_add(own, above->place, keyword, NULL);
        for (size_t i = 1; i < above->count; i++)
            statement_set(copy, i, above->words[i]);
    }
}

/* Correcting the ports of real servers and sorry servers. */

static void add_port(struct statement *block, const char *port)
{
    bool hosts = false;
    for (struct statement *one = block->child; one; one = one->next)
        if (!strcmp(one->words[0], "host")) {
            add_port(one, port);
            hosts = true;
        }
    if (!hosts && !statement_find(block->child, "connect_port", NULL))
        statement_add(&block->child, block->place, "connect_port", port);
}

/*
 * Set connect_port explicitly in a real server's health checks. The checks then still use the port
 * from the file after the real server's port has been corrected.
 */
static void keep_port_of_checks(struct statement *real, const char *port)
{
    static const char *const kinds[] = {"TCP_CHECK",  "HTTP_GET",  "SSL_GET",
                                        "SMTP_CHECK", "DNS_CHECK", "UDP_CHECK"};
    for (struct statement *check = real->child; check; check = check->next)
        if (string_index(check->words[0], kinds, COUNT(kinds)) >= 0)
            add_port(check, port);
}

/*
 * Give a real server or sorry server the virtual server's port where necessary, since only NAT can
 * change the port.
 */
static void correct_port(const struct server *server, struct statement *target, const char *method)
{
    bool real = !strcmp(target->words[0], "real_server"), none = !strcmp(target->words[2], "0");
    const char *port = server->mark ? "0" : server->port;
    if (!strcmp(target->words[2], port) || (none && (server->mark || server->group)) ||
        (!strcmp(method, "NAT") && (!none || !real)))
        return;
    if (!none)
        import_same(
            server->import, target->place,
            "%s %s %s: only NAT can change the port; keepalived uses the virtual server's port, %s",
            target->words[0], target->words[1], target->words[2], port);
    if (!none && real)
        keep_port_of_checks(target, target->words[2]);
    statement_set(target, 2, port);
}

static void correct_ports(const struct server *server)
{
    const struct statement *first = server->statement->child;
    const char *method = method_of(server->statement, "NAT");
    const char *sorry = statement_argument(statement_find(first, "sorry_server_lvs_method", NULL));
    for (struct statement *one = server->statement->child; one; one = one->next)
        if (!strcmp(one->words[0], "real_server"))
            correct_port(server, one, method_of(one, method));
        else if (!strcmp(one->words[0], "sorry_server"))
            correct_port(server, one, sorry ? sorry : method);
}

/* Correcting the other settings of a virtual server. */

/* Return whether any real server or the sorry server has no forwarding method of its own. */
static bool needs_method(const struct statement *statement)
{
    bool needs = statement_find(statement->child, "sorry_server", NULL) &&
                 !statement_find(statement->child, "sorry_server_lvs_method", NULL);
    for (const struct statement *one = statement->child; one && !needs; one = one->next)
        needs = !strcmp(one->words[0], "real_server") && !method_of(one, NULL);
    return needs;
}

/*
 * Add a setting with keepalived's default value, unless the virtual server already sets it.
 * @param[in,out] told The text that lists the defaults added so far, for the report.
 */
static void add_default(const struct server *server, const char *keyword, const char *synonym,
                        const char *value, struct text *told)
{
    struct statement *statement = server->statement;
    if (statement_find(statement->child, keyword, synonym))
        return;
    text_printf(told, "%s%s %s", told->length ? ", " : "", keyword, value);
    statement_add(&statement->child, statement->place, keyword, value);
}

static void add_defaults(const struct server *server)
{
    CLEANUP(text_free) struct text told = {0};
    if (!server->mark)
        add_default(server, "protocol", NULL, "UDP", &told);
    add_default(server, "lb_algo", "lvs_sched", "wlc", &told);
    if (needs_method(server->statement))
        add_default(server, "lb_kind", "lvs_method", "NAT", &told);
    if (told.length)
        import_same(server->import, server->statement->place,
                    "virtual_server: keepalived's defaults apply: %s", told.data);
}

static void drop(const struct server *server, const char *keyword, const char *why)
{
    const struct statement *found = statement_find(server->statement->child, keyword, NULL);
    if (!found)
        return;
    import_same(server->import, found->place, "%s: %s; keepalived ignores it", keyword, why);
    statement_drop_all(&server->statement->child, keyword);
}

/*
 * Remove misplaced scheduler flags. keepalived accepts an sh-* or mh-* flag only after the line
 * that selects that scheduler.
 */
static void correct_flags(const struct server *server)
{
    const char *scheduler = "";
    for (struct statement **at = &server->statement->child; *at;) {
        const char *keyword = (*at)->words[0];
        if (!strcmp(keyword, "lb_algo") || !strcmp(keyword, "lvs_sched"))
            scheduler = statement_argument(*at);
        bool flag = !strncmp(keyword, "sh-", 3) || !strncmp(keyword, "mh-", 3);
        if (!flag || (strlen(scheduler) == 2 && !strncmp(scheduler, keyword, 2))) {
            at = &(*at)->next;
            continue;
        }
        import_same(server->import, (*at)->place,
                    "%s: it must stand below 'lb_algo %.2s'; keepalived ignores it", keyword,
                    keyword);
        statement_drop(at);
    }
}

static bool has_port_0(const struct server *server)
{
    for (const struct statement *one = server->group ? server->group->child : NULL; one;
         one = one->next)
        if (strcmp(one->words[0], "fwmark") != 0 &&
            (one->count < 2 || !one->words[1][strspn(one->words[1], "0")]))
            return true;
    return !server->group && !server->mark && !strcmp(server->port, "0");
}

static void correct_persistence(const struct server *server)
{
    struct statement *statement = server->statement;
    if (statement_find(statement->child, "persistence_timeout", NULL))
        return;
    if (has_port_0(server))
        import_same(server->import, statement->place,
                    "virtual_server: port 0 needs persistence; keepalived takes 360 seconds");
    else if (!statement_find(statement->child, "persistence_granularity", NULL)) {
        drop(server, "persistence_engine", "it has no effect without persistence_timeout");
        return;
    }
    statement_add(&statement->child, statement->place, "persistence_timeout", NULL);
}

static unsigned long number_of(const struct statement *block, const char *keyword,
                               unsigned long otherwise)
{
    const char *text = statement_argument(statement_find(block->child, keyword, NULL));
    return text ? strtoul(text, NULL, 10) : otherwise;
}

static void reduce(const struct server *server, const char *keyword, unsigned long most,
                   const char *why)
{
    char text[24];
    struct statement *statement = server->statement;
    const struct statement *found = statement_find(statement->child, keyword, NULL);
    if (!found || strtoul(found->words[1], NULL, 10) <= most)
        return;
    snprintf(text, sizeof(text), "%lu", most);
    struct place place = found->place;
    import_same(server->import, place, "%s %s: %s; keepalived takes %s", keyword, found->words[1],
                why, text);
    statement_drop_all(&statement->child, keyword);
    statement_add(&statement->child, place, keyword, text);
}

static void correct_quorum(const struct server *server)
{
    const char *weight =
        statement_argument(statement_find(server->statement->child, "weight", NULL));
    unsigned long sum = 0;
    for (struct statement *one = server->statement->child; one; one = one->next) {
        if (strcmp(one->words[0], "real_server") != 0)
            continue;
        if (weight && !statement_find(one->child, "weight", NULL))
            statement_add(&one->child, one->place, "weight", weight);
        sum += number_of(one, "weight", 1);
    }
    reduce(server, "quorum", sum ? sum : 1, "all real servers together weigh less");
    unsigned long quorum = number_of(server->statement, "quorum", 1);
    reduce(server, "hysteresis", quorum ? quorum - 1 : 0, "it must be below the quorum");
    const struct statement *margin = statement_find(server->statement->child, "hysteresis", NULL);
    if (margin && sum && quorum + number_of(server->statement, "hysteresis", 0) > sum)
        import_left(
            server->import, margin->place,
            "hysteresis: all real servers weigh less than quorum plus hysteresis, so keepalived "
            "never has the quorum, and Noria never regains it; lower one of them");
}

static void correct_settings(struct server *server)
{
    bool addresses = !server->mark;
    bool marks =
        server->mark || (server->group && statement_find(server->group->child, "fwmark", NULL));
    add_defaults(server);
    const char *protocol =
        statement_argument(statement_find(server->statement->child, "protocol", NULL));
    if (addresses && strcmp(protocol, "UDP") != 0)
        drop(server, "ops", "one-packet scheduling is for UDP");
    if (marks)
        drop(server, "ha_suspend", "a mark has no address that could be missing");
    correct_flags(server);
    correct_persistence(server);
    if (server->group)
        drop(server, "persistence_granularity", "it has no effect on a virtual_server_group");
    correct_quorum(server);
}

/* Return whether all members of a group are single ports of one address. */
static bool has_one_address(const struct server *server)
{
    const struct statement *first = server->group->child;
    for (const struct statement *one = first; one; one = one->next)
        if (strcmp(one->words[0], first->words[0]) != 0 || strpbrk(one->words[0], "-/"))
            return false;
    return first && !has_port_0(server);
}

/*
 * With nftables_ipvs, keepalived makes one service of a group without marks. Clients notice that
 * only with persistence: it then covers all members, and no connection changes its port. Noria's
 * extra-port does the same for one address.
 */
static void correct_marked_group(struct server *server)
{
    struct statement *statement = server->statement;
    const struct statement *first = server->group ? server->group->child : NULL;
    if (!first || !keepalived_global(server->all, "nftables_ipvs") ||
        statement_find(first, "fwmark", NULL) ||
        !statement_find(statement->child, "persistence_timeout", NULL))
        return;
    if (!has_one_address(server)) {
        import_left(server->import, statement->place,
                    "virtual_server group %s: with nftables_ipvs, persistence covers the whole "
                    "group, but in Noria each address and port; mark the packets yourself, and "
                    "give the virtual server that mark",
                    statement->words[2]);
        return;
    }
    statement_set(statement, 1, first->words[0]);
    statement_set(statement, 2, first->words[1]);
    for (const struct statement *one = first->next; one; one = one->next)
        statement_add(&statement->child, one->place, "extra-port", one->words[1]);
    for (struct statement *one = statement->child; one; one = one->next) {
        const bool real = !strcmp(one->words[0], "real_server");
        if (real && strcmp(one->words[2], "0") != 0)
            keep_port_of_checks(one, one->words[2]);
        if (real || !strcmp(one->words[0], "sorry_server"))
            statement_set(one, 2, "0");
    }
}

static const struct statement *group_of(const struct statement *all, const char *name)
{
    for (; all; all = all->next)
        if (!strcmp(all->words[0], "virtual_server_group") && all->count > 1 &&
            !strcmp(all->words[1], name))
            return all;
    return NULL;
}

/* Correct one virtual server. Return whether keepalived would serve it. */
static bool correct_server(struct server *server)
{
    struct statement *statement = server->statement;
    const char *what = statement_argument(statement);
    const char *second = statement->count > 2 ? statement->words[2] : "0";
    bool group = what && !strcmp(what, "group");
    server->mark = what && !strcmp(what, "fwmark");
    server->group = group ? group_of(server->all, second) : NULL;
    if (group && !server->group) {
        import_same(server->import, statement->place,
                    "virtual_server group %s: there is no such virtual_server_group; keepalived "
                    "ignores it",
                    second);
        return false;
    }
    if (!group && !server->mark && !correct_target(server->import, statement))
        return false;
    if (server->mark && !second[strspn(second, "0")]) {
        import_left(server->import, statement->place,
                    "virtual_server fwmark %s: a mark is a number above 0", second);
        return false;
    }
    server->port = group          ? correct_port_of_members(server->group)
                   : server->mark ? "0"
                                  : statement->words[2];
    correct_methods(server->import, statement, "NAT");
    correct_targets(server);
    if (!statement_find(statement->child, "real_server", NULL)) {
        import_same(server->import, statement->place,
                    "virtual_server: it has no real server, so keepalived ignores it");
        return false;
    }
    statement_drop_repeated(server->import, &statement->child, "real_server");
    correct_sorry(server);
    assign_methods(statement);
    correct_settings(server);
    correct_checks(server->import, statement);
    correct_ports(server);
    correct_marked_group(server);
    return true;
}

void correct_servers(struct import *import, struct statement **all)
{
    for (struct statement **at = all; *at;) {
        struct server server = {.import = import, .all = *all, .statement = *at};
        if (!strcmp((*at)->words[0], "virtual_server_group"))
            correct_members(import, *at);
        if (!strcmp((*at)->words[0], "virtual_server") && !correct_server(&server))
            statement_drop(at);
        else
            at = &(*at)->next;
    }
}
