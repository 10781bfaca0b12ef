/*
 * From configuration to services.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/datastore/plain.h"
#include "backends/health/service.h"

/* What the last planned check says for any real server. Most inherit the same check. */
struct pattern {
    const struct lyd_node *node;
    char *xml; /* owned */
    struct probe_wish wish;
    struct health_check check;
};

/* What a virtual server says for all of its checks. */
struct defaults {
    const struct entry *entry;
    const struct lyd_node *health;
    struct probe_timing timing;
    struct verdict_rule rule;
    uint64_t warmup;
    bool has_warmup;
    bool log_failures;
    const char *address, *port; /* the virtual server's, or NULL */
    const char *mark;
    struct pattern *pattern;
    const struct lyd_node *known; /* The next real server that service_check() may leave out. */
};

static uint64_t time_of(const struct lyd_node *node, const char *name, uint64_t otherwise)
{
    const char *value = leaf_value(node, name);
    return value ? (uint64_t)(strtod(value, NULL) * 1000 + 0.5) * HEALTH_MS : otherwise;
}

struct probe_timing probe_timing_of(const struct lyd_node *node,
                                    const struct probe_timing *otherwise)
{
    return (struct probe_timing){
        .interval = time_of(node, "delay-loop", otherwise->interval),
        .timeout = time_of(node, "timeout", otherwise->timeout),
        .retry = time_of(node, "delay-before-retry", otherwise->retry),
    };
}

static struct verdict_rule rule_of(const struct lyd_node *node,
                                   const struct verdict_rule *otherwise)
{
    return (struct verdict_rule){
        .retry = (uint8_t)leaf_number_or(node, "retry", otherwise->retry),
        .retry_up = (uint8_t)leaf_number_or(node, "retry-up", otherwise->retry_up),
    };
}

const struct checker *probe_checker_of(const struct lyd_node *check, const struct lyd_node **config)
{
    for (const struct checker *const *checker = checker_registry; *checker; checker++)
        if ((*config = child_node(check, (*checker)->name)))
            return *checker;
    return NULL;
}

/* Where a check comes from. @param source, port NULL: the kernel's choice. */
static enum outcome set_source(const struct lyd_node *check, const char *source, const char *port,
                               struct check_target *target, struct error *err)
{
    uint16_t number = port ? (uint16_t)atoi(port) : 0;
    if (source)
        socket_address_parse(source, number, &target->source);
    else if (number)
        socket_address_parse(target->address.any.sa_family == AF_INET6 ? "::" : "0.0.0.0", number,
                             &target->source);
    if (!source || target->source.any.sa_family == target->address.any.sa_family)
        return DONE;
    char address[INET6_ADDRSTRLEN];
    AUTO_FREE char *path = lyd_path(check, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_INVALID_VALUE, path,
                  "The source address %s and the checked address %s are of different families.",
                  source, check_address_text(&target->address, address));
}

/* Return a check's leaf, else that of its real server's "health", else the fallback. */
static const char *setting_of(const struct lyd_node *check, const struct lyd_node *own,
                              const char *leaf, const char *fallback)
{
    const char *value = leaf_value(check, leaf);
    return value ? value : leaf_value_or(own, leaf, fallback);
}

/* Where a check goes to: the check itself may say so, then its real server, then addresses. */
static enum outcome target_of(const struct lyd_node *check, const struct lyd_node *real,
                              const struct defaults *defaults, struct check_target *target,
                              struct error *err)
{
    const struct lyd_node *own = child_node(real, "health");
    const char *address = setting_of(check, own, "connect-address", leaf_value(real, "address"));
    const char *port = setting_of(check, own, "connect-port", leaf_value(real, "port"));
    const char *interface = setting_of(check, own, "bind-interface", NULL);
    const char *mark = setting_of(check, own, "firewall-mark", NULL);
    if (!strcmp(port, "0") && defaults->port)
        port = defaults->port;
    *target = (struct check_target){.mark = mark ? (uint32_t)strtoul(mark, NULL, 10) : 0};
    if (interface)
        snprintf(target->interface, sizeof(target->interface), "%s", interface);
    socket_address_parse(address, (uint16_t)atoi(port), &target->address);
    return set_source(check, setting_of(check, own, "bind-address", NULL),
                      setting_of(check, own, "bind-port", NULL), target, err);
}

