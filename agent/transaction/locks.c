#include "agent/transaction/locks.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/clock.h"

struct datastore_locks {
    uv_mutex_t changing[DATASTORE_COUNT]; /* Held throughout a change of the datastore. */
    uv_mutex_t lock;                      /* Guards the remaining fields. */
    bool held[DATASTORE_COUNT];
    uint32_t holder[DATASTORE_COUNT];
    int64_t since[DATASTORE_COUNT];
    void (*released)(void *arg);
    void *arg;
};

struct datastore_locks *locks_new(void)
{
    struct datastore_locks *locks = xcalloc(1, sizeof(*locks));
    uv_mutex_init(&locks->lock);
    for (size_t i = 0; i < DATASTORE_COUNT; i++)
        uv_mutex_init(&locks->changing[i]);
    return locks;
}

void locks_free(struct datastore_locks *locks)
{
    if (!locks)
        return;
    for (size_t i = 0; i < DATASTORE_COUNT; i++)
        uv_mutex_destroy(&locks->changing[i]);
    uv_mutex_destroy(&locks->lock);
    free(locks);
}

static const char *datastore_name(enum datastore datastore)
{
    static const char *const names[] = {[DATASTORE_RUNNING] = "running",
                                        [DATASTORE_CANDIDATE] = "candidate",
                                        [DATASTORE_STARTUP] = "startup"};
    return names[datastore];
}

static enum outcome refuse_held(enum error_tag tag, enum datastore datastore, uint32_t holder,
                                struct error *err)
{
    if (err && err->outcome == DONE)
        err->session_id = holder;
    return refuse(err, tag, NULL, "Session %" PRIu32 " has locked %s: try again when it is done.",
                  holder, datastore_name(datastore));
}

enum outcome locks_check(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                         struct error *err)
{
    uv_mutex_lock(&locks->lock);
    bool other = locks->held[datastore] && locks->holder[datastore] != session;
    uint32_t holder = locks->holder[datastore];
    uv_mutex_unlock(&locks->lock);
    return other ? refuse_held(TAG_IN_USE, datastore, holder, err) : DONE;
}

enum outcome locks_begin_change(struct datastore_locks *locks, enum datastore datastore,
                                uint32_t session, struct error *err)
{
    enum outcome outcome = locks_check(locks, datastore, session, err);
    if (outcome != DONE)
        return outcome;
    uv_mutex_lock(&locks->changing[datastore]);
    outcome = locks_check(locks, datastore, session, err);
    if (outcome != DONE)
        uv_mutex_unlock(&locks->changing[datastore]);
    return outcome;
}

void locks_end_change(struct datastore_locks *locks, enum datastore datastore)
{
    uv_mutex_unlock(&locks->changing[datastore]);
}

enum outcome locks_check_free(struct datastore_locks *locks, enum datastore datastore,
                              struct error *err)
{
    uint32_t holder;
    int64_t since;
    return locks_holder(locks, datastore, &holder, &since)
               ? refuse_held(TAG_LOCK_DENIED, datastore, holder, err)
               : DONE;
}

/*
 * Take the lock if it is free, and return whether it was taken.
 * @param[out] holder The session that holds the lock afterwards.
 */
static bool take_if_free(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                         uint32_t *holder)
{
    uv_mutex_lock(&locks->lock);
    bool is_free = !locks->held[datastore];
    if (is_free) {
        locks->held[datastore] = true;
        locks->holder[datastore] = session;
        locks->since[datastore] = clock_now();
    }
    *holder = locks->holder[datastore];
    uv_mutex_unlock(&locks->lock);
    return is_free;
}

enum outcome locks_take(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                        struct error *err)
{
    uint32_t holder;
    /*
     * Check first without the `changing` mutex. The session that holds the lock may be in a long
     * change, and there is no point in waiting for that only to be rejected.
     */
    enum outcome outcome = locks_check_free(locks, datastore, err);
    if (outcome != DONE)
        return outcome;
    uv_mutex_lock(&locks->changing[datastore]);
    bool taken = take_if_free(locks, datastore, session, &holder);
    uv_mutex_unlock(&locks->changing[datastore]);
    return taken ? DONE : refuse_held(TAG_LOCK_DENIED, datastore, holder, err);
}

bool locks_holder(struct datastore_locks *locks, enum datastore datastore, uint32_t *session,
                  int64_t *since)
{
    uv_mutex_lock(&locks->lock);
    bool held = locks->held[datastore];
    *session = locks->holder[datastore];
    *since = locks->since[datastore];
    uv_mutex_unlock(&locks->lock);
    return held;
}

bool locks_held_by(struct datastore_locks *locks, enum datastore datastore, uint32_t session)
{
    uint32_t holder;
    int64_t since;
    return locks_holder(locks, datastore, &holder, &since) && holder == session;
}

void locks_follow(struct datastore_locks *locks, void (*released)(void *arg), void *arg)
{
    uv_mutex_lock(&locks->lock);
    locks->released = released;
    locks->arg = arg;
    uv_mutex_unlock(&locks->lock);
}

bool locks_drop(struct datastore_locks *locks, enum datastore datastore, uint32_t session)
{
    uv_mutex_lock(&locks->lock);
    bool mine = locks->held[datastore] && locks->holder[datastore] == session;
    if (mine)
        locks->held[datastore] = false;
    if (mine && datastore == DATASTORE_RUNNING && locks->released)
        locks->released(locks->arg);
    uv_mutex_unlock(&locks->lock);
    return mine;
}

enum outcome locks_release(struct datastore_locks *locks, enum datastore datastore,
                           uint32_t session, struct error *err)
{
    if (locks_drop(locks, datastore, session))
        return DONE;
    return refuse(err, TAG_OPERATION_FAILED, NULL, "This session has not locked %s.",
                  datastore_name(datastore));
}
