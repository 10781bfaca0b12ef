/*
 * Lists and reads earlier revisions of the running configuration.
 */
#include "agent/datastore/history.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/datastore/commit_record.h"
#include "base/array.h"
#include "base/file.h"
#include "base/log.h"
#include "base/string_match.h"

#define KEPT_JOURNAL "history."
#define KEPT_RUNNING "history-running."

/* The maximum number of attempts to read the files, which a concurrent compaction can rename. */
#define ATTEMPTS 10

/*
 * For a file of at least this many bytes, the list of its revisions is cached. Reading and checking
 * a file of this size takes a millisecond.
 */
#define LARGE_FILE (1 << 20)

/* Number of large files whose lists are cached. Each listed revision may have its own file. */
#define MEMOS HISTORY_REVISIONS

/* A snapshot or journal file, either current or archived. */
struct part {
    char name[64];
    uint64_t revision; /* the snapshot's revision, or the revision that the journal follows */
    off_t size;
    struct timespec changed;
    bool whole; /* true for a full snapshot, false for a journal */
    bool kept;  /* the file is archived */
};

struct parts {
    struct part *parts;
    size_t count, room;
    int folder;
};

/*
 * Read the revision and the time from the start of a snapshot file. The revision is 0 if they
 * cannot be read.
 */
static struct commit_summary look_at_whole(int folder, const char *name)
{
    char data[RECORD_HEADER_SIZE + 64] = {0};
    struct commit_summary summary = {0};
    AUTO_CLOSE int fd = openat(folder, name, O_RDONLY | O_CLOEXEC);
    if (fd >= 0 && pread(fd, data, sizeof(data) - 1, 0) > RECORD_HEADER_SIZE &&
        sscanf(data + RECORD_HEADER_SIZE, "commit %" SCNu64 " %" SCNd64, &summary.revision,
               &summary.committed) != 2)
        summary.revision = 0;
    return summary;
}

static bool begins(const char *name, const char *prefix, uint64_t *revision)
{
    size_t length = strlen(prefix);
    if (strncmp(name, prefix, length) != 0 || name[length] < '0' || name[length] > '9')
        return false;
    *revision = strtoull(name + length, NULL, 10);
    return true;
}

/* Add a file to the list if it is a snapshot or a journal. */
static void add_part(struct parts *parts, const char *name)
{
    struct part part = {0};
    struct stat st;
    if (strlen(name) >= sizeof(part.name) || fstatat(parts->folder, name, &st, 0))
        return;
    part.kept = begins(name, KEPT_JOURNAL, &part.revision);
    if (begins(name, KEPT_RUNNING, &part.revision)) {
        part.kept = part.whole = true;
    } else if (!strcmp(name, RUNNING_FILE)) {
        part.whole = true;
        part.revision = look_at_whole(parts->folder, name).revision;
    } else if (!part.kept && !begins(name, JOURNAL_PREFIX, &part.revision)) {
        return;
    }
    snprintf(part.name, sizeof(part.name), "%s", name);
    part.size = st.st_size;
    part.changed = st.st_ctim;
    ARRAY_APPEND(parts->parts, parts->count, parts->room, part);
}

/* Order files by revision, with a snapshot before the journal that follows it. */
static int compare_parts(const void *a, const void *b)
{
    const struct part *x = a, *y = b;
    if (x->revision != y->revision)
        return x->revision < y->revision ? -1 : 1;
    return y->whole - x->whole;
}

static void parts_free(struct parts *parts)
{
    free(parts->parts);
    if (parts->folder >= 0)
        close(parts->folder);
}

/*
 * List all snapshot and journal files, in order. Free the list with parts_free(), even after a
 * failure.
 */
static enum outcome parts_find(const char *folder, struct parts *parts, struct error *err)
{
    *parts = (struct parts){.folder = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    DIR *files = parts->folder >= 0 ? opendir(folder) : NULL;
    if (!files)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot read the state folder %s: %s.", folder,
                    strerror(errno));
    const struct dirent *file;
    while ((file = readdir(files)))
        add_part(parts, file->d_name);
    closedir(files);
    if (parts->count)
        qsort(parts->parts, parts->count, sizeof(*parts->parts), compare_parts);
    return DONE;
}

/*
 * Return the index of the file from which a revision can be rebuilt: the last full snapshot at or
 * before that revision. The journal from the agent's very first start also qualifies, because it
 * starts from an empty configuration. Return parts->count if there is no such file.
 */
