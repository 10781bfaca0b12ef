/*
 * What a planned move decides from the members' reports and the engines' facts, and when.
 *
 * alpha judges. Each case is played second by second, until the move is done or goes back.
 */
#include "agent/readiness/move_progress.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include "tests/unit/move_leaving.h"
#include "tests/unit/move_leaving_stateful.h"
#include "tests/unit/move_returning.h"

#include <cmocka.h>

#define BEGIN_MS 1000000

static struct engine_facts complete(struct engine_facts engine, const char *leader)
{
    if (engine.way.deadline != ENGINE_DECIDES)
        engine.way.deadline = BEGIN_MS + engine.way.deadline * 1000;
    engine.way.reason = engine.way.reason ? engine.way.reason : "";
    engine.election_ms = ELECTION_S * INT64_C(1000);
    engine.leader = leader;
    return engine;
}

static bool has_text(const struct move_progress *progress, const char *text)
{
    if (progress->step == DECISION_GO_BACK)
        return text && strstr(progress->reason, text);
    for (size_t i = 0; text && i < progress->remaining_count; i++)
        if (strstr(progress->remaining[i], text))
            return true;
    return !text && !progress->remaining_count;
}

static struct report *write_member(const struct move_facts *facts, const struct play *play,
                                   const struct member *member)
{
    if (member->sends >= NO_REPORT)
        return NULL;
    json_t *report = begin_report(member);
    for (size_t i = 0; i < facts->count; i++)
        write_service(report, facts->services[i].kind, facts->services[i].name,
                      play->with && i == 1 ? &member->second : &member->first);
    return end_report(report, member);
}

static struct move_progress look(const struct play *play, struct move_facts *facts,
                                 const struct world *world, struct report *own, struct report *peer)
{
    const bool is_away = world->bravo.sends == AWAY;
    const struct reports reports = {
        {{"alpha", own}, {"bravo", peer}}, 2 - is_away - play->is_alone, is_away};
    facts->reports = &reports;
    facts->obstacle = world->obstacle;
    for (size_t i = 0; i < facts->count; i++)
        facts->services[i].engine =
            play->with && i == 1
                ? complete(world->second_engine, play->with < FREE_VOLUME ? "s0" : NULL)
                : complete(world->engine, NULL);
    const struct move_progress progress = move_progress_step(facts);
    facts->waited = progress.waited;
    facts->reports = NULL;
    return progress;
}

static bool is_expected(const struct play *play, const struct move_progress *progress, bool returns)
{
    return progress->step == play->step && has_text(progress, play->text) &&
           (!play->clauses || progress->remaining_count == play->clauses) &&
           progress->outage == play->outage && progress->drains == play->drains &&
           (!returns || progress->is_under_way ==
                            (play->is_under_way || play->outage == MOVE_UNSERVED_FOR_NOW));
}

/* Return whether the case ends as its row says. */
static bool play_seconds(const struct play *play, struct move_facts *facts)
{
    bool has_ended = false, is_right = false;
    for (int second = 0, rechecks = 0; !has_ended; second++) {
        const struct world *world = play->last_s && second >= play->last_s   ? &play->last
                                    : play->turn_s && second >= play->turn_s ? &play->later
                                                                             : &play->now;
        struct report *own = write_member(facts, play, &world->alpha),
                      *peer = write_member(facts, play, &world->bravo);
        facts->now = BEGIN_MS + second * INT64_C(1000);
        CLEANUP(move_progress_clear)
        struct move_progress progress = look(play, facts, world, own, peer);
        rechecks += progress.rechecks;
        has_ended = progress.step != DECISION_WAIT || second == LIMIT_S;
        is_right = second == play->second && rechecks == play->rechecks &&
                   is_expected(play, &progress, facts->returns);
        if (has_ended && !is_right)
            print_error("%s: step %d at %d s, outage %d, %d rechecks: %s\n", play->name,
                        (int)progress.step, second, (int)progress.outage, rechecks,
                        progress.reason            ? progress.reason
                        : progress.remaining_count ? *progress.remaining
                                                   : "");
        report_free(own);
        report_free(peer);
    }
    return is_right;
}