/* Why a check cannot go by way of the virtual address; NULL: it can. */
static const char *find_obstacle(const struct probe_wish *wish, const char *method,
                                 const char *address)
{
    if (wish->checker->straight)
        return "the library that logs in opens its own connection and takes no firewall mark. Use "
               "steps of 'tcp'";
    if (wish->checker->portless)
        return "only checks over TCP or UDP can. Leave out 'via'";
    if (!strcmp(method, "nat"))
        return "the real server has the forwarding method nat, and no virtual address. Leave out "
               "'via', or choose dr or tun";
    if (!address)
        return "the virtual server has no address of its own. Name one by 'connect-address'";
    if (wish->target.mark)
        return "its packets need a firewall mark of their own. Leave out 'firewall-mark'";
    if (!strcmp(wish->checker->name, "udp") && !leaf_value(wish->config, "require-reply"))
        return "silence would pass. Set 'require-reply'";
    return NULL;
}

/*
 * Have a check go to the virtual address by way of its real server. The target is set already, as
 * if it went straight there.
 */
static enum outcome set_way(const struct lyd_node *check, const struct lyd_node *real,
                            const struct defaults *defaults, struct probe_wish *wish,
                            struct error *err)
{
    const struct lyd_node *own = child_node(real, "health");
    const struct lyd_node *from = leaf_value(check, "via") ? check : own;
    struct check_target *target = &wish->target;
    if (!leaf_is(from, "via", "virtual-address") || (wish->checker->portless && from != check))
        return DONE;
    const char *inherited = leaf_value_or(defaults->entry->node, "forwarding-method", "nat");
    const char *method = leaf_value_or(real, "forwarding-method", inherited);
    const char *address = setting_of(check, own, "connect-address", defaults->address);
    const char *obstacle = find_obstacle(wish, method, address);
    if (obstacle)
        return check_refuse(from, "via", err,
                            "This check cannot go by way of the virtual address: %s.", obstacle);
    bool port = setting_of(check, own, "connect-port", NULL);
    uint16_t number = socket_address_port(&target->address);
    socket_address_parse(leaf_value(real, "address"), number, &target->toward);
    if (!port && defaults->port && strcmp(defaults->port, "0") != 0)
        number = (uint16_t)atoi(defaults->port);
    socket_address_parse(address, number, &target->address);
    wish->tunnel = !strcmp(method, "tun");
    if (target->toward.any.sa_family == target->address.any.sa_family ||
        target->source.any.sa_family == target->address.any.sa_family)
        return DONE;
    return check_refuse(from, "via", err,
                        "The virtual address and the real server are of different families: set "
                        "bind-address to an address of this node to which answers go.");
}

static enum outcome refuse_port(const struct health_server *server, const struct lyd_node *check,
                                struct error *err)
{
    AUTO_FREE char *path = lyd_path(check, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_INVALID_VALUE, path,
                  "It is not clear which port is to be checked, since the %s "
                  "server's is 0: set connect-port.",
                  server_kind(server));
}

static bool only_connects(const struct probe_wish *wish)
{
    return !strcmp(wish->checker->name, "tcp")
               ? !child_node(wish->config, "step")
               : !strcmp(wish->checker->name, "udp") && !leaf_value(wish->config, "require-reply");
}

