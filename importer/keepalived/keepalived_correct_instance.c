/*
 * Correct the settings of a VRRP instance that depend on each other, as keepalived's
 * vrrp_complete_instance() does.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/ip_address.h"
#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/service.h"

/* The VRRP priority of the address owner. */
#define OWNER "255"

/* An instance that is being corrected. */
struct instance {
    struct import *import;
    struct statement *statement;
    bool strict, ipv6, version_2;
};

static const struct statement *get(const struct instance *instance, const char *keyword)
{
    return statement_find(instance->statement->child, keyword, NULL);
}

static bool is(const struct instance *instance, const char *keyword, const char *value)
{
    const char *argument = statement_argument(get(instance, keyword));
    return argument && !strcmp(argument, value);
}

/* If the instance has this setting, remove it and report that keepalived ignores it. */
static void drop(const struct instance *instance, const char *keyword, const char *why)
{
    const struct statement *found = get(instance, keyword);
    if (!found)
        return;
    import_same(instance->import, found->place, "%s: %s; keepalived ignores it", keyword, why);
    statement_drop_all(&instance->statement->child, keyword);
}

/* Replace a setting's value with the one that keepalived uses, and report that. */
static void take(const struct instance *instance, const char *keyword, const char *value,
                 const char *why)
{
    const struct statement *found = get(instance, keyword);
    struct place place = found ? found->place : instance->statement->place;
    import_same(instance->import, place, "%s: %s; keepalived takes %s", keyword, why, value);
    statement_drop_all(&instance->statement->child, keyword);
    statement_add(&instance->statement->child, place, keyword, value);
}

/* The instance's address family, which its first address determines. */

struct family {
    const struct instance *instance;
    bool known, ipv6;
};

/* Return whether an address is valid and of the instance's family. If not, report it. */
static bool fits(struct family *family, const struct statement *line, const char *text)
{
    AUTO_FREE char *address = xstrndup(text, strcspn(text, "/"));
    bool ipv6 = ip_family(address) == AF_INET6, valid = ip_family(address) != AF_UNSPEC;
    if (valid && (!family->known || family->ipv6 == ipv6)) {
        *family = (struct family){family->instance, true, ipv6};
        return true;
    }
    import_same(family->instance->import, line->place, "%s: %s; keepalived ignores it", text,
                valid ? "it is not of the instance's address family" : "it is no IP address");
    return false;
}

static void correct_lines(struct family *family, struct statement *block)
{
    for (struct statement **at = &block->child; *at;) {
        char *address = (*at)->words[0];
        if (!strcmp(block->words[0], "unicast_peer")) /* keepalived ignores a mask or a range. */
            address[strcspn(address, "-/")] = '\0';
        if (fits(family, *at, address))
            at = &(*at)->next;
        else
            statement_drop(at);
    }
}

static bool has_address(const char *keyword)
{
    return !strcmp(keyword, "mcast_src_ip") || !strcmp(keyword, "unicast_src_ip") ||
           !strcmp(keyword, "mcast_dst_ip");
}

static void correct_families(struct instance *instance)
{
    struct family family = {.instance = instance};
    for (struct statement **at = &instance->statement->child; *at;) {
        struct statement *now = *at;
        if (!strcmp(now->words[0], "unicast_peer") || !strcmp(now->words[0], "virtual_ipaddress"))
            correct_lines(&family, now);
        else if (!strcmp(now->words[0], "native_ipv6") && !family.known)
            family.known = family.ipv6 = true;
        if (has_address(now->words[0]) && !fits(&family, now, now->words[1]))
            statement_drop(at);
        else
            at = &now->next;
    }
    if (!family.ipv6)
        drop(instance, "native_ipv6", "the instance has IPv4 addresses");
    else
        statement_add(&instance->statement->child, instance->statement->place, "native_ipv6", NULL);
    instance->ipv6 = family.ipv6;
}