static bool play_one(const struct play *play, bool returns)
{
    static const char *const copies[] = {"copy1", "copy2", "copy3", "copy4",
                                         "copy5", "copy6", "copy7"};
    size_t excused = 0, count = 1;
    while (play->excused[excused])
        excused++;
    struct moved_service services[2 + COUNT(copies)] = {{play->kind,
                                                         "s0",
                                                         !play->was_elsewhere,
                                                         !play->unguarded,
                                                         {play->was_dead, play->excused, excused}}};
    if (play->with)
        services[count++] = (struct moved_service){play->with == LED_ADDRESS  ? SERVICE_ADDRESS
                                                   : play->with == A_RESOURCE ? SERVICE_RESOURCE
                                                                              : VOLUME,
                                                   play->with == LED_NAMESAKE ? "s0" : "s1",
                                                   !returns,
                                                   !play->unguarded,
                                                   {play->second_was_dead, play->excused, excused}};
    for (size_t i = 0; i < play->copies; i++) {
        services[count] = services[0];
        services[count++].name = copies[i];
    }
    struct move_facts facts = {.services = services,
                               .count = count,
                               .returns = returns,
                               .undoes = play->undoes,
                               .forced = play->forced,
                               .arrived = play->arrived,
                               .rebooted = play->rebooted,
                               .serves_in_place = play->serves_in_place,
                               .spare = {.names = &play->spare, .count = play->spare != NULL}};
    return play_seconds(play, &facts);
}

static void play_all(const struct play *plays, size_t count, bool returns)
{
    size_t wrong = 0;
    for (size_t i = 0; i < count; i++)
        wrong += !play_one(&plays[i], returns);
    assert_int_equal(wrong, 0);
}

static void each_leaving_has_its_decision(void **state)
{
    assert_false(faults_hash("web") & ~(faults_hash("web-old") | faults_hash("web-stage")));
    play_all(leaving, COUNT(leaving), false);
}

static void each_stateful_leaving_has_its_decision(void **state)
{
    play_all(leaving_stateful, COUNT(leaving_stateful), false);
}

static void each_return_has_its_decision(void **state)
{
    play_all(returning, COUNT(returning), true);
}

static void the_reports_show_where_a_resource_can_go(void **state)
{
    static const struct {
        const char *name;
        enum service_kind kind;
        bool sees_takers, may_stop;
        struct member bravo;
        unsigned away;
    } rows[] = {
        {"a ready peer", SERVICE_RESOURCE, true, false},
        {"an unfit peer", SERVICE_RESOURCE, true, false, {UNFIT}},
        {"a peer that has not read the cluster yet", SERVICE_RESOURCE, false, false, {LACKS_IT}},
        {"a third member without an agent", SERVICE_RESOURCE, false, false, .away = 1},
        {"a resource that is bound to its node",
         SERVICE_RESOURCE,
         true,
         true,
         {{.loss = "It stops."}}},
        {"an instance that only loses connections",
         INSTANCE,
         true,
         false,
         {{.loss = "They break."}}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        const enum service_kind kind = rows[i].kind;
        struct report *own = write_report(kind, false, &(struct member){SERVES}),
                      *peer = write_report(kind, false, &rows[i].bravo);
        const struct reports reports = {{{"alpha", own}, {"bravo", peer}}, 2, rows[i].away};
        const bool is_right = move_sees_takers(&reports, kind, "s0") == rows[i].sees_takers &&
                              move_may_stop(&reports, kind, "s0") == rows[i].may_stop;
        report_free(own);
        report_free(peer);
        if (!is_right)
            fail_msg("%s", rows[i].name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_leaving_has_its_decision),
                                       cmocka_unit_test(each_stateful_leaving_has_its_decision),
                                       cmocka_unit_test(each_return_has_its_decision),
                                       cmocka_unit_test(the_reports_show_where_a_resource_can_go)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
