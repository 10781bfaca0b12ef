/*
 * The rpcs backup and restore of the module noria-agent.
 */
#include <inttypes.h>
#include <libyang/plugins_types.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/backup/folder.h"
#include "agent/backup/restore.h"
#include "agent/datastore/stored.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/schema/libyang.h"
#include "base/clock.h"
#include "base/log.h"

/*
 * Allow only root to make or restore a backup. Access rules cannot grant this safely, because a
 * backup contains the private keys, and a restore replaces all access rules.
 */
static enum outcome check_asker(struct rpc *rpc)
{
    if (rpc->origin.recovery)
        return DONE;
    return refuse(
        &rpc->error, TAG_ACCESS_DENIED, NULL,
        "Only root on the node itself can make or restore a backup: it holds private keys.");
}

enum outcome rpc_backup(struct rpc *rpc)
{
    CLEANUP(backup_clear) struct backup backup = {0};
    AUTO_FREE char *data = NULL;
    size_t size = 0;
    enum outcome outcome = check_asker(rpc);
    if (outcome == DONE)
        outcome = backup_collect(rpc->agent->options.state_dir, &backup, &rpc->error);
    if (outcome == DONE)
        outcome = backup_write(&backup, &data, &size, &rpc->error);
    if (outcome == DONE && (lyd_dup_single(rpc->request, NULL, 0, &rpc->output) ||
                            lyd_new_term_bin(rpc->output, NULL, "file", data, size, 1, NULL) ||
                            (backup_find(&backup, STORED_CONFIRM) &&
                             lyd_new_term(rpc->output, NULL, "unconfirmed", "", 1, NULL))))
        outcome = fail_memory(&rpc->error);
    if (outcome == DONE)
        log_notice(AREA_AGENT, "%s has made a backup", rpc->origin.user);
    return outcome;
}

/* Print the backup's configuration as XML into rpc->data. */
static enum outcome print(struct rpc *rpc, const struct restore *restore)
{
    struct reading reading = {0};
    enum outcome outcome = filter_read(rpc->agent->schema, NULL, "", rpc->session->server->bare,
                                       &reading.filter, &rpc->error);
    reading.view.defaults = reading.filter.defaults = LYD_PRINT_WD_EXPLICIT;
    if (outcome == DONE)
        outcome = reading_snapshot(rpc, &reading, restore->snapshot);
    filter_free(&reading.filter);
    return outcome;
}

/* Describe the backup in the rpc's output, so that the client can decide whether to restore it. */
static enum outcome describe(struct rpc *rpc, const struct restore *restore)
{
    const struct backup_file *id = backup_find(&restore->backup, "snmp/engine-id");
    char made[CLOCK_TEXT_SIZE], revision[24], engine[3 * 32 + 1] = "";
    clock_text(restore->backup.time % (INT64_MAX / 1000000000) * 1000000000, made);
    snprintf(revision, sizeof(revision), "%" PRIu64, restore->snapshot->revision);
    for (size_t i = 0; id && i < id->size && i < 32; i++)
        snprintf(engine + 3 * i, 4, ":%02x", (unsigned char)id->data[i]);
    const char *const leaves[][2] = {{"host", restore->backup.host},
                                     {"made", made},
                                     {"revision", revision},
                                     {"engine-id", engine + (*engine != '\0')},
                                     {"in-group", restore->in_group ? "true" : "false"}};
    bool good = !lyd_dup_single(rpc->request, NULL, 0, &rpc->output);
    for (size_t i = 0; good && i < COUNT(leaves); i++)
        good = !lyd_new_term(rpc->output, NULL, leaves[i][0], leaves[i][1], 1, NULL);
    if (!good || libyang_add_any(rpc->output, "configuration", rpc->data, LYD_ANYDATA_XML))
        return fail_memory(&rpc->error);
    rpc->data = NULL; /* the output node has taken it over */
    return DONE;
}

static enum outcome finish(struct rpc *rpc, struct restore *restore)
{
    const struct schema *schema = rpc->agent->schema;
    struct lyd_node *config = NULL;
    enum outcome outcome =
        lyd_parse_data_mem(schema->ctx, rpc->data ? rpc->data : "", LYD_XML,
                           LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, &config)
            ? schema_refuse(schema, NULL, &rpc->error, "The configuration cannot be read.")
            : restore_finish(restore, &rpc->origin, config, !rpc_parameter(rpc, "force"),
                             &rpc->error);
    lyd_free_all(config);
    free(rpc->data);
    rpc->data = NULL;
    return outcome;
}

enum outcome rpc_restore(struct rpc *rpc)
{
    const struct lyd_node_term *file = (const struct lyd_node_term *)rpc_parameter(rpc, "file");
    const struct lyd_value_binary *bytes;
    struct restore restore = {0};
    enum outcome outcome = check_asker(rpc);
    if (outcome != DONE)
        return outcome;
    if (!file)
        return rpc_refuse(rpc, TAG_MISSING_ELEMENT, "file",
                          "The operation lacks its element file.");
    LYD_VALUE_GET(&file->value, bytes);
    outcome = restore_begin(&restore, rpc->agent, bytes->data, bytes->size, &rpc->error);
    if (outcome == DONE && !rpc_parameter(rpc, "force"))
        outcome = restore_check_group(&restore, &rpc->error);
    if (outcome == DONE)
        outcome = print(rpc, &restore);
    if (outcome == DONE)
        outcome = rpc_parameter(rpc, "test-only") ? describe(rpc, &restore) : finish(rpc, &restore);
    restore_end(&restore);
    return outcome;
}
