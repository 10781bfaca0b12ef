#include "backends/volume/watched.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/judge_kinds.h"
#include "backends/volume/volume.h"

/* A rollback would stop the services a second time, to take the volume from the cluster again. */
static struct watch_need judge(const struct watch_setting *setting)
{
    const bool joins_cluster =
        !strcmp(LYD_NAME(setting->node), "cluster-manager") && volume_is_clustered(setting->entry);
    return (struct watch_need){.kind = joins_cluster ? NEED_NO_TRIAL : NEED_WATCH,
                               .effect_ms = PASSING_SECONDS * INT64_C(1000)};
}

const struct watch_part volume_watched[] = {
    {VOLUME_RESOURCE, .judge = judge, .is_service = true},
    {"/noria-volume:", .judge = judge},
    {0},
};
