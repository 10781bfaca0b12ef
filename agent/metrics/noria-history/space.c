#include "agent/metrics/noria-history/space.h"

#include <ftw.h>
#include <unistd.h>

#define SEARCH_SECONDS 60  /* the pause after a search that has found nothing to remove */
#define FREE_PART 16       /* a clean-up frees 1/FREE_PART of the size limit */
#define GONE_SECONDS 86400 /* an unused file this old may be removed to make room */

static struct space *counting; /* global, because nftw(3) passes no argument to its callback */

static int count_file(const char *path, const struct stat *status, int type, struct FTW *place)
{
    if (type == FTW_F && place->level == 2) {
        counting->size += (uint64_t)status->st_size;
        counting->files++;
    }
    return 0;
}

void space_count(struct space *space)
{
    counting = space;
    nftw(space->folder, count_file, 16, FTW_PHYS);
}

/* The modification time of the oldest file whose resource is gone, or 0 if there is none. */
static time_t oldest;

static bool is_gone(const char *path, const struct stat *status, int type, int level)
{
    return type == FTW_F && level == 2 && time(NULL) - status->st_mtime > GONE_SECONDS &&
           !hash_table_find_text(counting->used, path);
}

static int find_oldest(const char *path, const struct stat *status, int type, struct FTW *place)
{
    if (is_gone(path, status, type, place->level) && (!oldest || status->st_mtime < oldest))
        oldest = status->st_mtime;
    return 0;
}

/*
 * An nftw(3) callback that removes the unused files that are about as old as 'oldest', until
 * 1/FREE_PART of the size limit is free.
 */
static int remove_old(const char *path, const struct stat *status, int type, struct FTW *place)
{
    uint64_t size = (uint64_t)status->st_size;
    if (!is_gone(path, status, type, place->level) || status->st_mtime > oldest + GONE_SECONDS ||
        unlink(path))
        return 0;
    counting->size -= size < counting->size ? size : counting->size;
    counting->files -= counting->files > 0;
    return counting->size < counting->limit / FREE_PART * (FREE_PART - 1);
}

bool space_has_room(struct space *space, time_t now)
{
    uint64_t usual = space->files ? space->size / space->files : 0;
    if (space->size + usual > space->limit && now >= space->search) {
        oldest = 0;
        counting = space;
        nftw(space->folder, find_oldest, 16, FTW_PHYS);
        if (oldest)
            nftw(space->folder, remove_old, 16, FTW_PHYS);
        else
            space->search = now + SEARCH_SECONDS;
    }
    return space->size + usual <= space->limit;
}
