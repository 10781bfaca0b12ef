/*
 * GET and HEAD of data (RFC 8040, 4.3).
 *
 * agent/rpc reads the parts of the datastore that lie on the request's path, as far as the user has
 * access. This file finds the target resource in the resulting trees, reduces it to what the query
 * asks for, and prints it.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/datastore/member_rows.h"
#include "agent/restconf/answer.h"
#include "agent/restconf/api.h"
#include "agent/restconf/long_list.h"
#include "agent/restconf/syntax/fields.h"
#include "agent/restconf/version.h"
#include "agent/rpc/reading.h"
#include "base/memory.h"

static bool is_config(const struct lysc_node *schema)
{
    return !schema || schema->flags & LYS_CONFIG_W;
}

static bool reads_leaf(const struct request *request)
{
    return request->target.schema && request->target.schema->nodetype & LYD_NODE_TERM;
}

static struct view view_of(const struct request *request)
{
    const char *const *values = request->query.values;
    struct view view = {.depth = request->query.depth, .with_origin = values[QUERY_WITH_ORIGIN]};
    view.nodes = query_is(&request->query, QUERY_CONTENT, "config")      ? VIEW_CONFIG
                 : query_is(&request->query, QUERY_CONTENT, "nonconfig") ? VIEW_STATE
                                                                         : VIEW_ALL;
    /*
     * Report defaults when a leaf is read (RFC 8040, 3.5.4), for report-all, and by default in the
     * operational datastore (RFC 8342, 5.3).
     */
    if (reads_leaf(request) ||
        (values[QUERY_WITH_DEFAULTS] ? query_is(&request->query, QUERY_WITH_DEFAULTS, "report-all")
                                     : request->store == STORE_OPERATIONAL))
        view.defaults = LYD_PRINT_WD_ALL;
    else if (query_is(&request->query, QUERY_WITH_DEFAULTS, "trim"))
        view.defaults = LYD_PRINT_WD_TRIM;
    return view;
}

/* How the data of a request are shown. */
struct display {
    struct request *request;
    struct view view;
    struct fields top;           /* The root of the parameter "fields". */
    const struct fields *fields; /* That root, or NULL without the parameter. */
    struct long_list servers;    /* The virtual servers, if the target holds them all. */
};

/* The caller ends it with display_end(), also after a failure. */
static enum outcome display_begin(struct display *display, struct request *request)
{
    const char *expression = request->query.values[QUERY_FIELDS];
    *display = (struct display){.request = request,
                                .view = view_of(request),
                                .top.schema = request->target.schema,
                                .fields = expression ? &display->top : NULL,
                                .servers.text.may_fail = true};
    const enum outcome outcome =
        expression ? fields_read(request->models, expression, &display->top, &request->rpc.error)
                   : DONE;
    request->rpc.protocol = outcome == REFUSED;
    return outcome;
}

static void display_end(struct display *display)
{
    fields_clear(&display->top);
    text_free(&display->servers.text);
}

/* Finding and printing. */

/*
 * Find the node in the top-level `trees` that corresponds to `instance`, a node of the request's
 * path. Return NULL if there is none.
 */
static struct lyd_node *find_instance(struct lyd_node *trees, const struct lyd_node *instance)
{
    if (lyd_parent(instance))
        return edit_twin(instance, find_instance(trees, lyd_parent(instance)));
    while (trees && trees->schema != instance->schema)
        trees = trees->next;
    return trees;
}

/*
 * Return whether the instance exists in the trees. A non-presence container exists, even if it is
 * empty, whenever its parent does.
 */
static bool is_there(struct lyd_node *trees, const struct lyd_node *instance)
{
    return !instance || find_instance(trees, instance) ||
           (lysc_is_np_cont(instance->schema) && is_there(trees, lyd_parent(instance)));
}

/*
 * Return the target's node, or the first entry if the target is a whole list. Return NULL if there
 * is none.
 */
