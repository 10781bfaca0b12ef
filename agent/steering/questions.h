/*
 * Questions that this node asks all present members of its group, itself included.
 *
 * The ring delivers questions to all members in one sequence, and each answers at that point. So
 * of two questions that two members ask at once, all members take the same one for the first.
 * Outside a group, this node alone answers, at once. Core thread.
 */
#ifndef NORIA_STEERING_QUESTIONS_H
#define NORIA_STEERING_QUESTIONS_H

#include <jansson.h>

#include "agent/group/group.h"

struct steering;

/** How long an operator's call waits for a member. */
constexpr unsigned MEMBER_ANSWER_MS = 2000;

/** What a question has brought. It is valid during the callback. */
struct answers {
    json_t *own;    /**< This node's answer, or nullptr if the agent stops. */
    json_t *others; /**< The other members' answers, by their names. */
    /** The members that were asked, and have not answered in time. */
    struct group_member silent[GROUP_MEMBERS_MAX];
    size_t silent_count;
};

/**
 * Ask a question. A member of release 0.8.0 gives no answer, and is not waited for.
 * @param question An object with the key "guard" (drain_guard.c) or "checks" (waits.c). The
 *     function takes ownership.
 * @param waits If false, the other members only hear the question.
 * @param done Called once, perhaps before the function returns.
 */
void questions_ask(struct steering *steering, json_t *question, bool waits,
                   void (*done)(void *arg, const struct answers *answers), void *arg);

/** Take a message of the channel RING_ORDERS. Return false if it is no question and no answer. */
bool questions_take(struct steering *steering, uint32_t sender, const json_t *message);

/** End the questions that wait for nobody: members have gone, or the agent stops. */
void questions_review(struct steering *steering);

#endif
