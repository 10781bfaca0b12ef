/*
 * The checks of ldirectord.
 */
#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "base/string_match.h"
#include "importer/check.h"
#include "importer/ldirectord/ldirectord.h"
#include "importer/program.h"

/* As many are followed by LWP::UserAgent, with which ldirectord asks. */
#define REDIRECTS "7"

/* By this name servers know its checks, to let them in and to keep them out of their logs. */
#define USER_AGENT "libwww-perl/6"

/* What a check is made from. */
struct source {
    struct import *import;
    struct place place;
    const struct section *section;
    const char *request, *receive; /* or NULL */
};

/* A service, the port that it is assumed on, and how it is checked. */
struct kind {
    const char *name;
    unsigned port;
    void (*take)(const struct source *source, const struct kind *kind, struct lyd_node *check);
    const char *container; /* of the check; NULL: of the same name */
    bool tls;
};

static void take_web(const struct source *, const struct kind *, struct lyd_node *);
static void take_proxy(const struct source *, const struct kind *, struct lyd_node *);
static void take_dns(const struct source *, const struct kind *, struct lyd_node *);
static void take_session(const struct source *, const struct kind *, struct lyd_node *);
static void take_ldap(const struct source *, const struct kind *, struct lyd_node *);
static void take_radius(const struct source *, const struct kind *, struct lyd_node *);
static void take_sql(const struct source *, const struct kind *, struct lyd_node *);
static void take_sip(const struct source *, const struct kind *, struct lyd_node *);
static void take_tcp(const struct source *, const struct kind *, struct lyd_node *);

static const struct kind kinds[] = {
    {"ftp", 21, take_session},
    {"smtp", 25, take_session},
    {"dns", 53, take_dns},
    {"http", 80, take_web},
    {"pop", 110, take_session, "pop3"},
    {"nntp", 119, take_session},
    {"imap", 143, take_session},
    {"ldap", 389, take_ldap},
    {"https", 443, take_web},
    {"submission", 587, take_session, "smtp"},
    {"ldaps", 636, take_ldap, "ldap", true},
    {"imaps", 993, take_session, "imap", true},
    {"pops", 995, take_session, "pop3", true},
    {"oracle", 1521},
    {"radius", 1812, take_radius},
    {"http_proxy", 3128, take_proxy, "http"},
    {"mysql", 3306, take_sql},
    {"pgsql", 5432, take_sql, "postgresql"},
    {"sip", 5060, take_sip},
    {"simpletcp", 0, take_tcp},
};

static const struct kind *kind_of(const struct section *section)
{
    const char *name = ldirectord_value(section, "service", NULL);
    unsigned port = (unsigned)atoi(section->service.port);
    for (size_t i = 0; i < COUNT(kinds); i++)
        if (name ? !strcmp(kinds[i].name, name) : kinds[i].port && kinds[i].port == port)
            return &kinds[i];
    return NULL;
}

static void set(const struct source *source, struct lyd_node *node, const char *leaf,
                const char *value)
{
    if (value)
        import_leaf(source->import, source->place, node, leaf, value);
}

/* What ldirectord calls itself where it has to. @return To be freed. */
static char *own_name(void)
{
    struct utsname node = {0};
    uname(&node);
    return xformat("ldirectord@%s", node.nodename);
}

/* ldirectord puts a slash before a request that has none. */
static const char *bare_request(const struct source *source)
{
    return source->request && *source->request == '/' ? source->request + 1 : source->request;
}

/* Who logs in. */
static void set_login(const struct source *source, struct lyd_node *node)
{
    static const char *const anonymous[] = {"http", "https", "smtp", "nntp"};
    const struct setting *password = ldirectord_setting(source->section, "passwd");
    const struct setting *login = ldirectord_setting(source->section, "login");
    if (!login)
        return;
    if (string_index(LYD_NAME(node), anonymous, COUNT(anonymous)) >= 0 ||
        (!password && !strcmp(LYD_NAME(node), "ldap"))) {
        import_same(source->import, login->place,
                    "login: ldirectord does not log in for this check");
        if (password)
            import_same(source->import, password->place, "passwd: it is unused, like the login");
        return;
    }
    set(source, node, "username", login->value);
    if (password)
        import_secret(source->import, password->place, node, "password", password->value);
}

/*
 * As whom ldirectord asks for a page, and what it takes for an answer. It reads all of the page
 * where something is to match. Else a redirection will do: ldirectord follows it, also to where the
 * real server itself has nothing. @param url May be NULL.
 */