static size_t find_base(const struct parts *parts, uint64_t revision)
{
    size_t found = parts->count;
    for (size_t i = 0; i < parts->count && parts->parts[i].revision <= revision; i++)
        if (parts->parts[i].whole || (!i && parts->parts[i].revision <= 1))
            found = i;
    return found;
}

/* Call a function for each intact record of a file, until the function returns false. */
static enum outcome each_record(const struct parts *parts, const struct part *part,
                                bool (*function)(void *arg, const char *payload, size_t length),
                                void *arg, struct error *err)
{
    size_t size, length;
    AUTO_FREE char *data = file_read_at(parts->folder, part->name, SIZE_MAX - 1, &size);
    if (!data)
        return fail(err, errno == ENOENT ? TAG_IN_USE : TAG_OPERATION_FAILED, NULL,
                    "Cannot read %s of the history: %s.", part->name, strerror(errno));
    size_t at = 0;
    bool more = true;
    for (; more && record_check((const unsigned char *)data + at, size - at, &length);
         at += RECORD_HEADER_SIZE + length)
        more = function(arg, data + at + RECORD_HEADER_SIZE, length);
    /* Only a current journal may end in an incomplete record, which is still being written. */
    if (more && (part->kept || part->whole) && (at < size || !size))
        return fail(err, TAG_DATA_MISSING, NULL,
                    "%s in the state folder is damaged at offset %zu, so some "
                    "old revisions are lost.",
                    part->name, at);
    return DONE;
}

/*
 * Call a function with the current list of files. Retry if a compaction has renamed a file
 * meanwhile.
 */
static enum outcome with_parts(const char *folder,
                               enum outcome (*function)(const struct parts *parts, void *arg,
                                                        struct error *err),
                               void *arg, struct error *err)
{
    enum outcome outcome = FAILED;
    for (int i = 0; i < ATTEMPTS; i++) {
        struct parts parts;
        CLEANUP(error_clear) struct error error = {0};
        outcome = parts_find(folder, &parts, &error);
        if (outcome == DONE)
            outcome = function(&parts, arg, &error);
        parts_free(&parts);
        bool moved = outcome == FAILED && error.tag == TAG_IN_USE && i + 1 < ATTEMPTS;
        if (outcome != DONE && !moved && err)
            error_move(err, &error);
        if (!moved)
            break;
    }
    return outcome;
}

/* Listing the revisions. */

struct listing {
    uint64_t oldest, newest; /* the range of revisions that can be read */
    struct revision_list *list;
    struct revision_list *part; /* the revisions of the current file */
};

static void revision_clear(struct revision *revision)
{
    free(revision->note);
    *revision = (struct revision){0};
}

static void list_clear(struct revision_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        revision_clear(&list->revisions[i]);
    list->count = 0;
}

void history_free(struct revision_list *list)
{
    if (list)
        list_clear(list);
    free(list);
}

/*
 * Split a revision's `note` string into its tab-separated fields: user, protocol, host and comment.
 */
static void read_note(struct revision *revision)
{
    const char **words[] = {&revision->user, &revision->protocol, &revision->host,
                            &revision->comment};
    char *rest = revision->note;
    for (size_t i = 0; i < COUNT(words); i++) {
        const char *word = rest ? strsep(&rest, "\t") : NULL;
        *words[i] = word ? word : "";
    }
}

/* Add the end of a watch to its commit. Return false if it has to be a revision of its own. */
static bool merge_watch(struct revision_list *part, const struct revision *end)
{
    if (!starts_with(end->comment, HISTORY_WATCHED))
        return false;
    const char *remark = end->comment + strlen(HISTORY_WATCHED);
    if (!strcmp(remark, HISTORY_ALL_SEEN))
        return true;
    if (!part->count)
        return false;
    struct revision *last = &part->revisions[part->count - 1];
    AUTO_FREE char *former = last->note;
    last->note = xformat("%s\t%s\t%s\t%s%s%s", last->user, last->protocol, last->host,
                         last->comment, *last->comment ? "; " : "", remark);
    read_note(last);
    return true;
}

