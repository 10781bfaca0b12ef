/*
 * The plan of a graceful removal: who is kept, and what that costs.
 */
#include "tests/unit/given.h"

#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/part.h"
#include "backends/ipvs/model/desired.h"
#include "base/processor_time.h"
#include "base/text.h"

#include <cmocka.h>

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

static struct snapshot *given_server(unsigned reals)
{
    char real[120];
    struct text xml = {0};
    text_add_string(&xml, SERVERS
                    "<virtual-server><name>web</name><address>192.0.2.1</address>"
                    "<port>80</port><graceful-removal xmlns='urn:noria:yang:noria-operations'/>");
    for (unsigned i = 0; i < reals; i++) {
        snprintf(real, sizeof(real),
                 "<real-server><address>10.0.%u.%u</address><port>80</port></real-server>", i / 250,
                 i % 250 + 1);
        text_add_string(&xml, real);
    }
    text_add_string(&xml, "</virtual-server>" END);
    struct snapshot *snapshot = given_snapshot(NULL, xml.data);
    text_free(&xml);
    return snapshot;
}

/* Remove all busy real servers but one. @return Milliseconds of processor time. */
static int64_t plan_removal(unsigned reals)
{
    struct snapshot *before = given_server(reals), *after = given_server(1);
    const struct entry *entry = lookup_entry(schema, before, UNIT, "web");
    struct ipvs_part part = {.before = &entry, .before_count = 1};
    assert_int_equal(ipvs_desired_services(entry, &part.held, NULL), DONE);
    for (int i = 0; i < 2; i++) /* like the services of a group */
        assert_int_equal(
            ipvs_desired_services(lookup_entry(schema, after, UNIT, "web"), &part.desired, NULL),
            DONE);
    ipvs_service_sort(part.held.services);
    for (unsigned i = 0; i < reals; i++)
        part.held.services->destinations[i].active = 1;

    const int64_t begun = processor_ms();
    ipvs_leaving_plan(&part);
    const int64_t used = processor_ms() - begun;
    assert_int_equal(part.leavers.count, reals - 1);
    assert_int_equal(part.desired.services[1].count, reals);

    ipvs_leavers_clear(&part.leavers);
    ipvs_table_clear(&part.desired);
    ipvs_table_clear(&part.held);
    snapshot_unref(before);
    snapshot_unref(after);
    return used;
}

static void the_cost_grows_linearly(void **state)
{
    const int64_t few = plan_removal(800), many = plan_removal(8000);
    assert_in_range(many, 0, 30 * few + 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_cost_grows_linearly)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
