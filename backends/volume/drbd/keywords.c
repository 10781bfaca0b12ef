#include "backends/volume/drbd/keywords.h"

#include <stddef.h>
#include <string.h>

#include "backends/volume/drbd/table.h"
#include "base/array.h"

const char *const drbd_roles[] = {DRBD_UNKNOWN, "Secondary", "Primary", NULL};

const char *const drbd_disk_states[] = {"Diskless",    "Attaching",    "Detaching", "Failed",
                                        "Negotiating", "Inconsistent", "Outdated",  "DUnknown",
                                        "Consistent",  "UpToDate",     NULL};

const char *const drbd_connection_states[] = {
    "StandAlone",    "Disconnecting", "Unconnected", "Timeout",   "BrokenPipe", "NetworkFailure",
    "ProtocolError", "TearDown",      "Connecting",  "Connected", NULL};

const char *const drbd_replication_states[] = {
    "Off",         "Established", "StartingSyncS", "StartingSyncT",
    "WFBitMapS",   "WFBitMapT",   "WFSyncUUID",    "SyncSource",
    "SyncTarget",  "VerifyS",     "VerifyT",       "PausedSyncS",
    "PausedSyncT", "Ahead",       "Behind",        NULL};

const char *const drbd_orderings[] = {"none", "drain", "flush", "barrier", NULL};

const char *const drbd_blocked[] = {"no", "upper", "lower", "both", NULL};

const char *const drbd_answers[] = {"false", "true", NULL};

/* Keywords that have several spellings. */
static const struct {
    const char *word, *as;
} others[] = {
    {"yes", "true"},
    {"no", "false"},
    {"WFConnection", "Connecting"},
    {"WFReportParams", "Connecting"},
    {"upper,lower", "both"},
    {"upperlower", "both"},
};

static const char *find(const char *const *words, const char *word)
{
    for (; *words; words++)
        if (!strcmp(*words, word))
            return *words;
    return NULL;
}

const char *drbd_word(const char *const *words, const char *word)
{
    const char *found = find(words, word);
    for (size_t i = 0; !found && i < COUNT(others); i++)
        if (!strcmp(others[i].word, word))
            found = find(words, others[i].as);
    /*
     * drbd_roles[0] is "Unknown". Always return this one pointer for it, because table.c compares
     * keywords by pointer.
     */
    return found ? found : drbd_roles[0];
}

const char *drbd_known(const char *word)
{
    return word && strcmp(word, DRBD_UNKNOWN) != 0 ? word : NULL;
}

static unsigned reason_of(const char *word, size_t length, unsigned possible)
{
    static const struct {
        const char *word;
        unsigned reason;
    } reasons[] = {
        {"user", DRBD_USER},
        {"no-data", DRBD_NO_DATA},
        {"no-disk", DRBD_NO_DATA},
        {"fencing", DRBD_FENCING},
        {"quorum", DRBD_QUORUM},
        {"peer", DRBD_PEER},
        {"dependency", DRBD_DEPENDENCY},
    };
    for (size_t i = 0; i < COUNT(reasons); i++)
        if (reasons[i].reason & possible && strlen(reasons[i].word) == length &&
            !memcmp(reasons[i].word, word, length))
            return reasons[i].reason;
    return DRBD_OTHER;
}

unsigned drbd_reasons(const char *text, unsigned possible)
{
    unsigned found = 0;
    if (!strcmp(text, "no"))
        return 0;
    do {
        size_t length = strcspn(text, ",");
        found |= reason_of(text, length, possible);
        text += length;
    } while (*text++);
    return found;
}
