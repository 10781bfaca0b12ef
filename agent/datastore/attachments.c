#include "agent/datastore/attachments.h"

#include <stdlib.h>

#include "agent/datastore/commit_record.h"

static void take_one(void *arg, struct commit_summary *commit)
{
    struct attachments *attachments = arg;
    free(commit->note);
    /*
     * Skip old commits: a journal can still hold commits that the preceding full snapshot already
     * includes.
     */
    if (commit->revision <= attachments->revision)
        return;
    attachments->revision = commit->revision;
    attachments->last = attachments->all.length;
    if (commit->attachment)
        text_add_string(&attachments->all, commit->attachment);
}

bool attachments_take(struct attachments *attachments, const char *payload, size_t length)
{
    attachments->all.may_fail = true;
    return commit_record_list(payload, length, take_one, attachments) && !attachments->all.failed;
}

const char *attachments_all(const struct attachments *attachments)
{
    return text_string(&attachments->all);
}

const char *attachments_last(const struct attachments *attachments)
{
    return attachments_all(attachments) + attachments->last;
}

void attachments_clear(struct attachments *attachments)
{
    text_free(&attachments->all);
    *attachments = (struct attachments){0};
}
