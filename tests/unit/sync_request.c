/*
 * When a standby notices a loss, asks for the table, and is ready.
 */
#include "backends/ipvs/sync/request.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include "backends/ipvs/sync/coverage.h"
#include "backends/ipvs/sync/tally.h"
#include "base/array.h"

#include <cmocka.h>

/*
 * Each letter of `events` is a second: '.' has a note, '_' has none, 'd' has only a datagram of the
 * daemon, 'L' shows a loss, 'R' returns a real server, 'A' begins a request, 'S' says that the
 * master is sending, 'W' ends a whole copy, and 'P' a part. `progress` has the first letter of each
 * result, in lower case while no request is due.
 */
static void each_sign_of_a_loss_renews_the_request(void **state)
{
    static const char letters[] = {
        [CONNECTION_TABLE_UNANSWERED] = 'U', [CONNECTION_TABLE_COMING] = 'C',
        [CONNECTION_TABLE_PARTIAL] = 'P',    [CONNECTION_TABLE_RECEIVED] = 'R',
        [CONNECTION_TABLE_SILENT] = 'S',     [CONNECTION_TABLE_BEHIND] = 'B'};
    static const struct {
        const char *events, *progress;
    } cases[] = {
        {"A.SSW...............W..", "UUCCrrrrrrrrrrrrrrrRrrr"}, /* one more copy, and no third */
        {"AS___________.W", "UCCCCCCCCCCCBCr"},                 /* silence confirms nothing */
        {"AP___________.", "UpppppppppppbC"},
        {"AW___________.W", "UrrrrrrrrrrrsCr"},               /* the link has returned */
        {"d______d______d______d", "uuuuuuuuuuuuuuuuuuuuuu"}, /* the master has no agent */
        {"AW______d.W", "UrrrrrrrrUr"},
        {"AW____.", "Urrrrrr"},
        {"AW......L.W", "UrrrrrrrRRr"},
        {"AW.L...W", "UrrrrrRr"}, /* a pause between two copies */
        {"AW......L...........W", "UrrrrrrrRRRRRRRRRRRRr"},
        {"AW......LP...............", "UrrrrrrrRrrrrrrrrrrrrrrrR"}, /* a part repairs no loss */
        {"AW......RP...............", "UrrrrrrrRrrrrrrrrrrrrrrrr"}, /* a return is no loss */
        {"ASLW.....W", "UCCrrrrrRr"}, /* the copy may be older than the loss */
        {"ALLWLLLLLLLLLLLLWLL", "UCCrrrrrRRRRRRRRrrr"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct sync_request request = {0};
        char progress[32] = "";
        for (size_t second = 0; cases[i].events[second]; second++) {
            const char event = cases[i].events[second];
            const int64_t now = 1000 * (1 + (int64_t)second);
            const bool was_alone = !second || strchr("_d", cases[i].events[second - 1]);
            request.wants_copy |= event == 'R';
            if (sync_request_get_progress(&request, now) == CONNECTION_TABLE_SILENT && event == '.')
                sync_request_begin(&request, now); /* VRRP has begun to learn again. */
            if (event != '_')
                sync_request_hear(&request, now, event != 'd', event == 'L', now);
            if (event == 'A' || (event == '.' && was_alone && request.lacked_at))
                sync_request_begin(&request, now);
            if (event == 'W' || event == 'P')
                sync_request_end_copy(&request, event == 'W', now);
            request.is_answered |= event == 'S';
            const char letter = letters[sync_request_get_progress(&request, now)];
            progress[second] = (char)(sync_request_send(&request, now) ? letter : letter | ' ');
        }
        assert_string_equal(progress, cases[i].progress);
    }
}

static void missed_connections_age_only_while_the_master_is_heard(void **state)
{
    struct sync_request request = {0};
    sync_request_hear(&request, 1000, true, true, 1000);
    sync_request_age(&request, 900, 2000000);
    assert_int_equal(sync_request_get_progress(&request, 2000000), CONNECTION_TABLE_BEHIND);
    request.heard_at = 2000000;
    sync_request_age(&request, 900, 2000000);
    assert_int_equal(sync_request_get_progress(&request, 2000000), CONNECTION_TABLE_RECEIVED);
}

/* Each digit is the difference between the two counts at a note. */
static void a_tally_reports_each_lasting_difference_once(void **state)
{
    static const struct {
        const char *differences, *losses;
    } cases[] = {
        {"55555", "....."},     {"55777777", "...L...."}, {"556556", "......"},
        {"5567899", "...L.L."}, {"554555", "......"},     {"54444455", ".......L"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct sync_tally tally = {.received = UINT32_MAX - 200};
        char losses[16] = "";
        for (size_t k = 0; cases[i].differences[k]; k++) {
            tally.received += 100;
            const uint32_t sent = tally.received + (uint32_t)cases[i].differences[k];
            losses[k] = sync_tally_compare(&tally, 1, sent) ? 'L' : '.';
        }
        assert_string_equal(losses, cases[i].losses);
        assert_false(sync_tally_compare(&tally, 2, tally.received + 1000));
        assert_false(sync_tally_compare(&tally, 2, tally.received + 1000));
    }
}

static void set_parameter(struct ipvs_settings *settings, const char *name, const char *value)
{
    for (size_t i = 0; i < IPVS_PARAMETERS; i++)
        if (!strcmp(ipvs_parameters[i].name, name))
            settings->parameters[i] = (char *)value;
}

static void the_kernel_s_values_decide_whether_the_record_is_whole(void **state)
{
    static const struct {
        const char *name, *value;
        uint16_t family, length, mtu;
        uint32_t seconds;
    } cases[] = {
        {"sync-ports", "4", AF_INET, 1472, 1500, 904},
        {"sync-retries", "3", AF_INET, 1232, 1400, 904},
        {"sync-threshold", "3", AF_INET6, 1232, 1280, 904},
        {"sync-refresh-period", "200", AF_INET, 8972, 9000, 1100},
        {"sync-refresh-period", "0", AF_INET, 1232, 1500, 0},
        {"sync-period", "50", AF_INET, 1232, 1500, 0},
        {"sync-persist-mode", "1", AF_INET, 1232, 1500, 0},
        {"sync-version", "0", AF_INET, 1232, 1500, 0},
        {"sync-qlen-max", "8", AF_INET, 1232, 1500, 0},
        {"", "", AF_INET, 1472, 1400, 0},
        {"", "", AF_INET6, 1472, 1500, 0},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct ipvs_settings held = {.daemons[IPVS_MASTER] = {true, .max_length = cases[i].length,
                                                              .family = cases[i].family}};
        set_parameter(&held, "sync-refresh-period", "4");
        set_parameter(&held, "sync-version", "1");
        set_parameter(&held, "sync-qlen-max", "15000");
        set_parameter(&held, cases[i].name, cases[i].value);
        assert_int_equal(sync_find_coverage(&held, cases[i].mtu), cases[i].seconds);
        const char *omission = sync_find_omission(&held);
        assert_int_equal(!!omission, *cases[i].name && !cases[i].seconds);
        assert_true(!omission || strstr(omission, cases[i].name));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_sign_of_a_loss_renews_the_request),
        cmocka_unit_test(missed_connections_age_only_while_the_master_is_heard),
        cmocka_unit_test(a_tally_reports_each_lasting_difference_once),
        cmocka_unit_test(the_kernel_s_values_decide_whether_the_record_is_whole),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