static enum reason_aim find_aim(const struct health_server *server, const struct probe_wish *wish)
{
    const struct health_service *service = server->service;
    const char *type = wish->checker->name;
    const bool is_udp = !strcmp(type, "udp") || !strcmp(type, "radius") ||
                        leaf_is(wish->config, "transport", "udp");
    const union socket_address *checked = check_destination(&wish->target);
    union socket_address own;
    socket_address_parse(server->address,
                         server->port ? server->port : (uint16_t)atoi(service->virtual_port), &own);
    if (!check_address_same(checked, &own))
        return AIM_ELSEWHERE;
    const bool has_protocol =
        !strcmp(service->protocol, is_udp ? "udp" : "tcp") || !strcmp(service->protocol, "fwm");
    return !wish->checker->portless && has_protocol &&
                   socket_address_port(checked) == socket_address_port(&own)
               ? AIM_PORT
               : AIM_HOST;
}

static enum outcome read_pattern(const struct health_service *service, const struct lyd_node *check,
                                 const struct defaults *defaults, struct error *err)
{
    struct pattern *pattern = defaults->pattern;
    struct probe_wish wish = {
        .timing = probe_timing_of(check, &defaults->timing),
        .virtual_name = service->name,
        .virtual_address = defaults->address ? defaults->address : defaults->mark,
        .virtual_port = defaults->port ? defaults->port : "0",
    };
    wish.checker = probe_checker_of(check, &wish.config);
    if (!wish.checker)
        return fail(err, TAG_OPERATION_FAILED, NULL, "No checker knows this type of check.");
    free(pattern->xml);
    *pattern = (struct pattern){.wish = wish};
    if (lyd_print_mem(&pattern->xml, wish.config, LYD_XML, LYD_PRINT_SHRINK | LYD_PRINT_WD_ALL) ||
        !pattern->xml)
        return fail_memory(err);
    pattern->node = check;
    pattern->wish.xml = pattern->xml;
    pattern->check = (struct health_check){
        .name = leaf_value(check, "name"),
        .number = entry_row_number(defaults->entry, check),
        .rule = rule_of(check, &defaults->rule),
        .only_connects = only_connects(&wish),
        .weight = CHECK_WEIGHT_NONE,
        .subscriber.noted = check_noted,
        .subscriber.warmup = time_of(
            check, "warmup", defaults->has_warmup ? defaults->warmup : wish.timing.interval),
        .subscriber.is_eager = !defaults->has_warmup && !leaf_value(check, "warmup"),
        .alpha = child_node(check, "alpha") ? leaf_flag(check, "alpha") : service->alpha,
        .log_failures = child_node(check, "log-all-failures") ? leaf_flag(check, "log-all-failures")
                                                              : defaults->log_failures,
    };
    return DONE;
}

static enum outcome add_check(struct health_server *server, const struct lyd_node *check,
                              const struct lyd_node *real, const struct defaults *defaults,
                              struct error *err)
{
    if (defaults->pattern->node != check &&
        read_pattern(server->service, check, defaults, err) != DONE)
        return FAILED;
    struct health_check *added = &server->checks[server->check_count];
    struct probe_wish wish = defaults->pattern->wish;
    wish.server = server->address;
    wish.server_port = leaf_value(real, "port");
    enum outcome outcome = target_of(check, real, defaults, &wish.target, err);
    if (outcome == DONE)
        outcome = set_way(check, real, defaults, &wish, err);
    if (outcome != DONE)
        return outcome;
    if (!socket_address_port(&wish.target.address) && !wish.checker->portless)
        return refuse_port(server, check, err);
    *added = defaults->pattern->check;
    added->server = server;
    added->aim = find_aim(server, &wish);
    added->by_way = wish.target.toward.any.sa_family != AF_UNSPEC;
    server->by_way = server->by_way || added->by_way;
    server->check_count++;
    return probe_acquire(server->service->engine, &wish, &added->subscriber.probe, err);
}

