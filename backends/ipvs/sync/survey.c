#include "backends/ipvs/sync/survey.h"

#include <sys/resource.h>
#include <unistd.h>

#include "backends/ipvs/kernel/area.h"
#include "base/cleanup.h"
#include "base/milliseconds.h"

#define LIMIT_MS 600000
#define NICENESS 10
#define STEP_MS 20

static bool is_wanted(const struct sync_survey *survey)
{
    return milliseconds_now() < survey->deadline && !sync_records_are_whole(survey->records);
}

/* Return whether the list has been read to its end. */
static bool record_list(const struct sync_survey *survey)
{
    char buffer[SYNC_LIST_BUFFER];
    struct ipvs_connection connection;
    struct sync_entry entry;
    AUTO_FCLOSE FILE *list = ipvs_connections_open(NULL);
    if (!list)
        return false;
    setvbuf(list, buffer, _IOFBF, sizeof buffer);
    while (is_wanted(survey) && ipvs_connections_next(list, &connection))
        if (!*connection.data && sync_begin_entry(&connection, &entry) && !sync_is_opening(&entry))
            sync_records_put(survey->records, &entry, SYNC_FROM_TABLE);
    return feof(list);
}

static void run_survey(void *arg)
{
    struct sync_survey *survey = arg;
    setpriority(PRIO_PROCESS, (id_t)gettid(), NICENESS);
    while (is_wanted(survey)) {
        const uint32_t epoch = sync_records_begin_epoch(survey->records);
        if (!record_list(survey))
            break;
        for (int waited = 0; waited < SYNC_REPORT_MS && is_wanted(survey); waited += STEP_MS)
            uv_sleep(STEP_MS);
        if (!sync_records_have_finds(survey->records, epoch))
            sync_records_close_gaps(survey->records, epoch);
        else
            log_info(AREA_IPVS,
                     "the record of connections was incomplete; reading the table again");
    }
    survey->deadline = 0;
}

void sync_survey_start(struct sync_survey *survey, struct sync_records *records)
{
    if (survey->deadline)
        return;
    sync_survey_stop(survey);
    survey->records = records;
    survey->deadline = milliseconds_now() + LIMIT_MS;
    if (uv_thread_create(&survey->thread, run_survey, survey))
        *survey = (struct sync_survey){0};
}

void sync_survey_stop(struct sync_survey *survey)
{
    survey->deadline = 0;
    if (survey->records)
        uv_thread_join(&survey->thread);
    survey->records = NULL;
}
