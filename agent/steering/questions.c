/*
 * The messages on the channel RING_ORDERS are:
 *
 *     {"ask": N, "question": {...}}
 *     {"asked": N, "by": MEMBER, "answer": {...}}
 */
#include "agent/steering/questions.h"

#include <stdlib.h>

#include "agent/steering/drain_guard.h"
#include "agent/steering/giving.h"
#include "agent/steering/internal.h"
#include "base/timer.h"

struct question {
    struct question *next;
    struct steering *steering;
    json_int_t serial;
    json_t *text;           /* Owned. */
    struct answers answers; /* Owns its objects. */
    uv_timer_t *limit;      /* Owned. */
    void (*done)(void *arg, const struct answers *answers);
    void *arg;
};

static json_t *answer(struct steering *steering, uint32_t asker, const json_t *question)
{
    const json_t *guard = json_object_get(question, "guard");
    return guard ? drain_guard_answer(steering, asker, guard)
                 : waits_answer(steering, json_object_get(question, "checks"));
}

/* List the members whose answers are still due. */
static void list_silent(struct question *question)
{
    struct group *group = question->steering->agent->group;
    struct answers *answers = &question->answers;
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = group ? group_members(group, members) : 0;
    answers->silent_count = 0;
    for (const struct group_member *at = members; at < members + count; at++)
        if (at->present && at->id != group_self(group) && !group_member_hangs(group, at->id) &&
            !shared_orders_is_older(group, at->id) && !json_object_get(answers->others, at->name))
            answers->silent[answers->silent_count++] = *at;
}

/* The question is not in the list any more. */
static void finish(struct question *question)
{
    struct steering *steering = question->steering;
    if (!question->answers.own && !steering->stopping)
        question->answers.own = answer(steering, steering_self(steering), question->text);
    question->done(question->arg, &question->answers);
    timer_free(question->limit);
    json_decref(question->text);
    json_decref(question->answers.own);
    json_decref(question->answers.others);
    free(question);
}

static void on_limit(uv_timer_t *timer)
{
    struct question *question = timer->data, **place = &question->steering->questions;
    while (*place != question)
        place = &(*place)->next;
    *place = question->next;
    list_silent(question);
    finish(question);
}

static bool is_complete(struct question *question)
{
    if (question->steering->stopping)
        return true;
    list_silent(question);
    return question->answers.own && !question->answers.silent_count;
}

/* The end of a question may add or end others, so each search begins anew. */
void questions_review(struct steering *steering)
{
    for (struct question **place = &steering->questions; *place;) {
        struct question *question = *place;
        if (!is_complete(question)) {
            place = &question->next;
            continue;
        }
        *place = question->next;
        finish(question);
        place = &steering->questions;
    }
}

void questions_ask(struct steering *steering, json_t *question, bool waits,
                   void (*done)(void *arg, const struct answers *answers), void *arg)
{
    struct question *asked = xmalloc(sizeof(*asked));
    *asked = (struct question){.steering = steering,
                               .serial = ++steering->serial,
                               .text = question,
                               .answers.others = json_object(),
                               .limit = timer_new(&steering->agent->loop, asked),
                               .done = done,
                               .arg = arg};
    list_silent(asked);
    const bool is_sent =
        asked->answers.silent_count &&
        group_send_json(steering->agent->group, RING_ORDERS,
                        json_pack("{sI sO}", "ask", asked->serial, "question", question));
    if (!waits)
        asked->answers.silent_count = 0;
    if (!is_sent || !waits) {
        finish(asked);
        return;
    }
    asked->next = steering->questions;
    steering->questions = asked;
    uv_timer_start(asked->limit, on_limit, MEMBER_ANSWER_MS, 0);
}

static struct question *find(const struct steering *steering, const json_t *serial)
{
    struct question *question = steering->questions;
    while (question && question->serial != json_integer_value(serial))
        question = question->next;
    return question;
}

static void take_answer(struct steering *steering, uint32_t sender, const json_t *message)
{
    struct question *question = find(steering, json_object_get(message, "asked"));
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = question ? group_members(steering->agent->group, members) : 0;
    for (size_t i = 0; i < count; i++)
        if (members[i].id == sender)
            json_object_set(question->answers.others, members[i].name,
                            json_object_get(message, "answer"));
}

bool questions_take(struct steering *steering, uint32_t sender, const json_t *message)
{
    const uint32_t self = steering_self(steering);
    json_t *serial = json_object_get(message, "ask");
    struct question *own = serial && sender == self ? find(steering, serial) : nullptr;
    if (!serial && !json_object_get(message, "asked"))
        return false;
    if (own && !own->answers.own)
        own->answers.own = answer(steering, self, own->text);
    else if (serial && sender != self)
        group_send_json(steering->agent->group, RING_ORDERS,
                        json_pack("{sO sI so}", "asked", serial, "by", (json_int_t)sender, "answer",
                                  answer(steering, sender, json_object_get(message, "question"))));
    else if (json_integer_value(json_object_get(message, "by")) == self)
        take_answer(steering, sender, message);
    questions_review(steering);
    return true;
}