static struct lyd_node *find_target(struct lyd_node *trees, const struct target *target)
{
    struct lyd_node *found = target->node ? find_instance(trees, target->node) : NULL;
    if (target_is_instance(target))
        return found;
    found = target->node ? lyd_child(found) : trees;
    while (found && found->schema != target->schema)
        found = found->next;
    return found;
}

/*
 * Prune a tree to what the query selects: the parameter "fields", and the depth and content in
 * `view`.
 * @param[in,out] node Is set to NULL if nothing is left of the tree.
 */
static enum outcome reduce(const struct view *view, const struct fields *fields, uint32_t above,
                           struct lyd_node **node, struct error *err)
{
    if (fields)
        fields_apply(fields, *node);
    return view_apply(view, view_levels(view, above), node, err);
}

/* Like reduce(), for a top-level tree when the target is that tree or the datastore. */
static enum outcome reduce_top(const struct display *display, struct lyd_node **top)
{
    struct request *request = display->request;
    const struct fields *fields = display->fields;
    if (request->target.schema)
        return reduce(&display->view, fields, 0, top, &request->rpc.error);
    if (!fields || (fields = fields_find(fields, (*top)->schema)))
        return reduce(&display->view, fields, 1, top, &request->rpc.error);
    lyd_free_tree(*top);
    *top = NULL;
    return DONE;
}

/* Whether the target is the datastore, a top-level container, or a whole list directly in one. */
static bool is_near_top(const struct target *target)
{
    return !target->schema || !target->schema->parent ||
           (target_is_whole_list(target) && !target->schema->parent->parent);
}

/* Reduce and print one virtual server. This is the take_server of struct reading. */
static enum outcome take_server(struct lyd_node *top, void *arg)
{
    struct display *display = arg;
    struct request *request = display->request;
    struct lyd_node *node = lyd_child(top);
    enum outcome outcome;
    if (request->target.schema == node->schema) {
        outcome = reduce(&display->view, display->fields, 0, &node, &request->rpc.error);
    } else {
        outcome = reduce_top(display, &top);
        node = lyd_child(top);
    }
    if (outcome == DONE && node)
        long_list_add(&display->servers, request, node, view_print_options(&display->view));
    lyd_free_tree(top);
    return outcome;
}

static enum outcome refuse_missing(struct request *request)
{
    return answer_refuse(request, 404, TAG_INVALID_VALUE, "There is no such %s.",
                         request->target.schema->name);
}

static enum outcome print(struct request *request, const struct lyd_node *node, uint32_t options)
{
    AUTO_FREE char *text = answer_print(request, node, options);
    if (text)
        text_add_string(&request->answer.body, text);
    return DONE;
}

/*
 * Print one container, list entry or leaf. If the query filters out the whole content of a
 * container or list entry, print it empty, as built from the request's path.
 * @param node The function takes ownership, unless the node is a list key. NULL stands for an empty
 *     container.
 */
static enum outcome show_instance(struct request *request, struct lyd_node *node,
                                  const struct view *view, const struct fields *fields)
{
    const uint32_t options = view_print_options(view);
    if (node && lysc_is_key(node->schema))
        return print(request, node, options);
    if (node)
        lyd_unlink_tree(node);
    enum outcome outcome = node ? reduce(view, fields, 0, &node, &request->rpc.error) : DONE;
    if (outcome == DONE && node && lyd_node_should_print(node, options))
        outcome = print(request, node, options);
    else if (outcome == DONE && request->target.schema->nodetype & LYD_NODE_INNER)
        outcome = print(request, request->target.node, LYD_PRINT_KEEPEMPTYCONT | LYD_PRINT_WD_ALL);
    else if (outcome == DONE)
        outcome = refuse_missing(request);
    lyd_free_tree(node);
    return outcome;
}

static enum outcome refuse_several(struct request *request)
{
    return answer_refuse(request, 400, TAG_INVALID_VALUE,
                         "XML cannot hold several entries: read their parent, or ask for JSON.");
}