/* The checks of a list, without those that another list has, too. */
static enum outcome add_checks(struct health_server *server, const struct lyd_node *list,
                               const struct lyd_node *except, const struct lyd_node *real,
                               const struct defaults *defaults, struct error *err)
{
    enum outcome outcome = DONE;
    CHILDREN(list, "check", check)
        if (outcome == DONE && !leaf_is(check, "enabled", "false") &&
            !lookup_child(except, "check", leaf_value(check, "name")))
            outcome = add_check(server, check, real, defaults, err);
    return outcome;
}

static bool inhibits(const struct lyd_node *health, bool otherwise)
{
    const char *action = leaf_value(health, "on-failure");
    return action ? !strcmp(action, "inhibit") : otherwise;
}

static enum outcome fill_server(struct health_server *server, const struct lyd_node *real,
                                const struct defaults *defaults, struct error *err)
{
    const struct lyd_node *own = child_node(real, "health");
    const bool inherits = server->sorry ? steering_sorry_inherits(defaults->entry->node, real)
                                        : !leaf_is(own, "inherit-checks", "false");
    const struct lyd_node *inherited = inherits ? defaults->health : NULL;
    server->node = real;
    server->is_removed = steering_is_removed(real);
    server->address = leaf_value(real, "address");
    server->port = (uint16_t)leaf_number(real, "port");
    server->weight = leaf_number_or(real, "weight", 1);
    server->inhibit = inhibits(own, server->service->inhibit);
    server->timer.run = server_tick;
    const size_t count = lookup_count(inherited, "check") + lookup_count(own, "check");
    server->checks = xcalloc(count, sizeof(*server->checks));
    if (server->service->flap_rule.changes)
        server->flap = xcalloc(1, sizeof(*server->flap));
    server->notify_up = xstrdup(leaf_value(own, "notify-up"));
    server->notify_down = xstrdup(leaf_value(own, "notify-down"));
    if (leaf_is(own, "enabled", "false"))
        return DONE;
    enum outcome outcome = add_checks(server, own, NULL, real, defaults, err);
    return outcome == DONE ? add_checks(server, inherited, own, real, defaults, err) : outcome;
}

/* No removed server makes a configuration invalid. It loses its checks if they no longer fit. */
static enum outcome fill_any_server(struct health_server *server, const struct lyd_node *node,
                                    const struct defaults *defaults, struct error *err)
{
    if (!steering_is_removed(node))
        return fill_server(server, node, defaults, err);
    CLEANUP(error_clear) struct error ignored = {0};
    if (fill_server(server, node, defaults, &ignored) != DONE)
        while (server->check_count)
            probe_release(server->checks[--server->check_count].subscriber.probe);
    return DONE;
}

/* What the steering still knows from before a restart; whether the quorum was lost, too. */
static void recall(struct health_server *server)
{
    struct health_service *service = server->service;
    struct steering_key key = server_key(server);
    struct steering_server known = {0};
    if (service->engine->backend->agent->steering)
        steering_read(service->engine->backend->agent, &key, &known);
    server->health = known.verdict.health;
    server->since = known.verdict.since;
    server->may_stay = known.verdict.may_stay && service->floor;
    bool unknown = server->health == STEERING_UNCHECKED;
    for (size_t i = 0; i < server->check_count; i++) {
        struct health_check *check = &server->checks[i];
        check->verdict.state = unknown && check->alpha ? STEERING_DOWN : known.verdict.health;
        check->since = known.verdict.since;
        if (unknown && check->alpha)
            server->health = STEERING_DOWN;
    }
    server->raw = server->health;
}

/* Whether the running service has a real server with the same settings. */
static bool is_known(const struct lyd_node *real, struct defaults *defaults)
{
    const struct lyd_node *twin = defaults->known;
    bool same = twin && plain_same(twin, real);
    if (twin && !same) {
        twin = edit_twin(real, lyd_parent(twin));
        same = twin && plain_same(twin, real);
    }
    if (twin && next_of_name(twin))
        defaults->known = next_of_name(twin);
    return same;
}

