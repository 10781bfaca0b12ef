#include "agent/metrics/noria-history/file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/string_match.h"
#include "base/text.h"

#define PATH_SIZE 4096
#define DEFINITION_SIZE 64
#define HEARTBEAT_LEAST 120 /* the minimum heartbeat: the seconds allowed between two samples */

/* Whether an archive stores maxima as well as averages. The third and later archives do. */
static bool has_highest(size_t archive)
{
    return archive >= 2;
}

static void add_archive(struct text *layout, const char *function, unsigned long steps,
                        unsigned long rows)
{
    text_printf(layout, " %s:%lu:%lu", function, steps, rows);
}

/* Describe the layout that a file should have, as a text for comparison. */
static void wanted_layout(struct text *layout, const struct store_options *options,
                          char (*metrics)[METRIC_NAME_SIZE], size_t count)
{
    unsigned step = options->archives[0].resolution;
    text_printf(layout, "%u", step);
    for (size_t i = 0; i < count; i++)
        text_printf(layout, " %s", metrics[i]);
    for (size_t i = 0; i < options->archive_count; i++) {
        const struct archive *archive = &options->archives[i];
        add_archive(layout, "AVERAGE", archive->resolution / step, archive->rows);
        if (has_highest(i))
            add_archive(layout, "MAX", archive->resolution / step, archive->rows);
    }
}

/*
 * Describe a file's actual layout in the form of wanted_layout(). This relies on RRDtool listing
 * the items in the order of the file.
 */
static void found_layout(struct text *layout, const rrd_info_t *info, time_t *last)
{
    const char *function = "";
    unsigned long rows = 0;
    for (; info; info = info->next) {
        const char *key = info->key, *member = strchr(key, '.');
        if (!strcmp(key, "step")) {
            text_printf(layout, "%lu", info->value.u_cnt);
        } else if (!strcmp(key, "last_update")) {
            *last = (time_t)info->value.u_cnt;
        } else if (starts_with(key, "ds[") && same_string(member, ".index")) {
            text_add_string(layout, " ");
            text_add(layout, key + 3, (size_t)(member - key) - 4);
        } else if (starts_with(key, "rra[") && same_string(member, ".cf")) {
            function = info->value.u_str;
        } else if (starts_with(key, "rra[") && same_string(member, ".rows")) {
            rows = info->value.u_cnt;
        } else if (starts_with(key, "rra[") && same_string(member, ".pdp_per_row")) {
            add_archive(layout, function, info->value.u_cnt, rows);
        }
    }
}

enum file_state file_look(const char *path, const struct store_options *options,
                          char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t *last)
{
    CLEANUP(text_free) struct text wanted = {0};
    CLEANUP(text_free) struct text found = {0};
    if (access(path, F_OK))
        return FILE_MISSING;
    rrd_clear_error();
    rrd_info_t *info = rrd_info_r(path);
    if (!info)
        return FILE_DAMAGED;
    wanted_layout(&wanted, options, metrics, count);
    found_layout(&found, info, last);
    rrd_info_free(info);
    return same_string(wanted.data, found.data) ? FILE_FITS : FILE_DIFFERS;
}

const char *file_make(const char *path, const struct store_options *options,
                      char (*metrics)[METRIC_NAME_SIZE], size_t count, time_t last,
                      const char *source)
{
    char texts[METRICS_MAX + 2 * ARCHIVES_MAX][DEFINITION_SIZE], temporary[PATH_SIZE];
    const char *definitions[METRICS_MAX + 2 * ARCHIVES_MAX], *sources[] = {source, NULL};
    unsigned step = options->archives[0].resolution;
    unsigned patience = 4 * step > HEARTBEAT_LEAST ? 4 * step : HEARTBEAT_LEAST;
    int made = 0;
    for (size_t i = 0; i < count; i++)
        snprintf(texts[made++], DEFINITION_SIZE, "DS:%s:GAUGE:%u:U:U", metrics[i], patience);
    for (size_t i = 0; i < options->archive_count; i++) {
        const struct archive *archive = &options->archives[i];
        for (int highest = 0; highest <= has_highest(i); highest++)
            snprintf(texts[made++], DEFINITION_SIZE, "RRA:%s:0.5:%u:%u",
                     highest ? "MAX" : "AVERAGE", archive->resolution / step, archive->rows);
    }
    for (int i = 0; i < made; i++)
        definitions[i] = texts[i];
    snprintf(temporary, sizeof(temporary), "%s.new", path);
    rrd_clear_error();
    if (rrd_create_r2(temporary, step, last, 0, source ? sources : NULL, NULL, made, definitions) ||
        rename(temporary, path)) {
        if (!rrd_test_error()) /* librrd does not explain a full disk */
            rrd_set_error("%s cannot be made: %s", path, strerror(errno));
        unlink(temporary);
        return rrd_get_error();
    }
    return NULL;
}
