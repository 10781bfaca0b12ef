#include "agent/netconf/operations/rpc_namespace.h"

#include <stdio.h>
#include <string.h>

#include "agent/netconf/operations/rpc.h"
#include "agent/rpc/selection/elements.h"
#include "base/cleanup_tree.h"
#include "base/xml_scan.h"

/*
 * The XML prefix for elements whose namespace is corrected. Using a prefix leaves the default
 * namespace unchanged for their children.
 */
#define PREFIX "noria-corrected"

#define SPACES " \t\r\n"

/*
 * The maximum size of a request that is checked for wrong namespaces. Longer requests are edits,
 * which are not worth parsing a second time.
 */
#define MESSAGE_MAX 65536

/* Room for a module's prefix with the text around it. */
#define PREFIX_SIZE 64

#define PRIVATE_CANDIDATE "urn:ietf:params:xml:ns:yang:ietf-netconf-private-candidate"

enum depth { AT_RPC, AT_OPERATION, AT_PARAMETER, AT_DATASTORE };

struct correction {
    const struct lyd_node *element; /* The operation's element, parsed without a schema. */
    /* The schema node of the rpc that the client most likely means. */
    const struct lysc_node *operation;
    bool moved[AT_DATASTORE + 1]; /* Whether the open element of each depth is corrected. */
    bool any;
    struct text text;
};

static const char *namespace_of(const struct lyd_node *element)
{
    const char *space = element->schema ? element->schema->module->ns
                                        : ((const struct lyd_node_opaq *)element)->name.module_ns;
    return space ? space : "";
}

static bool is_in_base(const struct lyd_node *element)
{
    return !strcmp(namespace_of(element), NETCONF_BASE);
}

/*
 * Return the rpc with the element's namespace and name. For an element in the base namespace, fall
 * back to an rpc of that name in any module, if there is only one.
 */
static const struct lysc_node *find_operation(const struct ly_ctx *ctx,
                                              const struct lyd_node *element)
{
    const struct lysc_node *found = NULL;
    const struct lys_module *module;
    uint32_t index = 0;
    size_t count = 0;
    while ((module = ly_ctx_get_module_iter(ctx, &index))) {
        const struct lysc_node *rpc =
            module->implemented ? lys_find_child(NULL, module, LYD_NAME(element), 0, LYS_RPC, 0)
                                : NULL;
        if (rpc && !strcmp(module->ns, namespace_of(element)))
            return rpc;
        found = rpc ? rpc : found;
        count += rpc != NULL;
    }
    return count == 1 && is_in_base(element) ? found : NULL;
}

/*
 * Return the parsed element for a start tag if it is the operation or one of its parameters,
 * otherwise NULL.
 */
static const struct lyd_node *element_of(const struct correction *correction, size_t depth,
                                         const char *tag, const char *end)
{
    const struct lysc_node *operation = correction->operation;
    if (depth != AT_PARAMETER)
        return depth == AT_OPERATION ? correction->element : NULL;
    for (const struct lyd_node *at = lyd_child(correction->element); at; at = at->next)
        if (xml_is_named(tag, end, LYD_NAME(at)))
            return lys_find_child(operation, operation->module, LYD_NAME(at), 0, 0, 0) ? at : NULL;
    return NULL;
}

static bool is_bare_format(const struct correction *correction, const struct lyd_node *element)
{
    const char *value = lyd_get_value(element);
    return !strcmp(correction->operation->name, "get-schema") &&
           !strcmp(LYD_NAME(element), "format") && value && *value && !strchr(value, ':');
}

/*
 * Whether the tag is a <candidate> in the base namespace, used as the target of delete-config. RFC
 * 6241 does not allow that target, which belongs to the namespace of private candidates. Clients
 * nevertheless write it in the base namespace, as they do in other operations.
 */
static bool is_deleted_candidate(const struct correction *correction, size_t depth, const char *tag,
                                 const char *end)
{
    const struct lyd_node *target = lyd_child(lyd_child(correction->element));
    return depth == AT_DATASTORE && !strcmp(correction->operation->name, "delete-config") &&
           xml_is_named(tag, end, "candidate") && target && is_in_base(target);
}

/* Append a tag's name with our prefix, and return the position after the name in the input. */
static const char *add_name(struct correction *correction, const char *name)
{
    const char *end = name + strcspn(name, SPACES "/>");
    const char *colon = memchr(name, ':', (size_t)(end - name));
    name = colon ? colon + 1 : name;
    text_add_string(&correction->text, PREFIX ":");
    text_add(&correction->text, name, (size_t)(end - name));
    return end;
}