static enum outcome show_list(struct request *request, struct lyd_node *node,
                              const struct view *view, const struct fields *fields)
{
    struct lyd_node *first = NULL, *last = NULL, *next;
    for (; node && node->schema == request->target.schema; node = next) {
        next = node->next;
        if (reduce(view, fields, 0, &node, &request->rpc.error) != DONE)
            return FAILED;
        first = first ? first : node;
        last = node ? node : last;
    }
    if (!last)
        return refuse_missing(request);
    if (first != last && request->format == FORMAT_XML)
        return refuse_several(request);
    while (last->next)
        lyd_free_tree(last->next);
    return print(request, first, view_print_options(view) | LYD_PRINT_WITHSIBLINGS);
}

static enum outcome show_servers(struct display *display)
{
    if (display->servers.count > 1 && display->request->format == FORMAT_XML)
        return refuse_several(display->request);
    long_list_print(&display->servers, display->request);
    return DONE;
}

/* Make the empty container of the virtual servers, with the origin that the view may ask for. */
static enum outcome new_container(const struct display *display, struct lyd_node **node)
{
    const struct lysc_node *top = display->servers.schema->parent;
    const struct view view = {.with_origin = display->view.with_origin};
    struct error *err = &display->request->rpc.error;
    if (lyd_new_inner(NULL, top->module, top->name, 0, node))
        return fail_memory(err);
    return view_apply(&view, VIEW_UNBOUNDED, node, err);
}

/*
 * Print a top-level tree; in JSON as a member of an object that is open. The container of the
 * virtual servers gets those that have been printed. Takes ownership of the node.
 */
static enum outcome show_top(struct display *display, struct lyd_node *node)
{
    struct request *request = display->request;
    struct text *body = &request->answer.body;
    const bool has_servers =
        display->servers.count && display->servers.schema->parent == node->schema;
    uint32_t options = view_print_options(&display->view);
    enum outcome outcome = reduce_top(display, &node);
    if (outcome == DONE && has_servers && !(node && lyd_node_should_print(node, options))) {
        lyd_free_tree(node);
        node = NULL;
        options = LYD_PRINT_KEEPEMPTYCONT | LYD_PRINT_WD_ALL;
        outcome = new_container(display, &node);
    }
    AUTO_FREE char *text = outcome == DONE && node ? answer_print(request, node, options) : NULL;
    if (text && request->format == FORMAT_XML) {
        text_add_string(body, text);
    } else if (text && strlen(text) > strlen("{}") && !body->failed) {
        text_add_string(body, body->data[body->length - 1] == '{' ? "" : ",");
        text_add(body, text + 1, (size_t)(strrchr(text, '}') - text - 1));
    }
    if (text && has_servers)
        long_list_print_within(&display->servers, request);
    lyd_free_tree(node);
    return outcome;
}

/* Print all trees: those of the datastore in its wrapper, or the one that is the target. */
static enum outcome show_tops(struct display *display, struct lyd_node **trees,
                              struct lyd_node **own)
{
    struct answer *answer = &display->request->answer;
    const bool json = display->request->format == FORMAT_JSON;
    const bool wrapped = !display->request->target.schema;
    enum outcome outcome = DONE;
    text_add_string(&answer->body, json ? "{" : "");
    if (wrapped)
        text_add_string(&answer->body, json ? "\"ietf-restconf:data\":{"
                                            : "<data xmlns=\"" RESTCONF_NAMESPACE "\">");
    while (outcome == DONE && (*trees || *own)) {
        struct lyd_node **first = *trees ? trees : own, *node = *first;
        *first = node->next;
        lyd_unlink_tree(node);
        outcome = show_top(display, node);
    }
    if (wrapped)
        text_add_string(&answer->body, json ? "}" : "</data>");
    text_add_string(&answer->body, json ? "}" : "");
    return outcome;
}

