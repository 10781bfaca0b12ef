/*
 * Finds, makes and frees probes, and the settings that they share.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/pem_file.h"
#include "backends/health/probe_internal.h"
#include "backends/health/tls_files.h"
#include "backends/health/virtual_way.h"
#include "base/text.h"

static bool by_way(const struct probe_wish *wish)
{
    return wish->target.toward.any.sa_family != AF_UNSPEC;
}

/* Whether each real server of each virtual server has its own probe. */
static bool has_names(const struct probe_wish *wish)
{
    return wish->checker->alone || by_way(wish);
}

/* -- Settings ---------------------------------------------------------------------------------- */

/*
 * Write all that tells some settings from others. The key has zero bytes inside. It begins with the
 * XML of the check, which the names follow.
 */
static void write_key(struct text *key, const struct probe_wish *wish)
{
    const struct check_target *target = &wish->target;
    const uint64_t numbers[] = {target->mark, wish->tunnel, wish->timing.interval,
                                wish->timing.timeout, wish->timing.retry};
    const char *names[PROBE_NAMES] = {wish->server, wish->server_port, wish->virtual_name,
                                      wish->virtual_address, wish->virtual_port};
    text_add(key, wish->xml, strlen(wish->xml) + 1);
    for (size_t i = 0; i < PROBE_NAMES && has_names(wish); i++)
        text_add(key, names[i], strlen(names[i]) + 1);
    text_add(key, (const char *)numbers, sizeof(numbers));
    text_add(key, (const char *)&target->source, socket_address_size(&target->source));
    text_add(key, target->interface, strlen(target->interface) + 1);
}

static bool has_key(const void *thing, const void *wanted)
{
    const struct probe_settings *settings = thing;
    const struct text *key = wanted;
    return settings->key_size == key->length && !memcmp(settings->key, key->data, key->length);
}

static struct probe_settings *new_settings(struct health_engine *engine,
                                           const struct probe_wish *wish, const struct text *key)
{
    struct probe_settings *settings = xcalloc(1, sizeof(*settings) + key->length);
    settings->engine = engine;
    settings->checker = wish->checker;
    settings->target = wish->target;
    settings->timing = wish->timing;
    settings->key_size = key->length;
    const char *text = settings->xml = memcpy(settings->key, key->data, key->length);
    for (size_t i = 0; i < PROBE_NAMES && has_names(wish); i++) {
        text += strlen(text) + 1;
        settings->names[i] = text;
    }
    return settings;
}

/* Return a new reference. */
static struct probe_settings *acquire_settings(struct health_engine *engine,
                                               const struct probe_wish *wish)
{
    CLEANUP(text_free) struct text key = {0};
    write_key(&key, wish);
    const uint64_t hash = hash_bytes(0, key.data, key.length);
    struct probe_settings *settings = hash_table_find(&engine->probe_settings, hash, has_key, &key);
    if (!settings) {
        settings = new_settings(engine, wish, &key);
        hash_table_add(&engine->probe_settings, &settings->link, hash);
    }
    settings->refs++;
    return settings;
}

static void release_settings(struct probe_settings *settings)
{
    if (--settings->refs)
        return;
    hash_table_remove(&settings->engine->probe_settings, &settings->link);
    free(settings);
}

/* -- Probes ------------------------------------------------------------------------------------ */

/* What tells one probe from another. */
struct probe_key {
    const struct probe_settings *settings;
    const union socket_address *address;
};

static bool is_probe(const void *thing, const void *wanted)
{
    const struct health_probe *probe = thing;
    const struct probe_key *key = wanted;
    return probe->settings == key->settings &&
           !memcmp(&probe->address, key->address, socket_address_size(key->address));
}

static void free_probe(struct health_probe *probe)
{
    struct probe_run *run = probe->run;
    if (run) {
        if (run->job.parameters)
            run->job.checker->free_parameters(run->job.parameters);
        credentials_free(run->job.secrets);
        virtual_way_free(run->way);
        tls_files_free(run->files);
        lyd_free_all(run->config);
        free(run);
    }
    health_child_remove(&probe->child);
    release_settings(probe->settings);
    free(probe->status.latency);
    free(probe->status.error);
    free(probe);
}

