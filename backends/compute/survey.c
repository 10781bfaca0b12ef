/*
 * Parses jobs and reservations, and writes the messages about them.
 */
#include "backends/compute/survey.h"

#include <stdio.h>
#include <string.h>

#include "backends/compute/model/wanted_conf.h"
#include "base/string_match.h"

#define JOB_FIELDS 6

void compute_survey_job(struct conf_impact *impact, const char *line)
{
    AUTO_FREE char *text = xstrdup(line);
    char *rest = text, *fields[JOB_FIELDS];
    size_t count = 0;
    for (; rest && count < JOB_FIELDS; count++) {
        fields[count] = strsep(&rest, "|");
        if (!strcmp(fields[count], "(null)") || !strcmp(fields[count], "n/a"))
            *fields[count] = '\0';
    }
    if (count < JOB_FIELDS)
        return;
    AUTO_FREE char *named = xformat("%s,%s", fields[4], fields[5]);
    conf_impact_add(impact, &(struct conf_job){fields[0], fields[2], fields[3], named,
                                               !strcmp(fields[1], "COMPLETING")});
}

/*
 * Return a setting's value in a line. The caller frees it.
 * @param name The setting's name with a leading space and a trailing '=', such as " Nodes=".
 */
static char *value_of(const char *line, const char *name)
{
    const char *at = strstr(line, name), *value = at ? at + strlen(name) : "";
    return xstrndup(value, strncmp(value, "(null)", 6) ? strcspn(value, " \n") : 0);
}

void compute_survey_reservation(struct conf_impact *impact, const char *line)
{
    static const char head[] = "ReservationName=";
    const char *end = strstr(line, " StartTime="); /* a name may have spaces */
    if (!starts_with(line, head) || !end)
        return;
    AUTO_FREE char *name = xstrndup(line + strlen(head), (size_t)(end - line) - strlen(head));
    AUTO_FREE char *nodes = value_of(end, " Nodes="), *partition = value_of(end, " PartitionName=");
    AUTO_FREE char *flags = value_of(end, " Flags=");
    /* Slurm adjusts reservations with these flags to the nodes that remain. */
    bool follows = strstr(flags, "ALL_NODES") || strstr(flags, "PART_NODES");
    conf_impact_add_reservation(impact, name, partition, follows ? "" : nodes);
}

enum outcome compute_survey_judge(const struct conf_impact *impact, struct error *err)
{
    const struct conf_jobs *jobs = &impact->ended, *reserved = &impact->ended_reservations;
    if (jobs->count)
        return refuse(err, TAG_IN_USE, COMPUTE_TOP,
                      "This would end %zu %s (%s): %s. Wait for %s, or cancel %s: noria call "
                      "cancel-job job %s",
                      jobs->count, jobs->count > 1 ? "jobs" : "job", jobs->ids, jobs->cause,
                      jobs->count > 1 ? "them" : "it", jobs->count > 1 ? "each" : "it",
                      jobs->first);
    if (reserved->count)
        return refuse(err, TAG_IN_USE, COMPUTE_TOP,
                      "This would delete %zu %s (%s): %s. Change %s with scontrol, or delete %s: "
                      "scontrol delete reservationname='%s'",
                      reserved->count, reserved->count > 1 ? "reservations" : "reservation",
                      reserved->ids, reserved->cause, reserved->count > 1 ? "them" : "it",
                      reserved->count > 1 ? "each" : "it", reserved->first);
    return DONE;
}

static void add_waiting(const struct conf_jobs *kept, const char *noun, char *text, size_t size)
{
    size_t length = strlen(text);
    if (kept->count)
        snprintf(text + length, size - length,
                 "%sA change of the pool waits for the end of %zu %s%s (%s): %s then.",
                 length ? " " : "", kept->count, noun, kept->count > 1 ? "s" : "", kept->ids,
                 kept->cause);
}

void compute_survey_kept(const struct conf_impact *impact, const char *saved_name, char *text,
                         size_t size)
{
    *text = '\0';
    add_waiting(&impact->kept, "job", text, size);
    add_waiting(&impact->kept_reservations, "reservation", text, size);
    size_t length = strlen(text);
    if (*saved_name)
        snprintf(text + length, size - length,
                 "%sThe cluster keeps the name %s, which Slurm's saved state has.",
                 length ? " " : "", saved_name);
}
