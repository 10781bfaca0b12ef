/*
 * Sample types, from which the agent takes libyang's type plugins for use on other types. The
 * samples are leaves of a small module in a separate libyang context. A plugin's functions are
 * constant and belong to libyang, so they stay valid after the samples are freed.
 */
#ifndef NORIA_DATASTORE_SAMPLE_H
#define NORIA_DATASTORE_SAMPLE_H

#include <libyang/libyang.h>

#include "base/outcome.h"

struct modules;

/** The sample types. Zero-initialise the struct, and free its contents with sample_free(). */
struct sample {
    struct ly_ctx *ctx;      /**< Owned. */
    struct lysc_type *xpath; /**< yang:xpath1.0. All three types belong to `ctx`. */
    struct lysc_type *ipv4;  /**< inet:ipv4-address-no-zone. */
    struct lysc_type *ipv6;  /**< inet:ipv6-address-no-zone. */
    struct lysc_type *any;   /**< A union. */
};

/**
 * Create the sample types.
 * @param search A NULL-terminated array of folders with YANG modules.
 * @param files The module files to try first (modules.h). If NULL, only the folders are searched.
 */
enum outcome sample_make(const char *const *search, struct modules *files, struct sample *sample,
                         struct error *err);

/** Free the sample types and their context. */
void sample_free(struct sample *sample);

#endif