/* Return whether the instance has a non-empty block with this keyword. */
static bool has_lines(const struct instance *instance, const char *keyword)
{
    for (const struct statement *one = instance->statement->child; one; one = one->next)
        if (!strcmp(one->words[0], keyword) && one->child)
            return true;
    return false;
}

/* Correcting the settings for master election. */

static void correct_state(const struct instance *instance)
{
    const struct statement *one = instance->statement->child;
    while (one && (strcmp(one->words[0], "state") || strcmp(one->words[1], "MASTER")))
        one = one->next;
    if (one && !is(instance, "state", "MASTER"))
        take(instance, "state", "MASTER", "it is set to MASTER above");
    bool master = is(instance, "state", "MASTER");
    if (!get(instance, "priority") && master)
        take(instance, "priority", OWNER, "it is not set, and the state is MASTER");
    bool owner = is(instance, "priority", OWNER);
    if (!get(instance, "state") && owner)
        statement_add(&instance->statement->child, instance->statement->place, "state", "MASTER");
    else if (instance->strict && master != owner)
        take(instance, "state", owner ? "MASTER" : "BACKUP",
             "in strict mode only priority 255 is MASTER");
}

/* Return whether the instance has 'nopreempt' with no later 'preempt'. */
static bool is_without_preemption(const struct instance *instance)
{
    const struct statement *last =
        statement_find(instance->statement->child, "nopreempt", "preempt");
    return last && !strcmp(last->words[0], "nopreempt");
}

static void correct_preemption(const struct instance *instance)
{
    bool master = is(instance, "state", "MASTER"), without = is_without_preemption(instance);
    if (without && is(instance, "priority", OWNER))
        drop(instance, "nopreempt", "priority 255 always preempts");
    else if (without && master)
        drop(instance, "nopreempt", "it is for the initial state BACKUP");
    if (is(instance, "preempt_delay", "0"))
        return;
    if (master)
        drop(instance, "preempt_delay", "it is for the initial state BACKUP");
    else if (instance->strict)
        drop(instance, "preempt_delay", "strict mode has none");
    else if (without)
        drop(instance, "preempt_delay", "there is no preemption");
}

/*
 * Round advert_int as keepalived does. VRRP version 2 advertises in whole seconds, version 3 in
 * hundredths.
 */
static void correct_interval(const struct instance *instance)
{
    const char *text = statement_argument(get(instance, "advert_int"));
    if (!text)
        return;
    double seconds = strtod(text, NULL), unit = instance->version_2 ? 1 : 0.01;
    double most = instance->version_2 ? 255 : 40.95;
    double taken = (double)(long)(seconds / unit + 0.5) * unit;
    taken = taken > most ? most : taken < unit ? unit : taken;
    char value[16];
    snprintf(value, sizeof(value), "%g", taken);
    if (taken > seconds + 1e-9 || taken < seconds - 1e-9)
        take(instance, "advert_int", value,
             instance->version_2 ? "version 2 has whole seconds up to 255"
                                 : "version 3 has hundredths of a second up to 40.95");
}

/* Authentication. */

/*
 * Truncate a password to the eight bytes that keepalived uses. A UTF-8 character that straddles the
 * limit is kept whole.
 */
static void cut_password(char *text)
{
    size_t length = strnlen(text, 8);
    while (((unsigned char)text[length] & 0xC0) == 0x80)
        length++;
    explicit_bzero(text + length, strlen(text + length));
}

/*
 * Return whether a password fits Noria's YANG type, and would reach keepalived as the same bytes as
 * in the imported file. '"' needs no check, because keepalived itself cannot have one in a
 * password.
 */
static bool is_password(const struct import *import, const char *text)
{
    const unsigned char *at = (const unsigned char *)text;
    for (; *at; at++)
        if (*at < ' ' || *at == 0x7F || (*at == 0xC2 && at[1] < 0xA0) ||
            (*at > 0x7F && import->recoded))
            return false;
    return *text && at[-1] != '\\' && !strstr(text, "$_") && !strstr(text, "${_");
}

/*
 * Correct the instance's authentication.
 * @return False if the password cannot be imported. The instance must then be left out, since its
 *     peers would ignore it without the password.
 */