static void add_start_tag(struct correction *correction, size_t depth, const char *tag,
                          const char *end, bool empty)
{
    struct text *text = &correction->text;
    const char *space = correction->operation->module->ns;
    const struct lyd_node *element = element_of(correction, depth, tag, end);
    bool format = element && !empty && is_bare_format(correction, element);
    bool moved = format || (element && is_in_base(element) && strcmp(space, NETCONF_BASE) != 0);
    if (is_deleted_candidate(correction, depth, tag, end)) {
        moved = true;
        space = PRIVATE_CANDIDATE;
    }
    if (depth <= AT_DATASTORE)
        correction->moved[depth] = moved;
    if (moved) {
        correction->any = true;
        text_add_string(text, "<");
        tag = add_name(correction, tag + 1);
        text_printf(text, " xmlns:" PREFIX "=\"%s\"", space);
    }
    text_add(text, tag, (size_t)(end - tag));
    if (format)
        text_add_string(text, PREFIX ":");
}

static void add_end_tag(struct correction *correction, size_t depth, const char *tag,
                        const char *end)
{
    if (depth <= AT_DATASTORE && correction->moved[depth]) {
        text_add_string(&correction->text, "</");
        tag = add_name(correction, tag + 2);
    }
    text_add(&correction->text, tag, (size_t)(end - tag));
}

/* Copy a well-formed message, tag by tag. */
static void copy_message(struct correction *correction, const char *at, const char *end)
{
    const char *tag;
    size_t depth = AT_RPC;
    while ((tag = memchr(at, '<', (size_t)(end - at))) && end - tag > 1) {
        struct xml_tag found = {0};
        const char *other = xml_behind_other(tag, end);
        text_add(&correction->text, at, (size_t)(tag - at));
        at = other ? other : xml_behind_tag(tag, end, &found);
        if (!other) {
            add_start_tag(correction, depth, tag, at, found.empty);
            depth += !found.empty;
        } else if (tag[1] == '/' && depth) {
            add_end_tag(correction, --depth, tag, at);
        } else {
            text_add(&correction->text, tag, (size_t)(at - tag));
        }
    }
}

char *rpc_correct_namespaces(const struct ly_ctx *ctx, const struct ly_ctx *bare,
                             const struct text *message)
{
    struct correction correction = {.text.may_fail = true};
    AUTO_TREE struct lyd_node *tree = NULL;
    if (message->length <= MESSAGE_MAX && elements_read(bare, message->data, &tree))
        correction.element = lyd_child(tree);
    if (correction.element && !correction.element->next)
        correction.operation = find_operation(ctx, correction.element);
    if (correction.operation)
        copy_message(&correction, message->data, message->data + message->length);
    char *corrected = correction.any ? text_take(&correction.text) : NULL;
    text_free(&correction.text);
    return corrected;
}

/* Whether a value begins with a prefix, and its own tag lacks the declaration. */
static bool lacks_declaration(const struct text *message, const char *prefix,
                              const char *declaration)
{
    const char *at = message->data, *end = at + message->length, *value;
    char begin[PREFIX_SIZE];
    snprintf(begin, sizeof(begin), ">%s:", prefix);
    for (; (value = memmem(at, (size_t)(end - at), begin, strlen(begin))); at = value + 1) {
        const char *tag = memrchr(at, '<', (size_t)(value - at));
        if (tag && !memmem(tag, (size_t)(value - tag), declaration, strlen(declaration)))
            return true;
    }
    return false;
}

bool rpc_declare_prefixes(const struct ly_ctx *ctx, const struct text *message,
                          struct text *declared)
{
    const char *end = message->data + message->length, *root = xml_first_tag(message->data, end);
    struct xml_tag found = {0};
    const char *behind = root ? xml_behind_tag(root, end, &found) : NULL;
    const struct lys_module *module;
    uint32_t index = 0;
    if (!found.whole || found.empty)
        return false;
    while ((module = ly_ctx_get_module_iter(ctx, &index))) {
        char declaration[PREFIX_SIZE];
        snprintf(declaration, sizeof(declaration), "xmlns:%s", module->prefix);
        if (!module->implemented || !module->identities ||
            memmem(root, (size_t)(behind - root), declaration, strlen(declaration)) ||
            (declared->length && strstr(declared->data + (root - message->data), declaration)) ||
            !lacks_declaration(message, module->prefix, declaration))
            continue;
        if (!declared->length)
            text_add(declared, message->data, (size_t)(behind - 1 - message->data));
        text_printf(declared, " %s=\"%s\"", declaration, module->ns);
    }
    if (declared->length)
        text_add(declared, behind - 1, (size_t)(end - behind + 1));
    if (declared->failed)
        text_free(declared);
    return declared->length > 0;
}