/* Add a commit to the current file's list, which keeps only the newest HISTORY_REVISIONS. */
static void on_summary(void *arg, struct commit_summary *summary)
{
    struct listing *listing = arg;
    struct revision_list *part = listing->part;
    struct revision revision = {
        summary->revision, summary->committed, summary->note, "", "", "", ""};
    read_note(&revision);
    if (revision.number < listing->oldest || revision.number > listing->newest ||
        (summary->is_empty && merge_watch(part, &revision))) {
        free(revision.note);
        return;
    }
    if (part->count == HISTORY_REVISIONS) {
        revision_clear(&part->revisions[0]);
        memmove(part->revisions, part->revisions + 1,
                (HISTORY_REVISIONS - 1) * sizeof(*part->revisions));
        part->count--;
    }
    part->revisions[part->count++] = revision;
}

static bool list_record(void *arg, const char *payload, size_t length)
{
    return commit_record_list(payload, length, on_summary, arg);
}

/* Prepend the current file's revisions to the result, as far as there is room. */
static void put_before(struct listing *listing)
{
    struct revision_list *list = listing->list, *part = listing->part;
    /*
     * Drop duplicates: the journals on both sides of a compaction, and its snapshot, can hold the
     * same revision.
     */
    while (part->count && list->count &&
           part->revisions[part->count - 1].number >= list->revisions[0].number)
        revision_clear(&part->revisions[--part->count]);
    size_t room = HISTORY_REVISIONS - list->count;
    size_t count = part->count < room ? part->count : room, left = part->count - count;
    memmove(list->revisions + count, list->revisions, list->count * sizeof(*list->revisions));
    memcpy(list->revisions, part->revisions + left, count * sizeof(*list->revisions));
    list->count += count;
    part->count = left;
    list_clear(part);
}

/*
 * The cached list of revisions of one large journal file. The cache pays off because every 'noria
 * commit' requests the list. A journal only grows, so an update reads only the new records.
 */
struct memo {
    struct part part;
    /* Offsets of the start and the end of the last complete record. 'end' is 0 if there is none. */
    off_t last, end;
    unsigned char header[RECORD_HEADER_SIZE]; /* Header of the last complete record. */
    struct revision_list list;
};

static pthread_mutex_t memos_lock = PTHREAD_MUTEX_INITIALIZER;
static struct memo memos[MEMOS];

/*
 * Return the cache slot of a file. If the file has none, return a free slot, or else the slot of
 * the oldest file, which is needed least.
 */
static struct memo *memo_for(const struct part *part)
{
    struct memo *oldest = memos;
    for (struct memo *memo = memos; memo < memos + MEMOS; memo++) {
        if (memo->end && memo->part.revision == part->revision)
            return memo;
        if (!memo->end || (oldest->end && memo->part.revision < oldest->part.revision))
            oldest = memo;
    }
    return oldest;
}

/*
 * Return whether the file still contains the cached records. A cached record can disappear, because
 * the record of a failed commit is overwritten.
 */
static bool memo_holds(const struct memo *memo, const struct part *part, int fd)
{
    unsigned char header[RECORD_HEADER_SIZE];
    return memo->end && memo->end <= part->size && memo->part.revision == part->revision &&
           (!part->kept || !memcmp(&part->changed, &memo->part.changed, sizeof(part->changed))) &&
           pread(fd, header, sizeof(header), memo->last) == sizeof(header) &&
           !memcmp(header, memo->header, sizeof(header));
}

/*
 * Read the file's records that are not yet in the cache slot.
 * @return false if the file is gone or damaged.
 */
static bool memo_update(struct memo *memo, const struct part *part, int folder)
{
    struct listing all = {.newest = UINT64_MAX, .part = &memo->list};
    AUTO_CLOSE const int fd = openat(folder, part->name, O_RDONLY | O_CLOEXEC);
    AUTO_FREE char *data = NULL;
    size_t size = 0, length;
    if (fd < 0)
        return false;
    if (!memo_holds(memo, part, fd)) {
        list_clear(&memo->list);
        memo->end = 0;
    }
    memo->part = *part;
    bool well = lseek(fd, memo->end, SEEK_SET) >= 0 && file_read(fd, SIZE_MAX - 1, &data, &size);
    for (size_t at = 0; well && record_check((unsigned char *)data + at, size - at, &length);
         at += RECORD_HEADER_SIZE + length) {
        memcpy(memo->header, data + at, RECORD_HEADER_SIZE);
        memo->last = memo->end;
        memo->end += (off_t)(RECORD_HEADER_SIZE + length);
        well = list_record(&all, data + at + RECORD_HEADER_SIZE, length);
    }
    if (!well)
        memo->end = 0;
    return well && (!part->kept || memo->end == part->size);
}