/* Also those without checks: they serve, so they count for the quorum. */
static enum outcome fill_servers(struct health_service *service, const struct lyd_node *node,
                                 struct defaults *defaults, struct error *err)
{
    size_t count = lookup_count(node, "sorry-server");
    CHILDREN(node, "real-server", real)
        count += steering_takes_part(real);
    service->servers = xcalloc(count, sizeof(*service->servers));
    enum outcome outcome = DONE;
    CHILDREN(node, "real-server", real) {
        if (outcome != DONE || is_known(real, defaults) || !steering_takes_part(real))
            continue;
        struct health_server *server = &service->servers[service->server_count++];
        server->service = service;
        outcome = fill_any_server(server, real, defaults, err);
    }
    service->total_count = service->server_count;
    CHILDREN(node, "sorry-server", sorry) {
        if (outcome != DONE || !steering_sorry_is_checked(node, sorry))
            continue;
        struct health_server *server = &service->servers[service->total_count++];
        *server = (struct health_server){
            .service = service, .sorry = true, .is_backup = steering_is_backup(node, sorry)};
        outcome = fill_any_server(server, sorry, defaults, err);
    }
    return outcome;
}

/* Servers are moved by the sort, so what points at them is set after it. */
static void order_servers(struct health_service *service)
{
    qsort(service->servers, service->total_count, sizeof(*service->servers), server_compare);
    for (size_t i = 0; i < service->total_count; i++) {
        struct health_server *server = &service->servers[i];
        for (size_t c = 0; c < server->check_count; c++)
            server->checks[c].server = server;
        recall(server);
    }
}

static void fill_settings(struct health_service *service, const struct lyd_node *health)
{
    service->hooks_bare = leaf_is(health, "hook-arguments", "own");
    service->alpha = leaf_flag(health, "alpha");
    service->omega = leaf_flag(health, "omega");
    service->hook_at_start = service->omega || leaf_flag(health, "hook-at-start");
    service->floor = leaf_number(health, "min-servers");
    service->selects_role = leaf_flag(health, "selects-role");
    /* The first servers that a wrong check fails are above the floor, but work. */
    service->inhibit = inhibits(health, false) || service->floor;
    service->needed = leaf_number(health, "checks-needed");
    service->quorum = leaf_number_or(health, "quorum", 1);
    service->hysteresis = leaf_number(health, "hysteresis");
    service->slow_start = time_of(health, "slow-start", 0);
    service->flap_rule = (struct verdict_flap_rule){
        .changes = leaf_number(health, "flap-damping/changes"),
        .window = time_of(health, "flap-damping/window", 0),
        .hold = time_of(health, "flap-damping/hold", 0),
    };
}

static void copy_commands(struct health_service *service, const struct lyd_node *health)
{
    service->notify_up = xstrdup(leaf_value(health, "notify-up"));
    service->notify_down = xstrdup(leaf_value(health, "notify-down"));
    service->quorum_up = xstrdup(leaf_value(health, "quorum-up"));
    service->quorum_down = xstrdup(leaf_value(health, "quorum-down"));
    service->fallback_command = xstrdup(leaf_value(health, "fallback-command"));
    service->hook_user = xstrdup(leaf_value(health, "hook-user"));
}

