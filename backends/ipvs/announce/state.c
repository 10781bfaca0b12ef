#include "backends/ipvs/announce/state.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/orders/orders.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/model/desired.h"
#include "view/agent_phrases.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

#define REASON_SIZE IPVS_DRAIN_TEXT_SIZE

/*
 * Mind the word "run" in these texts: 'noria diagnose' extracts the command that follows it, and
 * shows it as advice.
 */
const char *ipvs_announce_explain(struct ipvs_engine *engine, enum ipvs_offer_status status,
                                  const struct ipvs_offer_cause *cause, char text[REASON_SIZE])
{
    struct order order = {0};
    const char *path = engine->path;
    if (status == IPVS_OFFER_DRAINED)
        ipvs_director_drain_read(engine->directors, engine->name, &order);
    if (order.kind)
        return ipvs_director_drain_text(&order, text);
    if (status == IPVS_OFFER_HELD_BACK && *cause->holder)
        snprintf(text, REASON_SIZE, "the virtual server %s is required for %s, and does not serve",
                 cause->holder, cause->address);
    else if (status == IPVS_OFFER_ADDRESS_ABSENT && cause->marked)
        snprintf(text, REASON_SIZE,
                 "%s is not local to the director" PHRASE_COMMAND_BEGIN
                 "%s%.256s%sip route add local %s dev lo" PHRASE_COMMAND_END,
                 cause->address, path ? "nsenter --net=" : "", path ? path : "", path ? " " : "",
                 cause->address);
    else if (status == IPVS_OFFER_ADDRESS_ABSENT)
        snprintf(text, REASON_SIZE, "no interface of the director has %s", cause->address);
    else
        return ipvs_offer_status_reason(status);
    return text;
}

void ipvs_announce_server_state(struct ipvs_engine *engine, struct lyd_node *server,
                                const char *kernel)
{
    struct lyd_node *node = (struct lyd_node *)ipvs_announce_of(server);
    struct ipvs_offer_cause cause;
    char text[REASON_SIZE];
    size_t routes;
    if (!node)
        return;
    const char *name = leaf_value(server, "name");
    const bool lacking = !strcmp(kernel, "absent") || !strcmp(kernel, "no-real-server");
    enum ipvs_offer_status status = ipvs_announcer_state(engine->announcer, name, &routes, &cause);
    if ((lacking || !strcmp(kernel, "active")) &&
        ipvs_announcer_seen(engine->announcer, name, !lacking))
        status = IPVS_OFFER_SERVICE_ABSENT;
    state_add(node, "oper-status", ipvs_offer_status_name(status));
    if (status != IPVS_OFFER_OFFERED)
        state_add(node, "reason", ipvs_announce_explain(engine, status, &cause, text));
    if (status != IPVS_OFFER_DIRECTOR_DOWN)
        state_add_number(node, "routes", routes);
    if (cause.export != IPVS_EXPORT_UNKNOWN)
        state_add_flag(node, "exported", cause.export == IPVS_EXPORT_YES);
}

static const char *explain_silence(int error)
{
    return error == ESRCH     ? "it does not run"
           : error == ENOTSUP ? "only bird 2 or 3, and frr with BGP alone, are asked"
           : error == ENOENT  ? "its control socket was not found"
                              : strerrordesc_np(error);
}

/* Add a container of the module noria-announce to a director. Return NULL if that fails. */
static struct lyd_node *add_container(struct lyd_node *director, const char *name)
{
    const struct lys_module *module =
        ly_ctx_get_module_implemented(LYD_CTX(director), "noria-announce");
    struct lyd_node *node;
    return lyd_new_inner(director, module, name, 0, &node) ? NULL : node;
}

static enum outcome add_routing(const struct ipvs_routing *routing, struct lyd_node *director,
                                struct error *err)
{
    struct lyd_node *node = add_container(director, "routing");
    state_add(node, "daemon", routing->error == ESRCH ? NULL : routing->name);
    state_add(node, "error", routing->error ? explain_silence(routing->error) : NULL);
    state_add(node, "router-id", *routing->exports.router_id ? routing->exports.router_id : NULL);
    for (size_t i = 0; i < routing->exports.count; i++) {
        const struct ipvs_session *session = &routing->exports.sessions[i];
        struct lyd_node *row = state_add_row(node, "session", session->name, NULL);
        state_add(row, "neighbor", *session->neighbor ? session->neighbor : NULL);
        state_add(row, "state", session->state);
        state_add_flag(row, "established", session->established);
    }
    return node ? DONE : fail_memory(err);
}

