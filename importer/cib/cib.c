/*
 * Import pacemaker's CIB, as 'cibadmin --query' prints it. The agent's own reader, cib_read(),
 * decides which parts of the CIB are configuration.
 */
#include "backends/cluster/pacemaker/cib_read.h"
#include "importer/cluster.h"
#include "importer/xml.h"

/*
 * Add an operation that has its role as a third key, because an operation with the same name and
 * interval has already been imported.
 */
static struct lyd_node *add_with_role(const struct xml_file *file, struct place place,
                                      struct lyd_node *parent, const char *name,
                                      const char *const keys[CIB_KEYS])
{
    struct lyd_node *node = NULL, *other = NULL;
    if (!lyd_new_list(parent, NULL, name, 0, &node, keys[0], keys[1], keys[2]) &&
        (lyd_find_sibling_first(lyd_child(parent), node, &other) || other == node))
        return node;
    import_left(file->import, place, "operation %s %s: %s", keys[0], keys[1],
                node ? "it is there already" : "its role is none that Noria knows");
    lyd_free_tree(node);
    ly_err_clean(file->import->schema->ctx, NULL);
    return NULL;
}

static struct lyd_node *add_entry(void *arg, const xmlNode *element, struct lyd_node *parent,
                                  const char *name, const char *const keys[CIB_KEYS])
{
    const struct xml_file *file = arg;
    struct place place = xml_place(file, element);
    if (keys[2])
        return add_with_role(file, place, parent, name, keys);
    return keys[0] ? import_entry(file->import, place, parent, name, keys[0], keys[1])
                   : import_container(file->import, place, parent, name);
}

static bool add_leaf(void *arg, const xmlNode *element, struct lyd_node *parent, const char *name,
                     const char *value, bool secret)
{
    const struct xml_file *file = arg;
    struct place place = xml_place(file, element);
    return secret ? import_secret(file->import, place, parent, name, value)
                  : import_leaf(file->import, place, parent, name, value);
}

static void leave_out(void *arg, const xmlNode *element, const char *text, bool harmless)
{
    const struct xml_file *file = arg;
    if (harmless)
        import_same(file->import, xml_place(file, element), "%s", text);
    else
        import_left(file->import, xml_place(file, element), "%s", text);
}

void import_cib(struct import *import, const char *text, const char *name)
{
    struct xml_file file;
    const struct cib_sink sink = {
        .arg = &file, .entry = add_entry, .leaf = add_leaf, .left = leave_out};
    const xmlNode *root = xml_open(&file, import, text, name, "cib");
    const xmlNode *configuration = xml_find(root, "configuration");
    if (root && !configuration)
        import_left(import, xml_place(&file, root), "cib: it has no configuration");
    if (configuration)
        cib_read(&sink, configuration, cluster_top(import, xml_place(&file, configuration)));
    xml_close(&file);
}
