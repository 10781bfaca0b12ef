#include "agent/restconf/version.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "agent/restconf/answer.h"

#define DATE "%a, %d %b %Y %H:%M:%S GMT"
#define TAG_SIZE 64

/*
 * Build the ETag. It includes the commit time, because a revision number can recur after a restore
 * from backup.
 */
static const char *tag_of(const struct snapshot *running, enum format format, char tag[TAG_SIZE])
{
    snprintf(tag, TAG_SIZE, "\"%" PRIu64 "-%" PRIx64 "-%s\"", running->revision,
             (uint64_t)running->committed, format == FORMAT_JSON ? "json" : "xml");
    return tag;
}

static time_t time_of(const struct snapshot *running)
{
    return running->committed / 1000000000;
}

void version_tell(struct request *request, const struct snapshot *running)
{
    const time_t committed = time_of(running);
    char text[TAG_SIZE];
    struct tm parts;
    answer_header(&request->answer, "ETag", tag_of(running, request->format, text));
    if (gmtime_r(&committed, &parts) && strftime(text, sizeof(text), DATE, &parts))
        answer_header(&request->answer, "Last-Modified", text);
}

static bool matches(const char *header, const struct snapshot *running, enum format format,
                    bool exists)
{
    char tag[TAG_SIZE];
    return !strcmp(header, "*") ? exists : strstr(header, tag_of(running, format, tag)) != NULL;
}

/*
 * Parse an HTTP date. Return false if the header holds no date, in which case it sets no condition.
 */
static bool read_date(const char *header, time_t *date)
{
    struct tm parts = {0};
    if (!strptime(header, DATE, &parts))
        return false;
    *date = timegm(&parts);
    return true;
}

enum precondition version_compare(const struct request *request, const struct snapshot *running,
                                  bool exists)
{
    const char *wanted = request->texts[ASK_IF_MATCH], *known = request->texts[ASK_IF_NONE_MATCH];
    const bool reads = request->method & (METHOD_GET | METHOD_HEAD);
    time_t date;
    if (*wanted
            ? !matches(wanted, running, FORMAT_JSON, exists) &&
                  !matches(wanted, running, FORMAT_XML, exists)
            : read_date(request->texts[ASK_IF_UNMODIFIED_SINCE], &date) && time_of(running) > date)
        return PRECONDITION_FAILED;
    if (*known ? matches(known, running, request->format, exists)
               : reads && read_date(request->texts[ASK_IF_MODIFIED_SINCE], &date) &&
                     time_of(running) <= date)
        return PRECONDITION_KNOWN;
    return PRECONDITION_HOLDS;
}

enum outcome version_refuse(struct error *err)
{
    return refuse(err, TAG_OPERATION_FAILED, NULL,
                  "The configuration is not as the request's If- header expects: read it again.");
}
