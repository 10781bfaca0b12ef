/*
 * Queries the CIB with cibadmin, and builds a YANG tree from what the CIB reader finds in it.
 */
#include "backends/cluster/pacemaker/adopt.h"

#include <libxml/parser.h>

#include "agent/datastore/entry.h"
#include "agent/program/program.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/pacemaker/cib_read.h"

#define LIMIT_MS 30000
#define OUTPUT_MAX ((size_t)64 << 20)

static void on_done(void *arg, const struct program_result *result)
{
    xmlDoc **document = arg;
    if (!result->fault && !result->status && !result->output.cut)
        *document = xmlReadMemory(result->output.text, (int)result->output.size, NULL, NULL,
                                  XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
}

static void leave_out(void *arg, const xmlNode *element, const char *text, bool harmless)
{
    log_warning(AREA_CLUSTER, "not adopted: %s", text);
}

static struct lyd_node *add_entry(void *arg, const xmlNode *element, struct lyd_node *parent,
                                  const char *name, const char *const keys[CIB_KEYS])
{
    struct lyd_node *node = NULL, *other = NULL;
    LY_ERR failed = keys[0] ? lyd_new_list(parent, NULL, name, 0, &node, keys[0], keys[1], keys[2])
                            : lyd_new_inner(parent, NULL, name, 0, &node);
    if (!failed &&
        (!keys[0] || lyd_find_sibling_first(lyd_child(parent), node, &other) || other == node))
        return node;
    log_warning(AREA_CLUSTER, "not adopted: %s %s: %s", name, keys[0] ? keys[0] : "",
                failed ? "the model has no such name" : "there are two of them");
    lyd_free_tree(failed ? NULL : node);
    return NULL;
}

static bool add_leaf(void *arg, const xmlNode *element, struct lyd_node *parent, const char *name,
                     const char *value, bool secret)
{
    struct lyd_node *former = (struct lyd_node *)child_node(parent, name);
    /* Two CIB options can map to the same leaf. */
    if (former && former->schema->nodetype == LYS_LEAF)
        lyd_free_tree(former);
    if (!lyd_new_term(parent, NULL, name, value, 0, NULL))
        return true;
    log_warning(AREA_CLUSTER, "not adopted: the model has no %s %s", name, secret ? "..." : value);
    return false;
}

enum outcome cib_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err)
{
    static const struct cib_sink sink = {
        .adopts = true, .entry = add_entry, .leaf = add_leaf, .left = leave_out};
    char *arguments[] = {"cibadmin", "--query", "--scope=configuration", NULL};
    xmlDoc *document = NULL;
    struct program_options options = {.arguments = arguments,
                                      .output_max = OUTPUT_MAX,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_done,
                                      .arg = &document};
    const struct lys_module *module = ly_ctx_get_module_implemented(schema->ctx, "noria-cluster");
    if (!program_run(&options, NULL))
        return fail_memory(err);
    if (!document) /* No cluster runs on this node. */
        return DONE;
    enum outcome outcome =
        lyd_new_inner(NULL, module, "cluster", 0, tree) ? fail_memory(err) : DONE;
    if (outcome == DONE)
        cib_read(&sink, xmlDocGetRootElement(document), *tree);
    xmlFreeDoc(document);
    return outcome;
}