/*
 * Find the target in the trees, and print it.
 * @param[in,out] trees The caller frees what is left of the trees.
 */
static enum outcome show_target(struct request *request, struct lyd_node **trees,
                                const struct view *view, const struct fields *fields)
{
    const struct target *target = &request->target;
    struct lyd_node *node = find_target(*trees, target);
    if (!node && !(target_is_instance(target) && is_there(*trees, target->node)))
        return refuse_missing(request);
    if (target_is_whole_list(target))
        return show_list(request, node, view, fields);
    if (node && node == *trees)
        *trees = node->next;
    return show_instance(request, node, view, fields);
}

/*
 * Print the reply to a read. Takes ownership of `trees`, the data of the agent's modules, and of
 * `own`, the data of RESTCONF's own modules.
 */
static enum outcome show(struct display *display, struct lyd_node *trees, struct lyd_node *own)
{
    struct request *request = display->request;
    const struct lysc_node *schema = request->target.schema;
    enum outcome outcome;
    if (schema && !display->servers.count)
        outcome = show_target(request, own ? &own : &trees, &display->view, display->fields);
    else if (schema && schema == display->servers.schema)
        outcome = show_servers(display);
    else
        outcome = show_tops(display, &trees, &own);
    if (outcome == DONE)
        request->answer.status = 200;
    lyd_free_all(trees);
    lyd_free_all(own);
    return outcome;
}

enum outcome request_read_tree(struct request *request, struct lyd_node *tree)
{
    struct display display;
    enum outcome outcome = display_begin(&display, request);
    if (outcome == DONE)
        outcome = show(&display, NULL, tree);
    else
        lyd_free_all(tree);
    display_end(&display);
    return outcome;
}

/* Reading. */

static bool reads_state(const struct request *request)
{
    return request->store == STORE_OPERATIONAL ||
           (request->store == STORE_DATA && !query_is(&request->query, QUERY_CONTENT, "config"));
}

/*
 * Check that the target may be read. Access is checked on the path alone, so the reply does not
 * reveal which data exist.
 */
static enum outcome check_target(struct request *request)
{
    struct rpc *rpc = &request->rpc;
    const struct target *target = &request->target;
    /* Access rules need only a leaf's schema and the keys above it, so a dummy node suffices. */
    const struct lyd_node leaf = {.schema = target->schema, .parent = (void *)target->node};
    const bool is_leaf = target->schema && target->schema->nodetype == LYS_LEAF;
    if (!access_reads(&rpc->access, is_leaf && !lysc_is_key(target->schema) ? &leaf : target->node))
        return refuse(&rpc->error, TAG_ACCESS_DENIED, NULL,
                      "The user %s may not read this resource: ask for a rule in "
                      "/ietf-netconf-acm:nacm that permits it.",
                      rpc->origin.user);
    if (!is_config(target->schema) &&
        (!reads_state(request) || query_is(&request->query, QUERY_CONTENT, "config")))
        return answer_refuse(request, 404, TAG_INVALID_VALUE,
                             "%s is state, and only configuration is asked for.",
                             target->schema->name);
    return DONE;
}

static void want_fields(struct filter *filter, const struct fields *fields)
{
    if (fields->whole)
        filter_want_part(filter, fields->schema);
    for (const struct fields *child = fields->child; child; child = child->next)
        want_fields(filter, child);
}

/* Make the filter that reads what lies on the request's path, and is named by its fields. */
static void make_filter(const struct display *display, struct filter *filter)
{
    const struct target *target = &display->request->target;
    struct rpc *rpc = &display->request->rpc;
    filter_read_path(rpc->agent->schema, target->schema, target->tree, filter);
    if (!display->fields && !target->schema)
        return;
    if (display->fields)
        want_fields(filter, display->fields);
    else
        filter_want_part(filter, target->schema);
    filter_narrow(filter);
}