static void set_exchange(const struct source *source, struct lyd_node *web, struct lyd_node *url)
{
    set(source, web, "user-agent", USER_AGENT);
    set_login(source, web);
    set(source, web, "method", ldirectord_value(source->section, "httpmethod", NULL));
    if (url && source->receive) {
        /* In Perl, a dot matches no line end. */
        AUTO_FREE char *regex =
            xformat("%s%s", strchr(source->receive, '.') ? "(?-s)" : "", source->receive);
        set(source, url, "regex", regex);
        set(source, web, "max-body", IMPORT_WHOLE_BODY);
    } else if (url) {
        set(source, url, "status-code", "200-399");
    }
}

/* The path is percent-encoded, as LWP does it for ldirectord. @return NULL if it is refused. */
static struct lyd_node *add_url(const struct source *source, struct lyd_node *web, const char *path)
{
    AUTO_FREE char *encoded = import_encode_url(path);
    struct lyd_node *url = import_entry(source->import, source->place, web, "url", encoded, NULL);
    if (!url)
        import_left(source->import, source->place, "request: the check asks for / instead");
    return url;
}

static void take_web(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    const char *request = source->request ? source->request : "";
    struct lyd_node *web = import_container(source->import, source->place, check, kind->name);
    AUTO_FREE char *path = xformat("%s%s", request[0] == '/' ? "" : "/", request);
    if (strstr(request, "://"))
        import_left(source->import, source->place,
                    "request: the check asks the real server, not this host; to ask the host, set "
                    "the check's connect-address, connect-port and virtual-host");
    struct lyd_node *url = add_url(source, web, strstr(request, "://") ? "/" : path);
    set_exchange(source, web, url);
    if (source->receive)
        set(source, web, "max-redirects", REDIRECTS);
    set(source, web, "virtual-host", ldirectord_value(source->section, "virtualhost", NULL));
}

/* A proxy is asked for a whole URL. */
static void take_proxy(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    struct lyd_node *web = import_container(source->import, source->place, check, "http");
    const char *request = source->request ? source->request : "";
    bool whole = starts_with(request, "http://");
    AUTO_FREE char *url = whole ? xformat("%s%s", request, strchr(request + 7, '/') ? "" : "/")
                                : xformat("%s%s", request[0] == '/' ? "" : "/", request);
    struct lyd_node *entry = add_url(source, web, url);
    set_exchange(source, web, entry);
}

/* An address is asked for by its reverse name. */
static void take_dns(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    struct lyd_node *dns = import_container(source->import, source->place, check, "dns");
    struct in_addr address;
    const char *request = bare_request(source);
    if (request && inet_pton(AF_INET, request, &address) == 1) {
        const uint8_t *octets = (const uint8_t *)&address;
        AUTO_FREE char *name =
            xformat("%u.%u.%u.%u.in-addr.arpa", octets[3], octets[2], octets[1], octets[0]);
        set(source, dns, "type", "PTR");
        set(source, dns, "name", name);
    } else if (request) {
        set(source, dns, "type", "A");
        set(source, dns, "name", request);
    }
    if (!strcmp(source->section->service.protocol, "tcp"))
        set(source, dns, "transport", "tcp");
    set(source, dns, "regex", source->receive);
}

static void add_step(const struct source *source, struct lyd_node *tcp, const char *number,
                     const char *send, const char *expect)
{
    struct lyd_node *step = import_entry(source->import, source->place, tcp, "step", number, NULL);
    if (!step)
        return;
    set(source, step, "send", send);
    set(source, step, "expect", expect);
}

static struct lyd_node *make(const struct source *source, const struct kind *kind,
                             struct lyd_node *check)
{
    return import_container(source->import, source->place, check,
                            kind->container ? kind->container : kind->name);
}

static void take_session(const struct source *source, const struct kind *kind,
                         struct lyd_node *check)
{
    struct lyd_node *node = make(source, kind, check);
    AUTO_FREE char *name = own_name();
    bool anonymous = !strcmp(kind->name, "ftp") && ldirectord_setting(source->section, "service") &&
                     !ldirectord_setting(source->section, "login");
    if (anonymous) {
        set(source, node, "username", "anonymous");
        set(source, node, "password", ldirectord_value(source->section, "passwd", name));
    }
    set_login(source, node);
    if (kind->tls)
        set(source, node, "tls", "implicit");
    if (source->request || source->receive)
        import_left(source->import, source->place, "service %s: the check only greets and logs in",
                    kind->name);
}

