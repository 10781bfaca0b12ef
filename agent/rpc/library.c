/*
 * The YANG library (RFC 8525), and the content-id that names it.
 *
 * libyang's own content-id counts what its context has seen. Ours is a hash of what the library
 * says and of the modules' texts: it stays after a restart, so that a client which knows the
 * modules need not read them again, and changes with a module whose revision stays.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/rpc/reading.h"

/* FNV-1a; the end of the string counts, too. */
static uint64_t hash_string(uint64_t hash, const char *string)
{
    do {
        hash = (hash ^ (unsigned char)*string) * UINT64_C(0x100000001b3);
    } while (*string++);
    return hash;
}

static uint64_t hash_module(uint64_t hash, const struct lys_module *module)
{
    const struct lysp_feature *feature = NULL;
    uint32_t index = 0;
    hash = hash_string(hash, module->name);
    hash = hash_string(hash, module->revision ? module->revision : "");
    hash = hash_string(hash, module->implemented ? "implemented" : "imported");
    while ((feature = lysp_feature_next(feature, module->parsed, &index)))
        if (feature->flags & LYS_FENABLED)
            hash = hash_string(hash, feature->name);
    for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(module->deviated_by); i++)
        hash = hash_string(hash, module->deviated_by[i]->name);
    return hash;
}

/* What has a schema here; it is the same for all. */
static const char *const datastores[] = {"running", "candidate", "startup", "intended",
                                         "operational"};
#define DATASTORES COUNT(datastores)

char *library_content_id(void *agent)
{
    const struct schema *schema = ((struct agent *)agent)->schema;
    const struct lys_module *module;
    uint64_t hash = hash_string(UINT64_C(0xcbf29ce484222325), schema->fingerprint);
    uint32_t index = 0;
    while ((module = ly_ctx_get_module_iter(schema->ctx, &index)))
        hash = hash_module(hash, module);
    for (size_t i = 0; i < DATASTORES; i++)
        hash = hash_string(hash, datastores[i]);
    return xformat("%016" PRIx64, hash);
}

/* libyang knows of the modules alone. */
static bool add_datastores(struct lyd_node *tree)
{
    bool good = true;
    for (size_t i = 0; i < DATASTORES && good; i++) {
        char path[128];
        snprintf(path, sizeof(path),
                 "/ietf-yang-library:yang-library/datastore[name='ietf-datastores:%s']/schema",
                 datastores[i]);
        good = !lyd_new_path(tree, NULL, path, "complete", LYD_NEW_PATH_UPDATE, NULL);
    }
    return good;
}

enum outcome library_read(struct rpc *rpc, struct lyd_node **tree)
{
    struct ly_ctx *ctx = rpc->agent->schema->ctx;
    AUTO_FREE char *id = library_content_id(rpc->agent);
    if (ly_ctx_get_yanglib_data(ctx, tree, "%s", id)) {
        *tree = NULL;
        ly_err_clean(ctx, NULL);
        return fail(&rpc->error, TAG_OPERATION_FAILED, NULL, "The YANG library cannot be made.");
    }
    *tree = lyd_first_sibling(*tree);
    return add_datastores(*tree) ? DONE : fail_memory(&rpc->error);
}