/* Read the data for a request into rpc->output, and into display->servers. */
static enum outcome gather(struct display *display, const struct snapshot *running)
{
    struct request *request = display->request;
    struct rpc *rpc = &request->rpc;
    struct reading reading = {.view = display->view,
                              .derived_defaults =
                                  request->store == STORE_OPERATIONAL || reads_leaf(request),
                              .take_server = is_near_top(&request->target) ? take_server : NULL,
                              .arg = display};
    struct snapshot *other = NULL;
    size_t entries = 0;
    enum outcome outcome = DONE;
    make_filter(display, &reading.filter);
    /* A write to /data changes running, so a read shows that, and not this member's own values. */
    if (request->store == STORE_DATA && member_rows_exist(rpc->agent->schema, running))
        reading.settings = running;
    if (request->store == STORE_INTENDED)
        other = agent_intended(rpc->agent);
    if (request->store == STORE_CANDIDATE || request->store == STORE_STARTUP)
        outcome = datastore_fetch(
            rpc->agent, request->store == STORE_STARTUP ? DATASTORE_STARTUP : DATASTORE_CANDIDATE,
            rpc->origin.session, &other, &rpc->error);
    if (outcome == DONE)
        outcome = reads_state(request) ? reading_operational(rpc, &reading)
                                       : reading_snapshot(rpc, &reading, other ? other : running);
    for (const struct lyd_node *top = rpc->output; top; top = top->next)
        for (const struct lyd_node *child = lyd_child(top); child; child = child->next)
            entries++;
    memory_freed(entries + display->servers.count);
    snapshot_unref(other);
    filter_free(&reading.filter);
    return outcome;
}

static enum outcome read_data(struct display *display, const struct snapshot *running)
{
    struct request *request = display->request;
    const struct lysc_node *schema = request->target.schema;
    const struct ly_ctx *ctx = request->models->own;
    struct rpc *rpc = &request->rpc;
    const bool is_own = schema && schema->module->ctx == ctx;
    struct lyd_node *own = NULL;
    const enum outcome outcome = is_own ? DONE : gather(display, running);
    if (outcome != DONE)
        return outcome;
    api_add_modules(ctx, rpc->output);
    if ((is_own || (!schema && reads_state(request))) && !(own = api_state_new(ctx)))
        return fail_memory(&rpc->error);
    if (own && !access_prune(&rpc->access, own))
        own = NULL;
    return show(display, TAKE(rpc->output), own);
}

/*
 * Evaluate the request's HTTP preconditions, such as If-None-Match, against the configuration's
 * revision. The revision covers only running, so a reply that may hold state never becomes a 304.
 */
static enum outcome compare_version(struct request *request, const struct snapshot *running)
{
    const bool has_version = (request->store == STORE_DATA || request->store == STORE_RUNNING) &&
                             is_config(request->target.schema) &&
                             !query_is(&request->query, QUERY_CONTENT, "nonconfig");
    const enum precondition precondition =
        version_compare(request, has_version ? running : NULL, true);
    if (has_version)
        version_tell(request, running);
    if (precondition == PRECONDITION_KNOWN && !reads_state(request)) {
        request->answer.status = 304;
        text_free(&request->answer.body);
    }
    return precondition == PRECONDITION_FAILED ? version_refuse(&request->rpc.error) : DONE;
}

enum outcome request_read_data(struct request *request)
{
    /*
     * Take the snapshot before the read, so that the ETag in the reply is never newer than the
     * data.
     */
    AUTO_SNAPSHOT struct snapshot *running = agent_configured(request->rpc.agent);
    struct display display = {0};
    enum outcome outcome = request_check_access(
        request, reads_state(request) ? "/ietf-netconf:get" : "/ietf-netconf:get-config");
    if (outcome == DONE)
        outcome = check_target(request);
    if (outcome == DONE)
        outcome = display_begin(&display, request);
    if (outcome == DONE)
        outcome = read_data(&display, running);
    display_end(&display);
    return outcome == DONE ? compare_version(request, running) : outcome;
}