enum outcome ipvs_announce_director_state(struct ipvs_engine *engine, struct lyd_node *director,
                                          struct error *err)
{
    struct order order;
    struct ipvs_keeper *keeper = ipvs_announcer_keeper(engine->announcer);
    uv_mutex_lock(&keeper->lock);
    enum outcome outcome = keeper->routing ? add_routing(keeper->routing, director, err) : DONE;
    uv_mutex_unlock(&keeper->lock);
    ipvs_director_drain_read(engine->directors, engine->name, &order);
    if (!order.kind || outcome != DONE)
        return outcome;
    struct lyd_node *node = add_container(director, "announce");
    const struct ipvs_silence_wait progress =
        ipvs_director_drain_progress(engine->directors, engine->name);
    order_add_state(&order, "drain", node);
    state_add_flag(node, "order/silent", progress.silent);
    state_add_number(node, "order/packets", progress.packets);
    return node ? DONE : fail_memory(err);
}

static void add_row(struct metric_table *table, struct ipvs_engine *engine, const char *name)
{
    double *row = metric_table_add(table, (const char *[]){name});
    size_t routes;
    const enum ipvs_offer_status status =
        ipvs_announcer_state(engine->announcer, name, &routes, NULL);
    row[0] = metric_whole(status == IPVS_OFFER_OFFERED);
    row[1] = metric_whole(status == IPVS_OFFER_DRAINED);
    if (status != IPVS_OFFER_DIRECTOR_DOWN)
        row[2] = metric_whole(routes);
}

static enum outcome read_metrics(struct backend *backend, const struct snapshot *running,
                                 struct metric_table *table, struct error *err)
{
    size_t count;
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &count);
    EACH_ENTRY(backend->schema, running, SERVERS, entry) {
        for (size_t i = 0; i < count && ipvs_announce_of(entry->node); i++)
            if (!strcmp(engines[i]->name, ipvs_desired_director(entry->node)))
                add_row(table, engines[i], leaf_value(entry->node, "name"));
    }
    ipvs_directors_give(engines, count);
    return DONE;
}

static const struct metric metrics[] = {
    {"offered", NULL, METRIC_GAUGE, "1 while all addresses are offered to the routing daemon.",
     false},
    {"drained", NULL, METRIC_GAUGE, "1 while a drain of the director withdraws them.", false},
    {"routes", NULL, METRIC_GAUGE, "Routes to the addresses in the kernel's table.", false},
    {0},
};

const struct metric_source ipvs_announce_metrics = {
    .resource = "announce",
    .labels = (const char *const[]){"virtual-server", NULL},
    .metrics = metrics,
    .costly = true,
    .read = read_metrics,
};

static enum outcome read_sessions(struct backend *backend, const struct snapshot *running,
                                  struct metric_table *table, struct error *err)
{
    size_t count;
    struct ipvs_engine **engines = ipvs_directors_take(backend->data, &count);
    for (size_t i = 0; i < count; i++) {
        struct ipvs_keeper *keeper = ipvs_announcer_keeper(engines[i]->announcer);
        uv_mutex_lock(&keeper->lock);
        table->partial |= keeper->routing && keeper->routing->error;
        for (size_t k = 0; keeper->routing && k < keeper->routing->exports.count; k++) {
            const struct ipvs_session *session = &keeper->routing->exports.sessions[k];
            double *row =
                metric_table_add(table, (const char *[]){engines[i]->name, session->name});
            row[0] = metric_whole(session->established);
            row[1] = metric_whole(session->disabled);
        }
        uv_mutex_unlock(&keeper->lock);
    }
    ipvs_directors_give(engines, count);
    return DONE;
}

static const struct metric session_metrics[] = {
    {"established", NULL, METRIC_GAUGE, "1 while the routing daemon's session is up.", false},
    {"disabled", NULL, METRIC_GAUGE, "1 while an operator has shut the session down.", false},
    {0},
};

const struct metric_source ipvs_session_metrics = {
    .resource = "routing-session",
    .labels = (const char *const[]){"director", "session", NULL},
    .metrics = session_metrics,
    .read = read_sessions,
};
