/*
 * Finds the names that a configuration line may use at a position in the schema.
 */
#include "cli/grammar/place.h"

#include <string.h>

#include "agent/schema/library_nodes.h"
#include "base/array.h"
#include "base/like.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/vocabulary.h"

/* The maximum number of names that a message lists. */
#define NAMES_MAX 30

bool place_is_operation(const struct lysc_node *node)
{
    return node->nodetype & (LYS_RPC | LYS_ACTION);
}

/* Return whether an operation has anydata as input, which words cannot express. */
static bool takes_any(const struct lysc_node *operation)
{
    const struct lysc_node *child = NULL;
    while ((child = lys_getnext(child, operation, NULL, 0)) && !(child->nodetype & LYD_NODE_ANY))
        ;
    return child;
}

/*
 * Return whether a node is or contains an operation that a line can call. This function is hot,
 * because each name that is looked up searches all modules. So it avoids lys_getnext(), which takes
 * twice as long.
 */
static bool leads_to_operation(const struct lysc_node *node)
{
    const struct lysc_node *child;
    if (place_is_operation(node))
        return !takes_any(node);
    if (!(node->nodetype & (LYS_CONTAINER | LYS_LIST | LYS_CHOICE | LYS_CASE)))
        return false;
    LY_LIST_FOR((const struct lysc_node *)lysc_node_actions(node), child)
    {
        if (leads_to_operation(child))
            return true;
    }
    LY_LIST_FOR(lysc_node_child(node), child)
    {
        if (leads_to_operation(child))
            return true;
    }
    return false;
}

static bool can_stand(const struct place *place, const struct lysc_node *node)
{
    if (place->calls && !(node->flags & LYS_IS_INPUT))
        return leads_to_operation(node);
    return node->flags & (LYS_CONFIG_W | LYS_IS_INPUT) &&
           node->nodetype & (LYS_CONTAINER | LYS_LIST | LYS_LEAF | LYS_LEAFLIST) &&
           !(node->flags & LYS_KEY) && !schema_is_library_node(node);
}

static const struct lysc_node *next_child(const struct place *place, const struct lysc_node *parent,
                                          const struct lysc_node *last)
{
    do
        last = lys_getnext(last, parent, NULL, 0);
    while (last && !can_stand(place, last));
    return last;
}

/*
 * Return whether a line can name a module's nodes. yuma-ncx is skipped: libnetconf2 makes each
 * client implement it, but it only describes YANG's own statements.
 */
static bool has_names(const struct lys_module *module)
{
    return module->implemented && strcmp(module->name, "yuma-ncx") != 0;
}

/* Return the next top-level node in the order of the modules, or the first if `last` is NULL. */
static const struct lysc_node *next_top(const struct place *place, const struct lysc_node *last)
{
    uint32_t index = 0;
    const struct lys_module *module = ly_ctx_get_module_iter(place->ctx, &index);
    while (last && module != last->module)
        module = ly_ctx_get_module_iter(place->ctx, &index);
    for (; module; last = NULL, module = ly_ctx_get_module_iter(place->ctx, &index)) {
        if (!has_names(module))
            continue;
        do
            last = lys_getnext(last, NULL, module->compiled, 0);
        while (last && !can_stand(place, last));
        if (last)
            return last;
    }
    return NULL;
}

/*
 * Return whether a node is not a direct child of `place->in`, but lies in a container whose name a
 * line can omit.
 */
static bool is_inside(const struct place *place, const struct lysc_node *node)
{
    return lysc_data_parent(node) != place->in;
}

/*
 * Return whether a node is a state container on the path to an operation, so that its name can be
 * omitted.
 */
static bool is_passed(const struct place *place, const struct lysc_node *node)
{
    return place->in && place->calls && node->nodetype == LYS_CONTAINER &&
           node->flags & LYS_CONFIG_R;
}

/*
 * Iterate over the nodes that can be named without their container: the lists in a top-level
 * container, and the nodes in a state container that lead to operations.
 */