static void take_ldap(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    struct lyd_node *ldap = make(source, kind, check);
    set_login(source, ldap);
    if (kind->tls)
        set(source, ldap, "tls", "implicit");
    set(source, ldap, "base", bare_request(source));
    if (!source->receive)
        return;
    /* ldirectord matches the entry's name, which the check sees as a line "DN: name". */
    const char *anchored = after_prefix(source->receive, "^");
    AUTO_FREE char *expect =
        xformat("%s%s%s", strchr(source->receive, '$') ? "(?m)" : "", anchored ? "^DN: " : "",
                anchored ? anchored : source->receive);
    set(source, ldap, "expect", expect);
}

static void take_radius(const struct source *source, const struct kind *kind,
                        struct lyd_node *check)
{
    const struct setting *secret = ldirectord_setting(source->section, "secret");
    struct lyd_node *radius = make(source, kind, check);
    set_login(source, radius);
    if (secret)
        import_secret(source->import, secret->place, radius, "secret", secret->value);
}

static void take_sql(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    struct lyd_node *sql = make(source, kind, check);
    set_login(source, sql);
    set(source, sql, "database", ldirectord_value(source->section, "database", NULL));
    set(source, sql, "query", bare_request(source));
    if (source->receive)
        import_left(source->import, source->place,
                    "receive: the query must return a row, but the rows are not counted");
}

static void take_sip(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    const char *login = ldirectord_value(source->section, "login", NULL);
    struct lyd_node *sip = make(source, kind, check);
    AUTO_FREE char *name = own_name(), *uri = xformat("sip:%s", login ? login : name);
    set(source, sip, "uri", uri);
    set(source, sip, "status-code", "200");
    if (!strcmp(source->section->service.protocol, "tcp"))
        set(source, sip, "transport", "tcp");
}

/* Only "\n" stands for something else in a request. */
static void take_tcp(const struct source *source, const struct kind *kind, struct lyd_node *check)
{
    struct lyd_node *tcp = import_container(source->import, source->place, check, "tcp");
    const char *from = source->request ? bare_request(source) : "";
    char *send = xmalloc(2 * strlen(from) + 1), *to = send;
    for (; *from; from++) {
        if (*from == '\\' && from[1] != 'n')
            *to++ = '\\';
        *to++ = *from;
    }
    *to = '\0';
    /* ldirectord matches each line by itself. */
    const char *receive = source->receive;
    AUTO_FREE char *expect =
        receive ? xformat("%s%s", strpbrk(receive, "^$.") ? "(?m-s)" : "", receive) : NULL;
    if (*send || expect)
        add_step(source, tcp, "1", *send ? send : NULL, expect);
    free(send);
}

/* Return why ldirectord can come to another result than the imported check, or NULL. */
static const char *find_difference(const struct source *source, const struct kind *kind)
{
    const bool receives = source->receive && *source->receive;
    if (kind->take == take_web && source->request && !receives)
        return "without receive, a redirection passes, whereas ldirectord follows it; to follow "
               "it, set max-redirects";
    if (kind->take == take_dns && !receives)
        return "without receive, ldirectord fails every server, whereas the check accepts any "
               "address";
    if (kind->take == take_sql && !source->request)
        return "without request, ldirectord fails every server, whereas the check logs in";
    if (kind->take == take_tcp && !receives)
        return "without receive, the check awaits no answer, unlike ldirectord; set expect";
    if (kind->take == take_tcp && source->request && !ends_with(source->request, "\\n"))
        return "ldirectord ends the request by a half-close, and the check does not; end the "
               "request with \\n";
    if (!strcmp(kind->name, "ftp") && !receives)
        return "without receive, ldirectord passes even a dead server, and the check does not";
    if (starts_with(kind->name, "pop") && !ldirectord_setting(source->section, "login"))
        return "without login, ldirectord passes even a dead server, and the check does not";
    return NULL;
}

static void list_differences(const struct source *source, const struct kind *kind)
{
    const char *difference = find_difference(source, kind);
    if (difference)
        import_left(source->import, source->place, "service %s: %s", kind->name, difference);
    if (!strcmp(kind->name, "https") || (kind->tls && kind->take == take_session))
        import_left(source->import, source->place,
                    "service %s: ldirectord refuses an untrusted certificate, and the check does "
                    "not; to refuse it, set verify and server-name",
                    kind->name);
}

/* A script in Perl is run by its interpreter; ldirectord would run it in itself. */
static void take_command(const struct source *source, bool perl, struct lyd_node *check)
{
    struct lyd_node *command = import_container(source->import, source->place, check, "command");
    AUTO_FREE char *line = xstrdup(ldirectord_value(source->section, "checkcommand", "/bin/true"));
    char **words = xcalloc(strlen(line) + 1, sizeof(*words)), *rest = line, *word;
    size_t count = 0;
    if (perl)
        words[count++] = "/usr/bin/perl";
    else
        program_note_fault(source->import, source->place, "checkcommand", line);
    while ((word = strsep(&rest, " \t")))
        if (*word)
            words[count++] = word;
    import_command(source->import, source->place, "checkcommand", command, words, count,
                   perl ? IMPORT_TOLD_LAST : IMPORT_TOLD_FIRST);
    free(words);
}