/*
 * List the revisions of a large file from the cache.
 * @return false if the caller must read the file itself, because it is damaged or has commits that
 *     are still in progress.
 */
static bool list_large(const struct parts *parts, const struct part *part, struct listing *listing)
{
    pthread_mutex_lock(&memos_lock);
    struct memo *memo = memo_for(part);
    const struct revision_list *list = &memo->list;
    bool known = memo_update(memo, part, parts->folder);
    known = known && list->count && list->revisions[list->count - 1].number <= listing->newest;
    for (size_t i = 0; known && i < list->count; i++) {
        const struct revision *one = &list->revisions[i];
        struct commit_summary summary = {.revision = one->number, .committed = one->committed};
        summary.note = xformat("%s\t%s\t%s\t%s", one->user, one->protocol, one->host, one->comment);
        on_summary(listing, &summary);
    }
    pthread_mutex_unlock(&memos_lock);
    return known;
}

/*
 * List the revisions of one file. Damage is only logged, so that it does not hide the other
 * revisions.
 */
static enum outcome list_part(const struct parts *parts, const struct part *part,
                              struct listing *listing, struct error *err)
{
    if (part->size >= LARGE_FILE && list_large(parts, part, listing))
        return DONE;
    const enum outcome outcome = each_record(parts, part, list_record, listing, err);
    if (outcome == DONE || err->tag != TAG_DATA_MISSING)
        return outcome;
    log_warning(AREA_DATASTORE, "%s", error_message(err));
    error_clear(err);
    return DONE;
}

static enum outcome list_parts(const struct parts *parts, void *arg, struct error *err)
{
    struct listing *listing = arg;
    enum outcome outcome = DONE;
    size_t base = parts->count;
    list_clear(listing->list);
    for (size_t i = parts->count; i-- > 0;)
        if (parts->parts[i].whole || (!i && parts->parts[i].revision <= 1))
            base = i;
    if (base == parts->count)
        return DONE;
    listing->oldest = parts->parts[base].revision;
    for (size_t i = parts->count; i-- > base && outcome == DONE;) {
        const struct part *part = &parts->parts[i];
        if (listing->list->count == HISTORY_REVISIONS)
            break;
        /* Skip this snapshot, since a journal lists its revision too. */
        if (part->whole && i != base)
            continue;
        if (part->whole) {
            struct commit_summary summary = look_at_whole(parts->folder, part->name);
            on_summary(listing, &summary);
        } else {
            outcome = list_part(parts, part, listing, err);
        }
        put_before(listing);
    }
    return outcome;
}

enum outcome history_list(const char *folder, uint64_t newest, struct revision_list **list,
                          struct error *err)
{
    struct listing listing = {.newest = newest};
    listing.list = xcalloc(1, sizeof(*listing.list));
    listing.part = xcalloc(1, sizeof(*listing.part));
    const enum outcome outcome = with_parts(folder, list_parts, &listing, err);
    history_free(listing.part);
    if (outcome != DONE) {
        history_free(listing.list);
        listing.list = NULL;
    }
    *list = listing.list;
    return outcome;
}

/* Reading one revision. */

struct replay {
    const struct schema *schema;
    uint64_t number;
    record_numbers *numbers;
    struct foreign foreign;
    struct snapshot *reached;
    enum outcome outcome;
    struct error error;
};

static bool replay_record(void *arg, const char *payload, size_t length)
{
    struct replay *replay = arg;
    struct snapshot *next = NULL;
    replay->outcome =
        commit_record_replay_to(replay->schema, replay->reached, payload, length, replay->number,
                                replay->numbers, &replay->foreign, &next, &replay->error);
    if (replay->outcome != DONE)
        return false;
    snapshot_unref(replay->reached);
    replay->reached = next;
    return next->revision < replay->number;
}

static enum outcome refuse_missing(uint64_t number, struct error *err)
{
    return refuse(err, TAG_DATA_MISSING, NULL,
                  "There is no revision %" PRIu64 " in the history, which lists those there are.",
                  number);
}

