/*
 * The agent's YANG modules: what the agent has, and where their texts are.
 */
#ifndef NORIA_CLIENT_MODULES_H
#define NORIA_CLIENT_MODULES_H

#include <libyang/libyang.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/outcome.h"

/** One module of the agent. */
struct module {
    char *name, *revision; /**< The revision is "" if the module has none. */
    char **features;       /**< Those that are on; ended by NULL. */
    bool implemented;      /**< false: others import it. */
    char *text;            /**< As YANG; NULL: not found yet. */
};

/** Those of an agent. Zero-initialise it; end it with module_list_free(). */
struct module_list {
    struct module *list;
    size_t count;
    char *id; /**< Changes with any of them, also under the same revision; NULL: not known. */
};

/** Read the list. @param library What <get> says of ietf-yang-library's modules-state. */
enum outcome module_list_read(const struct lyd_node *library, struct module_list *modules,
                              struct error *err);

/**
 * Find the text of a module: a standard one in the installed folders, any other one in the cache.
 * @param id Of the list that has it; NULL: the cache is not looked into.
 * @return Whether it is there.
 */
bool module_find(struct module *module, const char *id);

/**
 * Give a module its text, and put it into the cache if that can be written.
 * @param id Of the list that has it; NULL: it is not kept.
 * @param text Copied.
 */
void module_keep(struct module *module, const char *id, const char *text);

/** Which modules a line needs, by the name of a node that it begins with; the fewest first. */
enum module_choice {
    MODULES_DEFINING, /**< Those with a container or a list of this name. */
    MODULES_NAMING,   /**< All that have the name in their text: they may add to the node. */
    MODULES_ALL,
};

/**
 * Load modules, of which each has its text, into a context, with their features.
 * @param name NULL with MODULES_ALL.
 */
enum outcome module_list_load(struct module_list *modules, struct ly_ctx *ctx,
                              enum module_choice choice, const char *name, struct error *err);

void module_list_free(struct module_list *modules);

#endif