/* What is left where a service cannot be asked: whether it is there. */
static const char *bare_type(const struct section *section)
{
    return strcmp(section->service.protocol, "udp") ? "tcp" : "ping";
}

/* 'checktype=N': so many connections between two that ask the service. */
static long connections_of(const char *type)
{
    return isdigit((unsigned char)*type) ? atol(type) : 0;
}

static bool negotiates(const char *type)
{
    return !strcmp(type, "negotiate") || isdigit((unsigned char)*type);
}

/* That of one virtual server counts only where each has a process of its own. */
static const char *interval_of(const struct section *section)
{
    bool forks = !strcmp(ldirectord_value(section, "fork", "no"), "yes");
    return ldirectord_value(forks ? section : section->all, "checkinterval", "10");
}

static void add_check(const struct source *source, const char *type, struct lyd_node *health)
{
    const struct section *section = source->section;
    const struct kind *kind = negotiates(type) ? kind_of(section) : NULL;
    struct lyd_node *check =
        import_entry(source->import, source->place, health, "check", "service", NULL);
    if (!check)
        return;
    if (kind && !kind->take)
        import_left(source->import, source->place,
                    "service %s: the check only tests that the server is reachable; use a command "
                    "to test more",
                    kind->name);
    if (kind && (kind->take == take_sql || kind->take == take_radius) &&
        !ldirectord_setting(section, kind->take == take_sql ? "login" : "secret")) {
        import_left(source->import, source->place,
                    "service %s: without a login or secret, the check only tests that the server "
                    "is reachable",
                    kind->name);
        kind = NULL;
    }
    if (kind)
        list_differences(source, kind);
    if (connections_of(type))
        import_number(source->import, source->place, check, "delay-loop",
                      atol(interval_of(section)) * (connections_of(type) + 1));
    if (kind && kind->take)
        kind->take(source, kind, check);
    else if (starts_with(type, "external"))
        take_command(source, !strcmp(type, "external-perl"), check);
    else
        import_container(source->import, source->place, check,
                         strcmp(type, "ping") ? bare_type(section) : "ping");
    set(source, check, "connect-port", ldirectord_value(section, "checkport", NULL));
}

/* Of each of both times the other one is the default, and the virtual server's comes first. */
static const char *timeout_of(const struct section *section, bool negotiate)
{
    const char *const keys[] = {negotiate ? "negotiatetimeout" : "checktimeout",
                                negotiate ? "checktimeout" : "negotiatetimeout"};
    for (; section; section = section->all)
        for (size_t k = 0; k < 2; k++)
            for (size_t i = section->count; i > 0; i--)
                if (!strcmp(section->settings[i - 1].key, keys[k]))
                    return section->settings[i - 1].value;
    return negotiate ? "30" : "5";
}

/* Failures that are let pass; of pings each is several. */
static long retries_of(const struct section *section, const char *type)
{
    long failures = atol(ldirectord_value(section, "failurecount", "1"));
    long pings = strcmp(type, "ping") ? 1 : atol(ldirectord_value(section, "checkcount", "1"));
    failures = (failures > 0 ? failures : 1) * (pings > 0 ? pings : 1);
    return failures - 1;
}

/* checkinterval, and of what is said of times only what the kind of check has. */
static void set_times(const struct source *source, const char *type, struct lyd_node *health)
{
    const struct section *section = source->section;
    const char *interval = interval_of(section);
    set(source, health, "delay-loop", interval);
    set(source, health, "delay-before-retry", interval);
    set(source, health, "timeout", timeout_of(section, negotiates(type)));
    import_number(source->import, source->place, health, "retry", retries_of(section, type));
    /* All are down to begin with, and checked at once. */
    set(source, health, "alpha", "true");
    set(source, health, "warmup", "0");
    if (!strcmp(ldirectord_value(section, "quiescent", "no"), "yes"))
        set(source, health, "on-failure", "inhibit");
}

/* What is done between two that ask the service. */
static void add_connections(const struct source *source, struct lyd_node *health)
{
    struct lyd_node *check =
        import_entry(source->import, source->place, health, "check", "connect", NULL);
    if (!check)
        return;
    import_container(source->import, source->place, check, bare_type(source->section));
    set(source, check, "timeout", timeout_of(source->section, false));
    set(source, check, "connect-port", ldirectord_value(source->section, "checkport", NULL));
}

