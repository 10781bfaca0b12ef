/*
 * Looks up and caches the users and groups that programs run as.
 */
#include <errno.h>
#include <grp.h>
#include <pthread.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "base/alloc.h"
#include "base/log.h"
#include "base/milliseconds.h"
#include "base/offload.h"

/*
 * The initial buffer size for a name service lookup. The buffer is doubled until the result fits,
 * since a group may have thousands of members.
 */
#define FIRST_SIZE 4096

/*
 * Timeouts for the name service, such as LDAP. FIRST_MS applies if no answer is cached, and
 * AGAIN_MS when a cached answer is refreshed.
 */
#define FIRST_MS 4000
#define AGAIN_MS 250

/*
 * How long a cached answer is used without a new lookup. One commit may name a user thousands of
 * times.
 */
#define FRESH_MS 1000

/*
 * The cached answer for a user and a group. It is never freed, because a helper thread may still
 * write to it.
 */
struct answer {
    struct answer *next;
    struct program_user *user;
    const char *missing;
    int64_t renewed;
    const char *group; /* stored behind name[]; either string may be empty */
    char name[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct answer *answers;

/* Get a user's uid and gid, and return whether the user exists. */
static bool find_user(const char *name, uid_t *uid, gid_t *gid)
{
    struct passwd entry, *found = NULL;
    AUTO_FREE char *text = NULL;
    int error = ERANGE;
    for (size_t size = FIRST_SIZE; error == ERANGE; size *= 2) {
        free(text);
        text = xmalloc(size);
        error = getpwnam_r(name, &entry, text, size, &found);
    }
    if (found) {
        *uid = found->pw_uid;
        *gid = found->pw_gid;
    }
    return found != NULL;
}

static bool find_group(const char *name, gid_t *gid)
{
    struct group entry, *found = NULL;
    AUTO_FREE char *text = NULL;
    int error = ERANGE;
    for (size_t size = FIRST_SIZE; error == ERANGE; size *= 2) {
        free(text);
        text = xmalloc(size);
        error = getgrnam_r(name, &entry, text, size, &found);
    }
    if (found)
        *gid = found->gr_gid;
    return found != NULL;
}

static struct program_user *look_up(const char *name, const char *group, const char **missing)
{
    struct program_user known = {.has_uid = name != NULL}, *user = NULL;
    int room = 0, count = 16;
    *missing = NULL;
    if (name && !find_user(name, &known.uid, &known.gid))
        *missing = "user";
    else if (group && !find_group(group, &known.gid))
        *missing = "group";
    if (*missing)
        return NULL;
    do {
        free(user);
        room = count;
        user = xmalloc(sizeof(*user) + (size_t)room * sizeof(*user->groups));
        *user = known;
    } while (name && getgrouplist(name, known.gid, user->groups, &count) < 0 && count > room);
    user->group_count = name ? (size_t)count : 0;
    return user;
}

struct program_user *program_user_copy(const struct program_user *user)
{
    return xmemdup(user, sizeof(*user) + user->group_count * sizeof(*user->groups));
}

/* Find or add the cache entry for a user and a group. The caller holds the lock. */
static struct answer *find_answer(const char *name, const char *group)
{
    const size_t name_size = strlen(name) + 1, group_size = strlen(group) + 1;
    struct answer *answer = answers;
    while (answer && (strcmp(answer->name, name) != 0 || strcmp(answer->group, group) != 0))
        answer = answer->next;
    if (answer)
        return answer;
    answer = xcalloc(1, sizeof(*answer) + name_size + group_size);
    memcpy(answer->name, name, name_size);
    answer->group = memcpy(answer->name + name_size, group, group_size);
    answer->next = answers;
    return answers = answer;
}

/* Repeat the lookup and update the cache entry. Runs on a helper thread. */
static void renew(const char *subject, void *data)
{
    struct answer *answer = *(struct answer **)data;
    const char *missing;
    struct program_user *user = look_up(*answer->name ? answer->name : NULL,
                                        *answer->group ? answer->group : NULL, &missing);
    pthread_mutex_lock(&lock);
    free(answer->user);
    answer->user = user;
    answer->missing = missing;
    answer->renewed = milliseconds_now();
    pthread_mutex_unlock(&lock);
}

struct program_user *program_user_new(const char *name, const char *group, const char **missing)
{
    errno = ENOENT;
    *missing = name && !*name ? "user" : group && !*group ? "group" : NULL;
    if (*missing)
        return NULL;
    pthread_mutex_lock(&lock);
    struct answer *answer = find_answer(name ? name : "", group ? group : "");
    const unsigned limit = answer->user ? AGAIN_MS : FIRST_MS;
    const bool fresh = answer->user && milliseconds_now() - answer->renewed < FRESH_MS;
    pthread_mutex_unlock(&lock);
    /*
     * While a call hangs, offload_wait() fails new calls with the same `subject` at once. So first
     * lookups use a different subject than cache refreshes, and a hung refresh cannot make them
     * fail.
     */
    const char *subject = limit == FIRST_MS
                              ? "the name service of users and groups"
                              : "the name service of users and groups to renew an answer";
    const struct offload_call call = {subject, renew, &answer, sizeof(struct answer *)};
    const bool answered = fresh || offload_wait(&call, limit, NULL);
    pthread_mutex_lock(&lock);
    struct program_user *user = answer->user ? program_user_copy(answer->user) : NULL;
    *missing = answer->missing;
    pthread_mutex_unlock(&lock);
    if (!user && !answered) {
        *missing = name ? "user" : "group";
        log_warning(AREA_AGENT, "the name service does not answer, so the %s %s is unknown",
                    *missing, *answer->name ? answer->name : answer->group);
    }
    errno = answered ? ENOENT : ETIMEDOUT;
    return user;
}