static bool correct_authentication(const struct instance *instance)
{
    static const char keyword[] = "authentication";
    const struct statement *block = get(instance, keyword);
    if (!block)
        return true;
    const struct statement *kind = statement_find(block->child, "auth_type", NULL);
    const char *type = statement_argument(kind);
    const struct statement *pass = statement_find(block->child, "auth_pass", NULL);
    if (kind && !type) { /* the invalid auth_type has already been reported */
        statement_drop_all(&instance->statement->child, keyword);
        return true;
    }
    if (instance->strict || !instance->version_2 || !type || !statement_argument(pass)) {
        drop(instance, keyword,
             instance->strict       ? "strict mode has none"
             : !instance->version_2 ? "version 3 of the protocol has none"
             : !type                ? "it lacks auth_type"
                                    : "it lacks auth_pass");
        return true;
    }
    const size_t length = strlen(pass->words[1]);
    cut_password(pass->words[1]);
    bool taken = is_password(instance->import, pass->words[1]);
    if (!taken)
        import_left(
            instance->import, pass->place,
            "auth_pass: Noria takes printable characters of a file in UTF-8, and no '\\' at "
            "the end; the instance is left out, since its peers would refuse it without a "
            "password. Give all nodes another one");
    else if (length > 8)
        import_same(instance->import, pass->place,
                    "auth_pass: keepalived uses only the first 8 bytes");
    if (taken && !strcmp(type, "AH") && is(instance, "state", "MASTER") &&
        !is(instance, "priority", OWNER))
        take(instance, "state", "BACKUP", "with auth_type AH no instance begins as MASTER");
    return taken;
}

/* Correcting the unicast, multicast and interface settings. */

static void correct_transport(const struct instance *instance)
{
    static const char *const words[] = {"unicast_peer", "unicast_src_ip", "check_unicast_src",
                                        "old_unicast_checksum", "unicast_fault_no_peer"};
    bool peers = has_lines(instance, "unicast_peer"), unicast = false;
    for (size_t i = 0; i < COUNT(words); i++)
        unicast = unicast || get(instance, words[i]);
    if (!peers) {
        drop(instance, "unicast_ttl", "there are no unicast peers");
        drop(instance, "check_unicast_src", "there are no unicast peers");
        drop(instance, "old_unicast_checksum", "there are no unicast peers");
    } else {
        drop(instance, "mcast_dst_ip", "there are unicast peers");
    }
    if (!get(instance, "mcast_src_ip") && !get(instance, "unicast_src_ip"))
        drop(instance, "track_src_ip", "there is no source address");
    if (get(instance, "interface"))
        drop(instance, "vrf", "it is for an instance without an interface");
    if (get(instance, "use_ipvlan"))
        drop(instance, "promote_secondaries", "it always holds with use_ipvlan");
    if (!get(instance, "use_vmac")) {
        drop(instance, "vmac_xmit_base", "there is no use_vmac");
        return;
    }
    drop(instance, "promote_secondaries", "it always holds with use_vmac");
    if (unicast && (peers || !instance->strict) && !get(instance, "vmac_xmit_base")) {
        import_same(instance->import, get(instance, "use_vmac")->place,
                    "use_vmac: unicast needs vmac_xmit_base, too; keepalived sets it");
        statement_add(&instance->statement->child, instance->statement->place, "vmac_xmit_base",
                      NULL);
    }
}

static void correct_strict(const struct instance *instance)
{
    static const char *const none[] = {"down_timer_adverts",      "garp_lower_prio_delay",
                                       "garp_lower_prio_repeat",  "lower_prio_no_advert",
                                       "higher_prio_send_advert", "vmac_xmit_base"};
    for (size_t i = 0; i < COUNT(none) && instance->strict; i++)
        drop(instance, none[i], "strict mode has none");
    if (!instance->strict || is(instance, "priority", OWNER))
        return;
    if (instance->version_2)
        drop(instance, "accept", "strict mode has none in version 2");
    if (!get(instance, "accept"))
        statement_add(&instance->statement->child, instance->statement->place, "no_accept", NULL);
}