static enum outcome make_service(struct health_engine *engine, const struct entry *entry,
                                 const struct lyd_node *known, struct health_service **result,
                                 struct error *err)
{
    static const struct probe_timing no_timing;
    static const struct verdict_rule no_rule;
    const struct lyd_node *health = child_node(entry->node, "health");
    *result = NULL;
    if (!health || leaf_is(health, "enabled", "false"))
        return DONE;
    /* A group is told by its first member. */
    const struct lyd_node *member = child_node(entry->node, "member");
    const struct lyd_node *served = member ? member : entry->node;
    struct pattern pattern = {0};
    struct defaults defaults = {
        .entry = entry,
        .health = health,
        .timing = probe_timing_of(health, &no_timing),
        .rule = rule_of(health, &no_rule),
        .has_warmup = leaf_value(health, "warmup"),
        .warmup = time_of(health, "warmup", 0),
        .log_failures = leaf_flag(health, "log-all-failures"),
        .address = leaf_value(served, "address"),
        .port = leaf_value(served, "port"),
        .mark = leaf_value(served, "firewall-mark"),
        .pattern = &pattern,
        .known = known,
    };
    struct health_service *service = xcalloc(1, sizeof(*service));
    service->engine = engine;
    service->entry = entry_ref(entry);
    service->group = member;
    fill_settings(service, health);
    service->name = xstrdup(leaf_value(entry->node, "name"));
    service->virtual_address = xstrdup(defaults.address ? defaults.address : defaults.mark);
    service->virtual_port = xstrdup(defaults.port ? defaults.port : "0");
    service->protocol = xstrdup(leaf_value_or(served, "protocol", "fwm"));
    copy_commands(service, health);
    enum outcome outcome = service_fill_addresses(service, entry->node, err);
    if (outcome == DONE && service->engine->begun && service->hook_user &&
        !hook_user_known(service->hook_user))
        outcome = check_refuse(health, "hook-user", err, "There is no user %s on this node.",
                               service->hook_user);
    if (outcome == DONE)
        outcome = fill_servers(service, entry->node, &defaults, err);
    free(pattern.xml);
    if (outcome != DONE) {
        service_free(service);
        return outcome;
    }
    order_servers(service);
    if (engine->backend->agent->steering)
        service->lost = steering_quorum_lost(engine->backend->agent, service->name);
    *result = service;
    return DONE;
}

enum outcome service_new(struct health_engine *engine, const struct entry *entry,
                         struct health_service **result, struct error *err)
{
    return make_service(engine, entry, NULL, result, err);
}

/* Whether two versions of a virtual server differ at most in their real servers. */
static bool has_same_settings(const struct lyd_node *old, const struct lyd_node *new)
{
    const struct lysc_node *list =
        lys_find_child(new->schema, new->schema->module, "real-server", 0, 0, 0);
    for (old = lyd_child(old), new = lyd_child(new);; old = old->next, new = new->next) {
        while (old && old->schema == list)
            old = old->next;
        while (new && new->schema == list)
            new = new->next;
        if (!old || !new || !plain_same(old, new))
            return !old && !new;
    }
}

enum outcome service_check(struct health_engine *engine, const struct entry *entry,
                           const struct health_service *running, struct error *err)
{
    const struct lyd_node *known = running && has_same_settings(running->entry->node, entry->node)
                                       ? child_node(running->entry->node, "real-server")
                                       : NULL;
    struct health_service *service;
    const enum outcome outcome = make_service(engine, entry, known, &service, err);
    service_free(service);
    return outcome;
}

static void clear_history(struct health_server *server)
{
    for (size_t i = 0; server->history && server->history[i].time; i++) {
        free(server->history[i].check);
        free(server->history[i].error);
    }
    free(server->history);
}

void service_free(struct health_service *service)
{
    if (!service)
        return;
    for (size_t i = 0; i < service->total_count; i++) {
        struct health_server *server = &service->servers[i];
        for (size_t c = 0; c < server->check_count; c++)
            probe_release(server->checks[c].subscriber.probe);
        clear_history(server);
        free(server->checks);
        free(server->flap);
        free(server->notify_up);
        free(server->notify_down);
    }
    free(service->servers);
    free(service->availability);
    free(service->notify_up);
    free(service->notify_down);
    free(service->quorum_up);
    free(service->quorum_down);
    free(service->fallback_command);
    free(service->hook_user);
    free(service->held);
    free(service->protocol);
    free(service->virtual_address);
    free(service->virtual_port);
    free(service->name);
    entry_unref(service->entry);
    free(service);
}
