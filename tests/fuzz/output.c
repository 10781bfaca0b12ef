/*
 * What the engines' programs print, and what their daemons write into files. Byte 0 says which: the
 * table below.
 */
#include "tests/fuzz/fuzz.h"

#include "backends/cluster/heartbeat/agreement.h"
#include "backends/cluster/heartbeat/status.h"
#include "backends/cluster/model/state.h"
#include "backends/cluster/pacemaker/cib_fencing.h"
#include "backends/cluster/pacemaker/cib_order.h"
#include "backends/cluster/pacemaker/corosync_change.h"
#include "backends/cluster/pacemaker/document.h"
#include "backends/cluster/pacemaker/patch.h"
#include "backends/cluster/pacemaker/status.h"
#include "backends/compute/amend.h"
#include "backends/compute/slurm/state.h"
#include "backends/compute/survey.h"
#include "backends/storage/lvm/report.h"
#include "backends/storage/sanlock.h"
#include "backends/volume/drbd/diagnostics.h"
#include "backends/volume/drbd/script.h"
#include "backends/volume/drbd/table.h"
#include "backends/volume/use/mounts.h"
#include "backends/vrrp/keepalived/complaint.h"
#include "backends/vrrp/keepalived/dump.h"
#include "backends/vrrp/keepalived/notice.h"
#include "backends/vrrp/keepalived/record.h"
#include "backends/vrrp/keepalived/version.h"
#include "base/command_line.h"

/* --- keepalived --- */

static void take_line(const char *line, void *arg)
{
    struct vrrp_notice notice;
    if (strlen(line) >= VRRP_LINE_MAX ||
        (vrrp_notice_read(line, &notice) && strlen(notice.name) >= sizeof(notice.name)))
        abort();
}

/* In pieces, as a FIFO has them. */
static void read_notices(char *text, size_t size)
{
    struct vrrp_lines lines = {.length = 0};
    for (size_t at = 0; at < size; at += 7)
        vrrp_lines_take(&lines, text + at, size - at < 7 ? size - at : 7, take_line, NULL);
}

static void take_dumped(const struct vrrp_dumped *dumped, void *arg)
{
    if (!dumped->name)
        abort();
    vrrp_reason_name(vrrp_reason_of(dumped, NULL));
}

static void read_dump(char *text, size_t size)
{
    CLEANUP(vrrp_dump_clear) struct vrrp_dump parsed = {0};
    for (int round = 0; round < 2; round++) { /* The second round finds known text. */
        AUTO_FREE char *copy = memcpy(xcalloc(size + 1, 1), text, size);
        vrrp_dump_read(&parsed, copy, size, take_dumped, NULL);
    }
}

static void take_recorded(enum vrrp_kind kind, const char *name, const char *field,
                          const char *value, void *arg)
{
    if (strlen(name) > VRRP_RECORDED_MAX || strlen(field) > VRRP_RECORDED_MAX ||
        strlen(value) > VRRP_RECORDED_MAX)
        abort();
}

static void read_record(char *text, size_t size)
{
    vrrp_record_read(text, size, take_recorded, NULL);
}

static void read_version(char *text, size_t size)
{
    free(vrrp_version_complaint(text));
}

/* The messages, a form feed, and the configuration. */
static void read_complaints(char *text, size_t size)
{
    struct error error = {0};
    const char *messages = strsep(&text, "\f");
    vrrp_complaints_judge(messages, text ? text : "", &error);
    error_clear(&error);
}

/* --- DRBD, LVM, mounts --- */

static void read_event(char *text, size_t size)
{
    struct drbd_table table = {0};
    struct drbd_event event;
    for (char *line; (line = strsep(&text, "\n"));)
        if (drbd_event_read(line, &event) && drbd_table_take(&table, &event, 1, NULL))
            drbd_table_count(&table, &event, 2);
    drbd_table_clear(&table);
}

static void read_failures(char *text, size_t size)
{
    size_t count;
    struct command_failure *failures = drbd_failures_find(text, &count);
    command_failures_free(failures, count);
    free(drbd_diagnostics(text));
}

static void read_script(char *text, size_t size)
{
    struct drbd_script script;
    drbd_script_read(text, &script);
    for (size_t i = 0; i < script.count; i++)
        if (strncmp(script.commands[i][0], "drbd", 4) != 0 || !script.commands[i][2])
            abort();
    drbd_script_free(&script);
}

static void read_report(char *text, size_t size)
{
    struct lvm_report *report = lvm_report_read(text, 1);
    lvm_group_find(report, "shop");
    lvm_report_unref(report);
    sanlock_lease_read(text, "shop");
}

static void read_mounts(char *text, size_t size)
{
    volume_is_mounted(text, 1, NULL);
    volume_is_mounted(text, 1, "/srv");
}

/* --- Slurm --- */

static void read_nodes(char *text, size_t size)
{
    char *partitions = strstr(text, "PartitionName=");
    struct compute_state *state =
        compute_state_parse(strdup(text), partitions ? strdup(partitions) : NULL, NULL);
    struct compute_state *next = compute_state_parse(strdup(text), NULL, state);
    if (!state || !next || state->node_count != next->node_count)
        abort();
    const struct conf_pool none = {0};
    struct conf_impact impact = {.disk = &none, .wanted = &none};
    compute_survey_job(&impact, text);
    compute_survey_reservation(&impact, text);
    conf_impact_free(&impact);
    compute_state_unref(state);
    compute_state_unref(next);
}