static const struct lysc_node *next_inside(const struct place *place,
                                           const struct lysc_node *container,
                                           const struct lysc_node *last)
{
    if (container->nodetype != LYS_CONTAINER || (place->in && !is_passed(place, container)))
        return NULL;
    do
        last = next_child(place, container, last);
    while (last && !place->in && last->nodetype != LYS_LIST);
    return last;
}

const struct lysc_node *place_next(const struct place *place, const struct lysc_node *last)
{
    const struct lysc_node *container =
        last && is_inside(place, last) ? lysc_data_parent(last) : last;
    const struct lysc_node *inside =
        last ? next_inside(place, container, container == last ? NULL : last) : NULL;
    if (inside)
        return inside;
    return place->in ? next_child(place, place->in, container) : next_top(place, container);
}

/*
 * If `name` is the singular of a top-level container that has exactly one list, return that list.
 * Otherwise return NULL.
 */
static const struct lysc_node *find_singular(const struct place *place, const char *name)
{
    size_t length = strlen(name);
    const struct lysc_node *top = NULL;
    if (place->in)
        return NULL;
    while ((top = next_top(place, top)) &&
           (strncmp(top->name, name, length) != 0 || strcmp(top->name + length, "s") != 0))
        ;
    const struct lysc_node *list = top ? next_inside(place, top, NULL) : NULL;
    return list && !next_inside(place, top, list) ? list : NULL;
}

/*
 * Find a node by name. A direct child of `place->in` wins over a node inside a container whose name
 * was omitted.
 * @param[out] other A second node with the same name, or NULL.
 */
static const struct lysc_node *find(const struct place *place, const char *name,
                                    const struct lysc_node **other)
{
    const char *colon = strchr(name, ':');
    const struct lysc_node *found = NULL;
    *other = NULL;
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));) {
        if (strcmp(node->name, colon ? colon + 1 : name) != 0 ||
            (colon && (strlen(node->module->name) != (size_t)(colon - name) ||
                       strncmp(node->module->name, name, (size_t)(colon - name)) != 0)))
            continue;
        bool lower = found && !is_inside(place, found) && is_inside(place, node);
        bool higher = found && is_inside(place, found) && !is_inside(place, node);
        if (lower)
            continue;
        *other = higher ? NULL : found;
        found = node;
    }
    return found ? found : find_singular(place, name);
}

const struct lysc_node *place_find(const struct place *place, const char *name)
{
    const struct lysc_node *other, *node = find(place, name, &other);
    return other ? NULL : node;
}

bool place_is_short(const struct place *place, const struct lysc_node *node)
{
    const struct lysc_node *top = lysc_data_parent(node);
    return !place->in && top && starts_with(top->name, node->name) &&
           place_find(place, node->name) == node;
}

bool place_is_offered(const struct place *place, const struct lysc_node *node)
{
    if (place->in)
        return !is_passed(place, node);
    if (lysc_data_parent(node))
        return place_is_short(place, node);
    if (place_is_operation(node)) /* NETCONF's own operations are only for programs. */
        return !starts_with(node->module->name, "ietf-netconf");
    const struct lysc_node *only =
        node->nodetype == LYS_CONTAINER ? next_child(place, node, NULL) : NULL;
    return !only || next_child(place, node, only) || !place_is_short(place, only);
}

void place_write_name(FILE *out, const struct place *place, const struct lysc_node *node)
{
    if (place_find(place, node->name) != node)
        fprintf(out, "%s:", node->module->name);
    fputs(node->name, out);
}

const char *place_called(const struct place *place)
{
    return place->in ? place->in->name : place->calls ? "call" : "the configuration";
}

/* Write the names that can come next at a schema position, at most NAMES_MAX of them. */
static void list_all_names(FILE *out, const struct place *place)
{
    size_t told = 0;
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));) {
        if (!place_is_offered(place, node))
            continue;
        if (told == NAMES_MAX) {
            fputs(" and more", out);
            break;
        }
        fputs(told++ ? ", " : "", out);
        place_write_name(out, place, node);
    }
    fputs(told ? "." : "nothing.", out);
}