/*
 * A new check whose library is not installed is refused. One that was stored is kept: its runs say
 * what is missing, and all else is checked.
 */
static enum outcome need_library(const struct health_engine *engine, const struct probe_wish *wish,
                                 struct error *err)
{
    char missing[CHECK_ERROR_SIZE];
    if (!engine->begun || probe_has_library(wish->checker, missing))
        return DONE;
    AUTO_FREE char *path = lyd_path(wish->config, LYD_PATH_STD, NULL, 0);
    return refuse(err, TAG_OPERATION_FAILED, path, "For checks of the type %s, %s.",
                  wish->checker->name, missing);
}

/* Likewise for a file or a user: a mount or a name service that hangs must not prevent a start. */
static enum outcome parse(const struct health_engine *engine, struct probe_run *run,
                          const struct lyd_node *config, struct error *err)
{
    const enum outcome outcome = credentials_parse(&run->job, config, &run->target, err);
    run->unparsed = outcome == REFUSED && !engine->begun && credentials_need_node(config);
    if ((run->unparsed || run->job.secrets) &&
        lyd_dup_single(config, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_PARENTS | LYD_DUP_WITH_FLAGS,
                       &run->config))
        return run->unparsed ? outcome : fail_memory(err);
    if (!run->unparsed)
        return outcome;
    error_clear(err);
    return DONE;
}

/* Check a new probe's configuration, and keep what its runs need of it. */
static enum outcome set_up(struct health_probe *probe, const struct probe_wish *wish,
                           struct error *err)
{
    struct health_engine *engine = probe->settings->engine;
    enum outcome outcome = need_library(engine, wish, err);
    if (outcome != DONE)
        return outcome;
    probe_begin_run(probe);
    struct probe_run *run = probe->run;
    run->files = tls_files_new(wish->config);
    if (run->files && leaf_value(wish->config, "verify"))
        probe->status.needs_certificate = pem_file_path(
            wish->config, leaf_flag(wish->config, "verify") ? PEM_AUTHORITIES : PEM_CERTIFICATE);
    if (wish->checker->parse)
        outcome = parse(engine, run, wish->config, err);
    if (outcome == DONE && by_way(wish))
        outcome = virtual_way_new(engine, wish, &run->way, err);
    if (outcome != DONE)
        return outcome;
    if (!run->unparsed)
        probe_move_to_child(probe, wish->config);
    if (!probe_run_lasts(run)) {
        free(run);
        probe->run = NULL;
    }
    return DONE;
}

enum outcome probe_acquire(struct health_engine *engine, const struct probe_wish *wish,
                           struct health_probe **result, struct error *err)
{
    struct probe_settings *settings = acquire_settings(engine, wish);
    const struct probe_key key = {settings, &wish->target.address};
    const uint64_t hash =
        hash_bytes(settings->link.hash, key.address, socket_address_size(key.address));
    struct health_probe *probe = hash_table_find(&engine->probes, hash, is_probe, &key);
    if (probe) {
        release_settings(settings);
        probe->refs++;
        *result = probe;
        return DONE;
    }
    probe = xcalloc(1, sizeof(*probe));
    probe->settings = settings;
    probe->address = wish->target.address;
    probe->refs = 1;
    probe_init(probe);
    const enum outcome outcome = set_up(probe, wish, err);
    if (outcome != DONE) {
        free_probe(probe);
        return outcome;
    }
    hash_table_add(&engine->probes, &probe->link, hash);
    *result = probe;
    return DONE;
}

struct health_probe *probe_share(struct health_probe *probe)
{
    probe->refs++;
    return probe;
}

void probe_release(struct health_probe *probe)
{
    if (!probe || --probe->refs)
        return;
    hash_table_remove(&probe->settings->engine->probes, &probe->link);
    free_probe(probe);
}