static enum outcome replay_parts(const struct parts *parts, void *arg, struct error *err)
{
    struct replay *replay = arg;
    size_t base = find_base(parts, replay->number);
    snapshot_unref(replay->reached);
    replay->reached = NULL;
    if (base == parts->count || !replay->number)
        return refuse_missing(replay->number, err);
    enum outcome outcome = snapshot_new_empty(replay->schema, &replay->reached, err);
    for (size_t i = base; i < parts->count && outcome == DONE; i++) {
        const struct part *part = &parts->parts[i];
        if ((i != base && part->whole) || part->revision > replay->number)
            continue;
        if (replay->reached->revision && replay->reached->revision >= replay->number)
            break;
        /*
         * Stop at a gap in the revisions, which means that somebody has removed the preceding file.
         * A first journal that begins at revision 1 is normal, and is not a gap (journal.c).
         */
        if (i != base && part->revision > 1 && part->revision > replay->reached->revision)
            break;
        outcome = each_record(parts, part, replay_record, replay, err);
        if (outcome == DONE && replay->outcome != DONE) {
            outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                           "Revision %" PRIu64 " cannot be read any more: %s", replay->number,
                           error_message(&replay->error));
            error_clear(&replay->error);
        }
    }
    if (outcome == DONE && replay->reached->revision != replay->number)
        return refuse_missing(replay->number, err);
    if (outcome == DONE && replay->foreign.count)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Revision %" PRIu64 " cannot be read here: %s",
                    replay->number, replay->foreign.entries[0].reason);
    return outcome;
}

enum outcome history_read(const struct schema *schema, const char *folder, uint64_t number,
                          struct snapshot **snapshot, struct error *err)
{
    struct replay replay = {.schema = schema, .number = number};
    replay.numbers = xcalloc(schema->unit_count, sizeof(*replay.numbers));
    const enum outcome outcome = with_parts(folder, replay_parts, &replay, err);
    free(replay.numbers);
    foreign_clear(&replay.foreign);
    if (outcome != DONE) {
        snapshot_unref(replay.reached);
        replay.reached = NULL;
    }
    *snapshot = replay.reached;
    return outcome;
}

/* Archiving the files that a compaction leaves behind. */

void history_keep_running(int folder)
{
    char name[64];
    uint64_t revision = look_at_whole(folder, RUNNING_FILE).revision;
    if (!revision)
        return;
    snprintf(name, sizeof(name), KEPT_RUNNING "%020" PRIu64, revision);
    if (linkat(folder, RUNNING_FILE, folder, name, 0) && errno != EEXIST)
        log_warning(AREA_DATASTORE,
                    "revision %" PRIu64 " and those before it leave the history: %s", revision,
                    strerror(errno));
}

bool history_keep_journal(int folder, const char *name)
{
    char kept[64];
    snprintf(kept, sizeof(kept), KEPT_JOURNAL "%s", name + sizeof(JOURNAL_PREFIX) - 1);
    return !renameat(folder, name, folder, kept) || !unlinkat(folder, name, 0);
}

/*
 * Return the index of the oldest file that the history still needs. This is a full snapshot, or the
 * very first file.
 */
static size_t first_needed(const struct parts *parts, uint64_t newest)
{
    const uint64_t span =
        2 * (uint64_t)HISTORY_REVISIONS; /* A watched commit may take two numbers. */
    const uint64_t oldest = newest > span ? newest - span : 0;
    size_t needed = parts->count, found = 0;
    off_t size = 0;
    for (size_t i = parts->count; i-- > 0;) {
        const struct part *part = &parts->parts[i];
        size += part->kept ? part->size : 0;
        if (!part->kept || !(part->whole || !i))
            continue;
        /* The files of the latest compaction are always kept, whatever their size. */
        if (found++ && size > HISTORY_SIZE)
            break;
        needed = i;
        if (part->revision <= oldest)
            break;
    }
    return needed;
}

void history_trim(const char *folder, uint64_t newest)
{
    struct parts parts;
    if (parts_find(folder, &parts, NULL) == DONE) {
        size_t needed = first_needed(&parts, newest);
        for (size_t i = 0; i < needed; i++)
            if (parts.parts[i].kept && unlinkat(parts.folder, parts.parts[i].name, 0))
                log_warning(AREA_DATASTORE, "cannot remove %s/%s: %s", folder, parts.parts[i].name,
                            strerror(errno));
    }
    parts_free(&parts);
}