/*
 * Correct the MAC address in 'use_vmac [NAME] [ADDRESS]'. An address of five bytes gets the virtual
 * router ID as its sixth.
 */
static void correct_mac(const struct instance *instance)
{
    struct statement *line = (struct statement *)get(instance, "use_vmac");
    for (size_t i = 1; line && i < line->count; i++) {
        const char *word = line->words[i];
        if (strchr(word, ':') && instance->strict) {
            import_same(instance->import, line->place,
                        "use_vmac: strict mode has the standard MAC address; keepalived ignores %s",
                        word);
            statement_remove_at(line, i, 1);
        } else if (strchr(word, ':') &&
                   (strlen(word) == 14 || (strlen(word) == 15 && word[14] == ':'))) {
            AUTO_FREE char *whole =
                xformat("%.14s:%02lx", word,
                        strtoul(statement_argument(get(instance, "virtual_router_id")), NULL, 10));
            statement_set(line, i, whole);
        }
    }
}

/*
 * The keywords of a VRRP instance that have a default in global_defs. The global keyword has the
 * prefix "vrrp_".
 */
static const struct inherited {
    const char *keyword;
    bool in_strict_mode;
    const char *synonym;
} inherited[] = {{"garp_master_delay", true},
                 {"garp_master_repeat", true},
                 {"garp_master_refresh", true},
                 {"garp_master_refresh_repeat", true},
                 {"garp_extra_if", true, "vmac_garp_intvl"},
                 {"vmac_garp_intvl", true, "garp_extra_if"},
                 {"skip_check_adv_addr", true},
                 {"check_unicast_src", true},
                 {"garp_lower_prio_delay"},
                 {"garp_lower_prio_repeat"},
                 {"lower_prio_no_advert"},
                 {"higher_prio_send_advert"},
                 {"down_timer_adverts"},
                 {NULL}};

bool keepalived_is_inherited(const char *keyword)
{
    for (const struct inherited *one = inherited; one->keyword; one++)
        if (starts_with(keyword, "vrrp_") && !strcmp(keyword + strlen("vrrp_"), one->keyword))
            return true;
    return false;
}

/*
 * Copy the defaults from global_defs into an instance, because Noria has these settings only in
 * instances.
 */
static void inherit(const struct instance *instance, const struct statement *all)
{
    struct statement **own = &instance->statement->child;
    for (const struct inherited *one = inherited; one->keyword; one++) {
        char keyword[64];
        snprintf(keyword, sizeof(keyword), "vrrp_%s", one->keyword);
        const struct statement *global = keepalived_global(all, keyword);
        if (!global || statement_find(*own, one->keyword, one->synonym) ||
            (instance->strict && !one->in_strict_mode))
            continue;
        struct statement *copy = statement_add(own, global->place, one->keyword, NULL);
        for (size_t i = 1; i < global->count; i++)
            statement_set(copy, i, global->words[i]);
    }
    if (!has_lines(instance, "unicast_peer"))
        drop(instance, "check_unicast_src", "an instance has no unicast peers");
}

/* With Noria's default, the hook for two masters would also run after each preemption. */
static void keep_rival_hook(const struct instance *instance)
{
    const struct statement *hook = get(instance, "notify_master_rx_lower_pri");
    if (hook && !instance->strict && !get(instance, "higher_prio_send_advert"))
        statement_add(&instance->statement->child, hook->place, "higher_prio_send_advert", "false");
}

static void correct_tracked_interfaces(const struct instance *instance)
{
    const char *own = statement_argument(get(instance, "interface"));
    for (struct statement *one = instance->statement->child; one; one = one->next)
        for (struct statement **at = &one->child; !strcmp(one->words[0], "track_interface") && *at;)
            if (own && !strcmp((*at)->words[0], own)) {
                import_same(instance->import, (*at)->place,
                            "track_interface %s: an instance always tracks its own interface", own);
                statement_drop(at);
            } else {
                at = &(*at)->next;
            }
}

