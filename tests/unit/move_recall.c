/*
 * Which services an undone move asks back from the new member, and how long it waits for them.
 *
 * alpha has undone its maintenance, and bravo is the new member.
 */
#include "tests/unit/given.h"

#include "agent/readiness/internal.h"
#include "tests/unit/given_report.h"

#include <cmocka.h>

#define LIMIT_MS 15000

struct undo {
    const char *name;
    enum service_kind kind;
    bool recalls, waits;
    bool was_dead, was_standby;
    struct says alpha, bravo;
    const char *excused; /* a fault from before the move */
};

#define INSTANCE SERVICE_INSTANCE
#define VOLUME SERVICE_VOLUME
#define RECALLED .recalls = true, .waits = true
#define FAILS_THERE .bravo = {.serves = true, .failing = "db"}

static const struct undo undos[] = {
    {"a volume's service fails there", VOLUME, RECALLED, FAILS_THERE},
    {"it works there", VOLUME, .bravo = {.serves = true}},
    {"it still starts there", VOLUME, .bravo = {.serves = true, .starting = "db"}},
    {"it failed here too", VOLUME, FAILS_THERE, .excused = "db"},
    {"another service failed here", VOLUME, RECALLED, FAILS_THERE, .excused = "mail"},
    {"the volume was dead here", VOLUME, FAILS_THERE, .was_dead = true},
    {"the volume was not here", VOLUME, FAILS_THERE, .was_standby = true},
    {"the data here are behind", VOLUME, .waits = true, .alpha = {.readiness = READINESS_NOT},
     FAILS_THERE},
    {"the volume is on its way", VOLUME, .waits = true},
    {"it is back, and starts", VOLUME, .waits = true,
     .alpha = {.serves = true, .readiness = READINESS_NOT_YET}},
    {"it is back", VOLUME, .alpha = {.serves = true}},
    {"an instance is still there", INSTANCE, RECALLED, .bravo = {.serves = true}},
    {"a master that is cut off keeps it", INSTANCE, RECALLED, .alpha = {.serves = true},
     .bravo = {.serves = true}},
    {"this member is not ready for it", INSTANCE, .waits = true,
     .alpha = {.readiness = READINESS_NOT}, .bravo = {.serves = true}},
    {"the instance is back", INSTANCE, .alpha = {.serves = true}},
};

static bool is_right(const struct undo *undo, struct agent *agent)
{
    struct report *own = write_report(undo->kind, false, &(struct member){.first = undo->alpha}),
                  *peer = write_report(undo->kind, false, &(struct member){.first = undo->bravo});
    struct moved_service service = {undo->kind,
                                    "s0",
                                    !undo->was_standby,
                                    true,
                                    {undo->was_dead, &undo->excused, undo->excused != NULL}};
    json_auto_t *record = json_object();
    struct services services = {.agent = agent,
                                .own = own,
                                .reports = {{{"alpha", own}, {"bravo", peer}}, 2},
                                .moves = {.record = record, .services = &service, .count = 1}};
    const bool waits = move_recall(&services, LIMIT_MS - 1);
    const bool waits_longer = move_recall(&services, LIMIT_MS);
    const json_t *recall =
        json_object_get(record, undo->kind == VOLUME ? "recall-volumes" : "recall");
    report_free(own);
    report_free(peer);
    return waits == undo->waits && !waits_longer && json_object_size(recall) == undo->recalls;
}

static void an_undo_recalls_only_what_would_work_here(void **state)
{
    struct agent agent = {.schema = schema, .running = given_snapshot(NULL, SERVERS END)};
    size_t wrong = 0;
    for (const struct undo *undo = undos; undo < undos + COUNT(undos); undo++)
        if (!is_right(undo, &agent)) {
            print_error("%s\n", undo->name);
            wrong++;
        }
    snapshot_unref(agent.running);
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(an_undo_recalls_only_what_would_work_here)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
