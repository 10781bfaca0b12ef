/*
 * What a slurm.conf means, which jobs another one ends, and what is kept for them.
 */
#include "backends/compute/amend.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/array.h"

static struct conf_pool load(const char *text)
{
    struct conf_pool pool = {0};
    assert_int_equal(conf_pool_load("slurm.conf", text, &pool, NULL), DONE);
    return pool;
}

static const char *of_node(const struct conf_pool *pool, const char *node, const char *name)
{
    assert_non_null(conf_node_find(pool, node));
    return conf_value(conf_node_find(pool, node)->entry, name, "-");
}

static const char *of_partition(const struct conf_pool *pool, const char *entry, const char *name)
{
    assert_non_null(conf_partition_find(pool, entry));
    return conf_value(conf_partition_find(pool, entry), name, "-");
}

static void test_lines_are_cut_as_slurm_does(void **state)
{
    struct conf_pool pool =
        load("NodeName=a \\\r\n CPUs=2 \\ \n Weight=3 \\ # why\n Feature=x\\\ny\n"
             "# a comment does not go on \\\n"
             "NodeName=b Reason=\"one\t\\# two\" Gres=\"q\"r\n"
             "Prolog = /a\\\\\nEpilog=/b#c\nepilog=/d");
    assert_string_equal(of_node(&pool, "a", "Weight"), "3");
    assert_string_equal(of_node(&pool, "a", "Feature"), "xy");
    assert_string_equal(of_node(&pool, "b", "Reason"), "one\t# two");
    assert_string_equal(of_node(&pool, "b", "Gres"), "\"q\"r");
    assert_string_equal(conf_top_value(&pool, "Prolog"), "/a\\");
    assert_string_equal(conf_top_value(&pool, "Epilog"), "/d");
    conf_pool_free(&pool);
}

static void test_files_that_are_refused(void **state)
{
    static const char *const wrong[] = {"Prolog=\n",
                                        "\xef\xbb\xbfProlog=/a\n",
                                        "NodeName=n[1-2]\nNodeName=n2\n",
                                        "PartitionName=p\nPartitionName=p\n",
                                        "Include /proc/none/slurm.conf\n",
                                        (CONF_BEGIN "Prolog=/a\n")};
    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++) {
        struct conf_pool pool = {0};
        assert_int_equal(conf_pool_load("slurm.conf", wrong[i], &pool, NULL), REFUSED);
        conf_pool_free(&pool);
    }
}

static void test_a_value_replaces_its_default(void **state)
{
    struct conf_pool pool =
        load("NodeName=a\nNodeName=DEFAULT CPUs=4 Feature=old\nNodeName=default Weight=2\n"
             "NodeName=b Procs=8 Features=new\n"
             "PartitionName=DEFAULT Nodes=a,b AllowAccounts=students ExclusiveUser=YES Default=1\n"
             "PartitionName=z Nodes=a AllowAccounts=staff\nPartitionName=y\nPartitionName=x "
             "Default=no\n");
    assert_string_equal(of_node(&pool, "a", "CPUs"), "-");
    assert_string_equal(of_node(&pool, "b", "CPUs"), "4");
    assert_string_equal(of_node(&pool, "b", "Feature"), "new");
    assert_string_equal(of_node(&pool, "b", "Weight"), "2");
    assert_string_equal(of_partition(&pool, "z", "AllowAccounts"), "staff");
    assert_string_equal(of_partition(&pool, "z", "ExclusiveUser"), "-");
    assert_string_equal(of_partition(&pool, "z", "Default"), "-");
    assert_true(conf_is_true(of_partition(&pool, "y", "Default")));
    conf_pool_free(&pool);
}

static void test_numbers_and_times(void **state)
{
    static const struct {
        const char *text;
        uint64_t minutes;
    } times[] = {{"90", 90},    {"1:01", 2},      {"2:00:00", 120},
                 {"1-2", 1560}, {"1-0:30", 1470}, {"-1", CONF_UNLIMITED},
                 {"010", 10},   {"0-0:0:1", 1},   {"infinite", CONF_UNLIMITED}};
    uint64_t number;
    for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++) {
        assert_true(conf_minutes(times[i].text, &number));
        assert_int_equal(number, times[i].minutes);
    }
    assert_false(conf_minutes("1h", &number) || conf_minutes("1:2:3:4", &number));
    assert_true(conf_number("010", &number) && number == 8);
    assert_true(conf_number("64k", &number) && number == 65536);
    assert_false(conf_number("-1", &number) || conf_number("", &number));
}

static void test_changes_that_harm_or_need_a_restart(void **state)
{
    static const struct {
        const char *after;
        bool harms, restarts;
    } cases[] = {
        {"NodeName=n1 CPUs=2 Gres=gpu:1\nNodeName=n2 CPUs=2 Gres=gpu:1 Weight=2", false, false},
        {"NodeName=n[1-3] CPUs=2 Gres=gpu:1", false, true},
        {"NodeName=n[1-2] Sockets=1 CoresPerSocket=2 Gres=gpu:1", false, true},
        {"NodeName=n[1-2] CPUs=2 Gres=gpu:1\nSlurmctldHost=other", false, true},
        {"NodeName=n[1-2] CPUs=2 ThreadsPerCore=2 Gres=gpu:1", true, true},
        {"NodeName=n[1-2] CPUs=2", true, true},
        {"NodeName=n[1-2] CPUs=2 Gres=gpu:1 NodeAddr=x[1-2]", true, true},
        {"NodeName=n[1-2] CPUs=2 Gres=gpu:1 State=down", true, true},
        {"NodeName=n1 CPUs=2 Gres=gpu:1", true, true},
    };
    struct conf_pool before = load("NodeName=n[1-2] CPUs=2 Gres=gpu:1");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct conf_pool after = load(cases[i].after);
        assert_int_equal(conf_can_end_jobs(&before, &after), cases[i].harms);
        assert_int_equal(conf_needs_restart(&before, &after), cases[i].restarts);
        conf_pool_free(&after);
    }
    conf_pool_free(&before);
}