/*
 * Return the list whose name users tend to forget at this schema position. For example, they type
 * "vrrp VI_1" for "vrrp instance VI_1". Return NULL if there is no such list.
 */
static const struct lysc_node *main_list(const struct place *place)
{
    const struct lysc_node *list = place_find(place, "virtual-server");
    if (!list && place->in && !strcmp(place->in->name, "vrrp"))
        list = place_find(place, "instance");
    return list && list->nodetype == LYS_LIST ? list : NULL;
}

/* Return the first container or list at a schema position that has a child called `word`. */
static const struct lysc_node *find_holder(const struct place *place, const char *word)
{
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));)
        if (node->nodetype & (LYS_CONTAINER | LYS_LIST) &&
            place_find(&(struct place){.ctx = place->ctx, .in = node}, word))
            return node;
    return NULL;
}

/*
 * Print a hint that shows how to use an unknown word: as the name of a list entry, or as a setting
 * further down. Return whether there is such a hint.
 */
static bool suggest_entry(FILE *out, const struct place *place, const char *word, const char *entry)
{
    const struct lysc_node *list = main_list(place);
    const struct lysc_node *holder = place->in ? find_holder(place, word) : NULL;
    const char *top = strcmp(place_called(place), "vrrp") ? "" : "vrrp ";
    if (place->calls)
        return false;
    if (strpbrk(word, "={}"))
        fputs(". A line has only names and values, without '=' or braces.", out);
    else if (strstr(word, "_CHECK") || strstr(word, "_GET"))
        fputs(". A check is added as in 'virtual-server NAME health check tcp'.", out);
    else if (list && place_find(&(struct place){.ctx = place->ctx, .in = list}, word))
        fprintf(out, ". It belongs to an entry, as in '%s%s NAME %s'.", top, list->name, word);
    else if (holder)
        fprintf(out, ". It belongs further down, as in '%s%s %s'.", holder->name,
                holder->nodetype == LYS_LIST ? " ..." : "", word);
    else if (entry)
        fprintf(out, ". An entry is named as in %s.", entry);
    else
        return false;
    return true;
}

/* Suggest the name that is closest to a mistyped word, if there is one, and then list all names. */
static void suggest_names(FILE *out, const struct place *place, const char *word, const char *entry)
{
    const struct lysc_node *like = NULL;
    size_t least = like_limit(word);
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));)
        if (place_is_offered(place, node) && like_better(word, node->name, &least))
            like = node;
    if (like && !strncmp(word, "no", 2) && strncmp(like->name, "no", 2) != 0)
        like = NULL; /* Do not suggest "foo" for "nofoo", which means the opposite. */
    if (like)
        fprintf(out, "; did you mean '%s'?", like->name);
    const bool hinted = like || suggest_entry(out, place, word, entry);
    fputs(hinted ? " There can be " : "; there can be ", out);
    list_all_names(out, place);
}

enum outcome place_look_up(const struct place *place, const char *name,
                           const struct lysc_node **node, struct error *err)
{
    return place_look_up_entry(place, name, NULL, node, err);
}

enum outcome place_look_up_entry(const struct place *place, const char *name, const char *entry,
                                 const struct lysc_node **node, struct error *err)
{
    const struct lysc_node *other;
    *node = find(place, name, &other);
    if (*node && !other)
        return DONE;
    struct capture advice;
    FILE *out = capture_begin(&advice);
    if (!*node)
        suggest_names(out, place, name, entry);
    else if (!place->in && is_inside(place, *node))
        fprintf(out, "'%s %s' or '%s %s'", lysc_data_parent(other)->name, name,
                lysc_data_parent(*node)->name, name);
    else
        fprintf(out, "'%s:%s' or '%s:%s'", other->module->name, other->name, (*node)->module->name,
                (*node)->name);
    AUTO_FREE char *told = capture_end(&advice);
    if (!*node)
        return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "'%s' is not known in %s%s", name,
                      place_called(place), told);
    return refuse(err, TAG_UNKNOWN_ELEMENT, NULL, "There are several '%s': write %s.", name, told);
}

