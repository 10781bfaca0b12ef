/*
 * Turning a CIB into configuration: for the adoption of a running cluster, and for noria-import.
 * Each has its own way to make nodes of the tree, and to tell what the model does not have.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_READ_H
#define NORIA_CLUSTER_PACEMAKER_CIB_READ_H

#include <libxml/tree.h>
#include <libyang/libyang.h>
#include <stdbool.h>

/** The most keys that a list has. */
#define CIB_KEYS 3

/** Where configuration goes. The element of each call is what it is made of. */
struct cib_sink {
    void *arg;
    /** The configuration is for the cluster itself, whose orders are no part of it. */
    bool adopts;
    /**
     * Make an entry of a list, or a container.
     * @param keys The entry's keys, then NULL; all NULL for a container.
     * @return NULL if there is such an entry, or the keys are wrong; that is told.
     */
    struct lyd_node *(*entry)(void *arg, const xmlNode *element, struct lyd_node *parent,
                              const char *name, const char *const keys[CIB_KEYS]);
    /** Set a leaf, or add to a leaf-list. @return false if the value is wrong; that is reported. */
    bool (*leaf)(void *arg, const xmlNode *element, struct lyd_node *parent, const char *name,
                 const char *value, bool secret);
    /** Something is left out. No secret is in the text. */
    void (*left)(void *arg, const xmlNode *element, const char *text);
};

/**
 * Read a configuration.
 * @param configuration The element of this name; its members '_private' are used.
 * @param top The container of the cluster.
 */
void cib_read(const struct cib_sink *sink, const xmlNode *configuration, struct lyd_node *top);

/** Whether a parameter of this name holds a secret. */
bool cib_is_secret(const char *name);

#endif