static void test_what_jobs_need_is_kept(void **state)
{
    struct conf_pool disk = load(
        CONF_BEGIN "GresTypes=gpu\nNodeName=n[1-3] NodeAddr=a[1-3] Port=71-73 CPUs=4 Gres=gpu:1\n"
                   "PartitionName=p Nodes=n[2-3] MaxTime=5 Default=YES\n" CONF_END);
    struct conf_pool wanted = load(CONF_BEGIN "NodeName=n[1-2] NodeAddr=a[1-2] CPUs=2\n" CONF_END);
    struct compute_state *live = compute_state_parse(
        strdup(""), strdup("PartitionName=p\n   Nodes=n[2-3]\n   State=UP\n"), NULL);
    struct conf_impact impact = {.disk = &disk, .wanted = &wanted};
    conf_impact_add(&impact, &(struct conf_job){"7", "p", "n2", "", false});
    conf_impact_add(&impact, &(struct conf_job){"8_[1-4]", "p", "", "n1,n3", false});
    conf_impact_end(&impact);
    assert_int_equal(impact.ended.count, 0);
    assert_string_equal(impact.kept.ids, "7, 8_[1-4]");
    char *text = conf_amend(&(struct conf_amendment){.impact = &impact, .live = live});
    struct conf_pool kept = load(text);
    assert_string_equal(of_node(&kept, "n1", "CPUs"), "2");
    assert_string_equal(of_node(&kept, "n2", "CPUs"), "4");
    assert_string_equal(of_node(&kept, "n3", "Port"), "73");
    assert_string_equal(conf_node_find(&kept, "n3")->address, "a3");
    assert_string_equal(conf_top_value(&kept, "GresTypes"), "gpu");
    assert_string_equal(of_partition(&kept, "p", "State"), "drain");
    assert_string_equal(of_partition(&kept, "p", "Nodes"), "n2,n3");
    assert_string_equal(of_partition(&kept, "p", "MaxTime"), "5");
    conf_impact_free(&impact);
    impact.former = &disk;
    for (int i = 0; i < 100; i++)
        conf_impact_add(&impact, &(struct conf_job){"12345_6", "p", "", "", false});
    assert_int_equal(impact.ended.count, 100);
    assert_string_equal(impact.ended.first, "12345");
    assert_string_equal(strrchr(impact.ended.ids, ','), ", ...");
    conf_impact_free(&impact);
    free(text);
    compute_state_unref(live);
    conf_pool_free(&kept);
    conf_pool_free(&wanted);
    conf_pool_free(&disk);
}

/* Slurm 24.11 and 26.05 print settings that 22.05 lacks, or has under another name. */
static void test_settings_of_newer_versions_are_compared(void **state)
{
    static const struct {
        const char *configured, *printed, *set_again;
    } cases[] = {
        {"OverSubscribe=EXCLUSIVE", "Exclusive=NODE OverSubscribe=NO", NULL},
        {"ExclusiveUser=YES", "Exclusive=USER OverSubscribe=NO", NULL},
        {"ExclusiveTopo=YES", "Exclusive=TOPO OverSubscribe=NO", NULL},
        {"Exclusive=none", "Exclusive=NO OverSubscribe=NO", NULL},
        {"ExclusiveUser=YES", "Exclusive=NO OverSubscribe=NO", "Exclusive=NO"},
        {"", "Exclusive=NODE OverSubscribe=NO", "Exclusive=NODE"},
        {"", "ExclusiveUser=NO ExclusiveTopo=YES", "ExclusiveTopo=YES"},
        {"", "PowerDownOnIdle=YES", "PowerDownOnIdle=YES"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        AUTO_FREE char *file = xformat("PartitionName=p %s\n", cases[i].configured);
        CLEANUP(conf_pool_free) struct conf_pool pool = load(file);
        CLEANUP(compute_overrides_free) struct compute_overrides found = {0};
        struct compute_state *live = compute_state_parse(
            xstrdup(""), xformat("PartitionName=p\n   %s\n", cases[i].printed), NULL);
        compute_overrides_find(&(struct compute_files){.present = &pool}, live, &found);
        AUTO_FREE char *lines = compute_overrides_lines(&found, false);
        assert_int_equal(found.count, cases[i].set_again != NULL);
        assert_true(!cases[i].set_again || strstr(lines, cases[i].set_again));
        compute_state_unref(live);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lines_are_cut_as_slurm_does),
        cmocka_unit_test(test_files_that_are_refused),
        cmocka_unit_test(test_a_value_replaces_its_default),
        cmocka_unit_test(test_numbers_and_times),
        cmocka_unit_test(test_changes_that_harm_or_need_a_restart),
        cmocka_unit_test(test_what_jobs_need_is_kept),
        cmocka_unit_test(test_settings_of_newer_versions_are_compared),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
