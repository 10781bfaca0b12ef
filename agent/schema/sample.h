/*
 * Gives access to some of libyang's built-in type plugins, so that the agent can use them on other
 * types. The plugins are taken from sample leaves, which a small module in a separate libyang
 * context defines. A plugin's functions are constant and belong to libyang, so they stay valid
 * after the samples are freed.
 */
#ifndef NORIA_DATASTORE_SAMPLE_H
#define NORIA_DATASTORE_SAMPLE_H

#include <libyang/libyang.h>

#include "base/outcome.h"

struct modules;

/**
 * YANG types whose libyang plugins the agent reuses. All types belong to `ctx`. Zero-initialise the
 * struct, and free its contents with sample_free().
 */
struct sample {
    struct ly_ctx *ctx;      /**< Owned. */
    struct lysc_type *xpath; /**< yang:xpath1.0. */
    struct lysc_type *ipv4;  /**< inet:ipv4-address-no-zone. */
    struct lysc_type *ipv6;  /**< inet:ipv6-address-no-zone. */
    struct lysc_type *any;   /**< A union type. */
};

/**
 * Create the sample YANG types whose libyang plugins the agent reuses.
 * @param search A NULL-terminated array of folders with YANG modules.
 * @param files The module files to try first (modules.h). If NULL, only the folders are searched.
 */
enum outcome sample_make(const char *const *search, struct modules *files, struct sample *sample,
                         struct error *err);

/** Free the sample types and their context. */
void sample_free(struct sample *sample);

#endif