/*
 * Remove the options that keepalived 2.3 has for use_vmac and use_ipvlan. They would be taken for
 * the interface's name.
 */
static void correct_link_options(const struct instance *instance, const char *keyword)
{
    struct statement *line = (struct statement *)get(instance, keyword);
    if (!line)
        return;
    if (statement_remove(line, "group", 1))
        import_left(instance->import, line->place, "%s: Noria has no option group", keyword);
    if (statement_remove(line, "netlink_notify_msg", 0))
        import_left(instance->import, line->place, "%s: Noria has no option netlink_notify_msg",
                    keyword);
    if (statement_value(line, "name"))
        statement_remove(line, "name", 0);
}

static bool names_ipv4_address(const struct statement *line)
{
    for (size_t i = 1; i < line->count; i++)
        if (strspn(line->words[i], "0123456789./") == strlen(line->words[i]))
            return true;
    return false;
}

/*
 * Return a message that names an essential setting that the instance lacks, or NULL if it lacks
 * none.
 */
static const char *lack_of(const struct instance *instance)
{
    if (!get(instance, "virtual_router_id"))
        return "it lacks virtual_router_id, without which keepalived does not start";
    if (!get(instance, "interface") && get(instance, "unicast_src_ip"))
        return "it lacks its interface; Noria needs the one that has unicast_src_ip";
    if (!get(instance, "interface"))
        return "it lacks its interface, without which keepalived does not start";
    if (!has_lines(instance, "virtual_ipaddress") && (instance->strict || !instance->version_2))
        return "it lacks virtual_ipaddress, which Noria needs with version 3 and in strict mode";
    const struct statement *ipvlan = get(instance, "use_ipvlan");
    if (ipvlan && !instance->ipv6 && !names_ipv4_address(ipvlan))
        return "use_ipvlan lacks its address, without which keepalived stays in its fault state";
    return NULL;
}

static void set_version(struct instance *instance, const struct statement *all)
{
    const char *own = statement_argument(get(instance, "version"));
    const char *version = own ? own : statement_argument(keepalived_global(all, "vrrp_version"));
    instance->version_2 = !instance->ipv6 && (!version || !strcmp(version, "2"));
    if (instance->ipv6 && own && !strcmp(own, "2"))
        import_left(instance->import, get(instance, "version")->place,
                    "version 2: Noria uses version 3 for IPv6; set that on the other nodes, too");
    instance->strict =
        statement_on(get(instance, "strict_mode"), keepalived_global(all, "vrrp_strict") != NULL);
}

/* Correct one VRRP instance. Return whether it can be imported. */
static bool correct_instance(struct instance *instance, const struct statement *all)
{
    const struct statement *id = get(instance, "virtual_router_id");
    if (id && !statement_argument(id))
        return false; /* the invalid ID has already been reported */
    correct_families(instance);
    set_version(instance, all);
    correct_link_options(instance, "use_vmac");
    correct_link_options(instance, "use_ipvlan");
    const char *lack = lack_of(instance);
    if (lack) {
        import_left(instance->import, instance->statement->place, "vrrp_instance %s: %s",
                    instance->statement->words[1], lack);
        return false;
    }
    correct_state(instance);
    if (!correct_authentication(instance))
        return false;
    correct_strict(instance);
    correct_preemption(instance);
    correct_interval(instance);
    correct_transport(instance);
    correct_tracked_interfaces(instance);
    correct_mac(instance);
    correct_own_macs(instance->import, instance->statement, instance->ipv6);
    inherit(instance, all);
    keep_rival_hook(instance);
    return true;
}

void correct_instances(struct import *import, struct statement **all)
{
    for (struct statement **at = all; *at;) {
        struct instance instance = {.import = import, .statement = *at};
        if (!strcmp((*at)->words[0], "vrrp_instance"))
            (*at)->left = !correct_instance(&instance, *all);
        at = &(*at)->next;
    }
}