static void note_interval(const struct source *source)
{
    const struct section *section = source->section;
    const struct setting *own = ldirectord_setting(section, "checkinterval");
    if (own && own != ldirectord_setting(section->all, "checkinterval") &&
        strcmp(ldirectord_value(section, "fork", "no"), "yes") != 0)
        import_same(
            source->import, own->place,
            "checkinterval: without fork=yes, ldirectord uses the global interval of %s seconds",
            interval_of(section));
}

bool ldirectord_health(struct import *import, struct place place, const struct section *section,
                       struct lyd_node *server)
{
    const char *type = ldirectord_value(section, "checktype", "negotiate");
    const struct setting *service = ldirectord_setting(section, "service");
    struct source source = {.import = import,
                            .place = place,
                            .section = section,
                            .request = ldirectord_value(section, "request", NULL),
                            .receive = ldirectord_value(section, "receive", NULL)};
    bool unasked = service ? !strcmp(service->value, "none") : !kind_of(section);
    bool nothing = !strcmp(type, "on") || (unasked && !strcmp(type, "negotiate"));
    if (!strcmp(type, "off") || (nothing && !ldirectord_setting(section, "maintenancedir")))
        return false;
    struct lyd_node *health = import_container(import, place, server, "noria-health:health");
    note_interval(&source);
    set_times(&source, type, health);
    if (connections_of(type))
        add_connections(&source, health);
    if (!nothing && !(unasked && connections_of(type)))
        add_check(&source, type, health);
    return true;
}

static void add_file(struct import *import, const struct setting *folder, const char *name,
                     const char *file, struct lyd_node *health)
{
    struct lyd_node *check = import_entry(import, folder->place, health, "check", name, NULL);
    if (!check)
        return;
    struct lyd_node *watched = import_container(import, folder->place, check, "file");
    AUTO_FREE char *path = xformat("%s/%s", folder->value, file);
    import_leaf(import, folder->place, watched, "path", path);
    import_leaf(import, folder->place, watched, "absent", "true");
    import_number(import, folder->place, check, "retry", 0);
}

void ldirectord_maintenance(struct import *import, const struct section *section, const char *port,
                            struct lyd_node *real)
{
    const struct setting *folder = ldirectord_setting(section, "maintenancedir");
    const char *address = lyd_get_value(import_find(real, "address"));
    if (!folder)
        return;
    struct lyd_node *health = import_container(import, folder->place, real, "noria-health:health");
    bool ipv6 = strchr(address, ':');
    AUTO_FREE char *host = xformat("%s%s%s", ipv6 ? "[" : "", address, ipv6 ? "]" : "");
    AUTO_FREE char *both = xformat("%s:%s", host, port);
    add_file(import, folder, "maintenance", host, health);
    add_file(import, folder, "maintenance-port", both, health);
    import_left(import, folder->place,
                "maintenancedir: files are named by addresses, not by names of hosts");
}

/* Whether a type of check goes to a port. */
static bool has_port(const char *type)
{
    return !strcmp(type, "connect") || negotiates(type);
}

void ldirectord_port(struct import *import, struct place place, const struct section *section,
                     const char *port, struct lyd_node *real)
{
    const struct kind *kind = kind_of(section);
    const char *served = lyd_get_value(import_find(real, "port"));
    const unsigned asked = (unsigned)atoi(ldirectord_value(section, "checkport", port));
    if (kind && starts_with(kind->name, "imap") && asked && asked != kind->port &&
        negotiates(ldirectord_value(section, "checktype", "negotiate")))
        import_left(
            import, place,
            "real: the check asks port %u, whereas ldirectord's IMAP library always asks port %u",
            asked, kind->port);
    if (ldirectord_setting(section, "checkport") ||
        !has_port(ldirectord_value(section, "checktype", "negotiate")))
        return;
    AUTO_FREE char *checked =
        strcmp(port, "0") ? xstrdup(port) : xformat("%u", kind ? kind->port : 0);
    if (!strcmp(served, "0") && section->service.port[0])
        served = section->service.port;
    if (strcmp(checked, "0") != 0 && strcmp(checked, served) != 0)
        import_leaf(import, place, real, "noria-health:health/connect-port", checked);
}

void ldirectord_own_check(struct import *import, struct place place, const struct section *section,
                          const char *request, const char *receive, struct lyd_node *real)
{
    struct source source = {.import = import,
                            .place = place,
                            .section = section,
                            .request = request,
                            .receive = receive};
    add_check(&source, ldirectord_value(section, "checktype", "negotiate"),
              import_container(import, place, real, "noria-health:health"));
}