enum outcome place_refuse_end(const struct place *place, struct error *err)
{
    struct capture list;
    list_all_names(capture_begin(&list), place);
    AUTO_FREE char *names = capture_end(&list);
    return refuse(err, TAG_MISSING_ELEMENT, NULL, "'%s' needs one of these names behind it: %s",
                  place_called(place), names);
}

size_t place_keys(const struct lysc_node *list)
{
    size_t count = 0;
    while (place_key(list, count))
        count++;
    return count;
}

const struct lysc_node *place_key(const struct lysc_node *list, size_t number)
{
    const struct lysc_node *child = list->nodetype == LYS_LIST ? lysc_node_child(list) : NULL;
    for (; child && child->flags & LYS_KEY && number; number--)
        child = child->next;
    return child && child->flags & LYS_KEY ? child : NULL;
}

const char *place_usual_key(const struct lysc_node *list)
{
    return strcmp(list->name, "director") ? NULL : "main";
}

bool place_is_case(const struct lysc_node *node)
{
    const struct lysc_node *choice = node->parent ? node->parent->parent : NULL;
    return choice && choice->nodetype == LYS_CHOICE && choice->flags & LYS_MAND_TRUE;
}

bool place_is_type(const struct lysc_node *node)
{
    return node->nodetype == LYS_CONTAINER && place_is_case(node) && lysc_data_parent(node) &&
           place_keys(lysc_data_parent(node)) == 1;
}

const struct lysc_node *place_named_case(const struct place *place, const char *key)
{
    for (const struct lysc_node *node = NULL; (node = place_next(place, node));) {
        if (!place_is_type(node))
            continue;
        if (vocabulary_same(key, node->name))
            return node;
        for (const struct synonym *row = vocabulary_settings; row->words; row++)
            if (!strcmp(row->means, node->name) && vocabulary_has(row, key, place_called(place)))
                return node;
    }
    return NULL;
}

static bool is_marked(const struct lysc_node *node)
{
    LY_ARRAY_COUNT_TYPE i;
    LY_ARRAY_FOR(node->exts, i)
    {
        if (!strcmp(node->exts[i].def->name, "default-deny-all") &&
            !strcmp(node->exts[i].def->module->name, "ietf-netconf-acm"))
            return true;
    }
    return false;
}

/*
 * Return whether a leaf's name suggests a secret. Third-party modules may have secrets without
 * nacm:default-deny-all.
 */
static bool is_called_secret(const struct lysc_node *node)
{
    static const char *const names[] = {"password",    "passphrase", "secret",
                                        "private-key", "auth-key",   "privacy-key"};
    if (((const struct lysc_node_leaf *)node)->type->basetype != LY_TYPE_STRING)
        return false;
    for (size_t i = 0; i < COUNT(names); i++)
        if (ends_with(node->name, names[i]))
            return true;
    return false;
}

/*
 * A node is secret if it has nacm:default-deny-all, which libyang passes down to all descendants.
 * There are two exceptions. On the NACM container, that extension only hides the access rules. On
 * an RPC or action, it only restricts who may call it.
 */
bool place_is_secret(const struct lysc_node *node)
{
    const struct lysc_node *origin = node;
    if (node->nodetype == LYS_CONTAINER)
        return false;
    if (node->nodetype & LYD_NODE_TERM && is_called_secret(node))
        return true;
    while (origin->parent &&
           (is_marked(origin->parent) || origin->parent->nodetype & (LYS_INPUT | LYS_OUTPUT)))
        origin = origin->parent;
    return is_marked(node) && !place_is_operation(origin) &&
           strcmp(origin->module->name, "ietf-netconf-acm") != 0;
}
