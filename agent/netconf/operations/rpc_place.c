/*
 * What <source> and <target> name: a datastore, an inline <config>, or a URL.
 */
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/schema/libyang_fields.h"
#include "agent/transaction/url.h"
#include "base/string_match.h"

static bool find_datastore(const char *name, enum datastore *datastore)
{
    static const char *const names[] = {[DATASTORE_RUNNING] = "running",
                                        [DATASTORE_CANDIDATE] = "candidate",
                                        [DATASTORE_STARTUP] = "startup"};
    const int index = string_index(name, names, COUNT(names));
    if (index >= 0)
        *datastore = (enum datastore)index;
    return index >= 0;
}

enum outcome rpc_refuse_datastore(struct rpc *rpc, const struct lyd_node *leaf, const char *good)
{
    return rpc_refuse(rpc, TAG_INVALID_VALUE, LYD_NAME(leaf),
                      "The datastore %s is not to be had here: use %s.", lyd_get_value(leaf), good);
}

enum outcome rpc_datastore_named(struct rpc *rpc, const struct lyd_node *leaf, const char *good,
                                 enum datastore *datastore)
{
    if (find_datastore(after_prefix(lyd_get_value(leaf), "ietf-datastores:"), datastore))
        return DONE;
    return rpc_refuse_datastore(rpc, leaf, good);
}

enum outcome rpc_place(struct rpc *rpc, const char *parameter, struct rpc_place *place)
{
    const struct lyd_node *node = rpc_parameter(rpc, parameter);
    const struct lyd_node *choice = node ? lyd_child(node) : NULL;
    *place = (struct rpc_place){0};
    if (!choice)
        return rpc_refuse(rpc, TAG_MISSING_ELEMENT, parameter,
                          "The operation lacks the datastore in its %s.", parameter);
    if (choice->next)
        return rpc_refuse(rpc, TAG_BAD_ELEMENT, parameter,
                          "The %s names more than one datastore: name one.", parameter);
    if (find_datastore(LYD_NAME(choice), &place->datastore))
        place->is_datastore = true;
    else if (!strcmp(LYD_NAME(choice), "datastore")) {
        place->is_datastore = true;
        return rpc_datastore_named(rpc, choice, "running, candidate or startup", &place->datastore);
    } else if (!strcmp(LYD_NAME(choice), "config"))
        place->config = choice;
    else if (!strcmp(LYD_NAME(choice), "url"))
        place->url = lyd_get_value(choice);
    else
        return rpc_refuse(rpc, TAG_OPERATION_NOT_SUPPORTED, LYD_NAME(choice),
                          "There is no %s here: use running, candidate or startup.",
                          LYD_NAME(choice));
    return DONE;
}

enum outcome rpc_datastore(struct rpc *rpc, const char *parameter, enum datastore *datastore,
                           const struct lyd_node **inline_config)
{
    struct rpc_place place;
    enum outcome outcome = rpc_place(rpc, parameter, &place);
    if (outcome != DONE)
        return outcome;
    if (place.url || (place.config && !inline_config))
        return rpc_refuse(rpc, TAG_BAD_ELEMENT, parameter,
                          "The %s of this operation must be a datastore.", parameter);
    *datastore = place.datastore;
    if (inline_config)
        *inline_config = place.config;
    return DONE;
}

enum outcome rpc_inline(struct rpc *rpc, const struct lyd_node *config, struct lyd_node **data)
{
    const char *attribute = link_look(rpc->session->link)->edits;
    if (attribute)
        return edit_refuse_bare(attribute, &rpc->error);
    if (libyang_any_place(config)) {
        *data = libyang_any_tree(config);
        return DONE;
    }
    return rpc_refuse(rpc, TAG_INVALID_VALUE, "config",
                      "The element config must hold elements, not text.");
}

enum outcome rpc_place_config(struct rpc *rpc, const struct rpc_place *place,
                              struct lyd_node **owner, struct lyd_node **data)
{
    *owner = NULL;
    *data = NULL;
    if (place->config)
        return rpc_inline(rpc, place->config, data);
    return url_read(rpc->agent, place->url, owner, data, &rpc->error);
}
