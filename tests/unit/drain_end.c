/*
 * The table of cases of ipvs_judge_drain(): when a server is empty, and what it loses.
 */
#include "given.h"

#include "backends/ipvs/model/drain_end.h"
#include "base/array.h"

#include <cmocka.h>

constexpr uint64_t SECOND = 1'000'000'000;
constexpr uint64_t BEGUN = 100 * SECOND;
constexpr unsigned LOOKS = 20;
constexpr unsigned NEVER = 0;
constexpr unsigned AT_ONCE = LOOKS + 1;

/* The drain is looked at once a second, from its beginning on. */
static const struct row {
    const char *name;
    struct drain_look look;
    unsigned busy;    /* Packets pass during so many seconds. */
    bool has_clients; /* New connections come meanwhile. */
    unsigned changes; /* From this second on, no connection is open here or elsewhere. */
    unsigned due;
    /* The result. */
    unsigned end;
    bool timed_out;
    uint64_t clients; /* At the first look. */
    struct steering_loss loss;
} rows[] = {
    {"no client", .end = 1},
    {"a connection", {.count.open = 2}, .clients = 2, .end = NEVER, .loss.cut = 2},
    {"it closes", {.count.open = 2}, .changes = 5, .clients = 2, .end = 5},
    {"the time is over", {.count.open = 2}, .due = 4, .clients = 2, .end = 4, true, .loss.cut = 2},
    {"the table is unknown", {.is_unknown = true}, .end = NEVER},
    {"until the time is over", {.is_unknown = true}, .due = 4, .end = 4, true},

    {"flows move", {.count = {.flows = 3, .is_movable = true}}, .end = 3, .loss.moved = 3},
    {"or are awaited",
     {.count = {.flows = 3, .awaited = 3}},
     .due = 9,
     .clients = 3,
     .end = 9,
     true,
     .loss.moved = 3},

    {"an answer flows", {.count.half_closed = 2}, .busy = 99, .clients = 2, .loss.cut = 2},
    {"beside new clients", {.count.half_closed = 2}, 99, true, .clients = 2, .loss.cut = 2},
    {"it stalls", {.count.half_closed = 2}, .busy = 4, .clients = 2, .end = 14, .loss.cut = 2},
    {"closed connections", {.count.closing = 900}, .clients = 1, .end = 3},
    {"with counters at zero",
     {.count = {.closing = 9, .packets = UINT64_MAX}},
     .clients = 1,
     .end = 3},
    {"one of them is not", {.count.closing = 900}, .busy = 8, .clients = 1, .end = 11},
    {"it is cut",
     {.count.closing = 900},
     99,
     .due = 8,
     .clients = 1,
     .end = 8,
     true,
     .loss.cut = 1},
    {"an open one explains the packets",
     {.count = {.open = 1, .closing = 9}},
     99,
     .clients = 1,
     .loss.cut = 1},
    {"sticky clients come and go", {.count.closing = 900}, 99, true, .clients = 1, .end = 1},

    {"the master drains", {.master = MASTER_DRAINS, .is_standby = true}, .end = NEVER},
    {"it has finished",
     {{.open = 2, .flows = 1}, .master = MASTER_DRAINED, .is_standby = true},
     .end = AT_ONCE},
    {"another member has clients", {.is_needed_elsewhere = true}, .changes = 6, .end = 6},
    {"its report may be late", {.is_shared = true}, .end = 3},
    {"also after a failover",
     {.is_needed_elsewhere = true, .is_shared = true},
     .changes = 6,
     .end = 8},
    {"or after the last client",
     {.count.open = 1, .is_shared = true},
     .changes = 6,
     .clients = 1,
     .end = 8},
    {"copies hold nothing", {.count.open = 2, .is_standby = true, .is_shared = true}, .end = 3},
};

static void play(const struct row *row)
{
    struct drain_memory memory = {};
    struct drain_result result = {};
    struct drain_look look = row->look;
    unsigned second = 0;
    look.begun = BEGUN;
    look.due = row->due ? BEGUN + row->due * SECOND : 0;
    for (; second <= LOOKS && result.state == DRAIN_GOES_ON; second++) {
        look.now = BEGUN + second * SECOND;
        look.count.packets += second <= row->busy;
        look.count.accepted += row->has_clients || !second;
        if (row->changes && second >= row->changes) {
            look.count.open = 0;
            look.is_needed_elsewhere = false;
        }
        result = ipvs_judge_drain(&look, &memory);
        if (!second && result.clients != row->clients)
            fail_msg("%s: %u clients", row->name, (unsigned)result.clients);
    }
    const unsigned end = result.state == DRAIN_GOES_ON ? NEVER : second == 1 ? AT_ONCE : second - 1;
    if (end != row->end || (result.state == DRAIN_TIMED_OUT) != row->timed_out ||
        result.loss.cut != row->loss.cut || result.loss.moved != row->loss.moved)
        fail_msg("%s: the end %u, %u cut, %u moved", row->name, end, (unsigned)result.loss.cut,
                 (unsigned)result.loss.moved);
}

static void test_each_case(void **state)
{
    for (size_t i = 0; i < COUNT(rows); i++)
        play(&rows[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_case)};
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