/* A pool is kept for a job on its first node, and what is written is read again. */
static void read_settings(char *text, size_t size)
{
    struct conf_file file = {0};
    struct conf_pool pool = {0}, none = {0}, again = {0};
    bool alone = conf_file_read("fuzz", text, &file, NULL) == DONE;
    for (size_t i = 0; alone && i < file.count; i++) /* no file of this machine is opened */
        alone = !conf_is_include(&file.statements[i]);
    if (alone && conf_pool_load("fuzz", text, &pool, NULL) == DONE) {
        struct conf_impact impact = {.disk = &pool, .wanted = &none};
        uint64_t number;
        for (size_t i = 0; i < pool.setting_count; i++) {
            conf_number(pool.settings[i].value, &number);
            conf_minutes(pool.settings[i].value, &number);
        }
        conf_impact_add(&impact, &(struct conf_job){
                                     "1", "p", pool.node_count ? pool.nodes->name : "", "", false});
        conf_impact_end(&impact);
        char *kept = conf_amend(&(struct conf_amendment){.impact = &impact});
        if (conf_can_end_jobs(&pool, &pool) || conf_needs_restart(&pool, &pool))
            abort();
        if (kept)
            conf_pool_load("fuzz", kept, &again, NULL);
        free(kept);
        conf_impact_free(&impact);
    }
    conf_pool_free(&again);
    conf_pool_free(&pool);
    conf_file_free(&file);
}

/* --- clusters --- */

static void read_pacemaker(char *text, size_t size)
{
    struct cluster_state *state = cluster_state_new();
    struct lyd_node *result = document_parse(schema->ctx, text);
    status_add(result, state);
    lyd_free_all(result);
    ly_err_clean(schema->ctx, NULL);
    cluster_state_unref(state);
}

static void read_cib(char *text, size_t size)
{
    static const enum cluster_verb verbs[] = {CLUSTER_STOP, CLUSTER_BAN, CLUSTER_MOVE,
                                              CLUSTER_START, CLUSTER_CLEAR};
    xmlDoc *document = cib_parse(text, size, false);
    struct cib cib;
    if (document) {
        cib_open(&cib, document);
        cib_fencing_of(&cib);
        for (size_t i = 0; i < sizeof(verbs) / sizeof(*verbs); i++)
            cib_order(&cib, &(struct cluster_command){.verb = verbs[i], .target = "a", .node = "n"},
                      0, NULL);
        free(patch_make(document, &cib, true));
        cib_close(&cib);
    }
    xmlFreeDoc(document);
}

static void read_corosync(char *text, size_t size)
{
    const char *half = text + size / 2;
    corosync_change_check(&(struct corosync_change){.present = text, .wanted = half, .stop = ""},
                          NULL);
    corosync_change_check(&(struct corosync_change){.present = text, .wanted = text, .stop = ""},
                          NULL);
}

static void read_heartbeat(char *text, size_t size)
{
    struct cluster_state *state = cluster_state_new();
    char held[16] = "", *file = strdup(text);
    char ha_cf[] = "node a b\nucast eth0 10.0.0.2\n";
    heartbeat_disagreement(text, text, &(struct heartbeat_files){.ha_cf = ha_cf, .authkeys = text});
    if (heartbeat_disagreement(text, text,
                               &(struct heartbeat_files){.ha_cf = text, .authkeys = text}))
        abort();
    free(heartbeat_find_moved(text, "a web\n"));
    heartbeat_status_add(text, file, held, state);
    cluster_state_unref(state);
    free(file);
}

static void read_words(char *text, size_t size)
{
    size_t count;
    char **words = command_line_split(text, &count);
    if (!words || words[count])
        abort();
    free(words);
}

/* --- */

static const struct reader {
    char letter;
    void (*read)(char *text, size_t size); /**< The text ends with a zero, and may be changed. */
} readers[] = {
    {'n', read_notices},    /* keepalived's FIFO */
    {'d', read_dump},       /* keepalived.json */
    {'r', read_record},     /* keepalived.data */
    {'v', read_version},    /* keepalived -v */
    {'t', read_complaints}, /* keepalived -t */
    {'e', read_event},      /* drbdsetup events2 */
    {'c', read_failures},   /* drbdadm -v */
    {'a', read_script},     /* drbdadm -d */
    {'l', read_report},     /* lvm fullreport, sanlock client status */
    {'m', read_mounts},     /* /proc/self/mountinfo */
    {'s', read_nodes},      /* scontrol show node, show partition */
    {'f', read_settings},   /* slurm.conf */
    {'p', read_pacemaker},  /* crm_mon --output-as=xml */
    {'i', read_cib},        /* cibadmin --query */
    {'o', read_corosync},   /* corosync.conf */
    {'h', read_heartbeat},  /* noria-heartbeat, and the file haresources */
    {'w', read_words},      /* a command line */
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    for (size_t i = 0; size && i < sizeof(readers) / sizeof(*readers); i++) {
        if ((uint8_t)readers[i].letter != data[0])
            continue;
        char *text = string_of(data + 1, size - 1);
        readers[i].read(text, size - 1);
        free(text);
        return 0;
    }
    return -1;
}
