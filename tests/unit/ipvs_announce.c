/*
 * The book of routes: what the votes of virtual servers that share an address come to.
 */
#include "tests/unit/given.h"

#include "backends/ipvs/routes/book.h"

#include <cmocka.h> /* its macro fail() hides base/outcome.h's function */

#define ADDRESS "<address>192.0.2.1</address><port>80</port>"

/* Enter a virtual server whose addresses are all local. */
static struct ipvs_offer *enter(struct ipvs_book *book, const char *name, const char *service,
                                const char *announce)
{
    char *xml = NULL;
    struct lyd_node *tree = NULL;
    assert_true(asprintf(&xml,
                         SERVERS "<virtual-server><name>%s</name>%s<announce "
                                 "xmlns='urn:noria:yang:noria-announce'>%s</announce>"
                                 "</virtual-server>" END,
                         name, service, announce) > 0);
    assert_int_equal(
        lyd_parse_data_mem(schema->ctx, xml, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &tree),
        0);
    struct ipvs_offer *offer = ipvs_book_enter(book, lyd_child(tree));
    for (size_t i = 0; i < offer->count; i++)
        offer->claims[i].locality = IPVS_LOCALITY_HERE;
    lyd_free_all(tree);
    free(xml);
    return offer;
}

/* Do as a kernel that takes everything. @return How many routes have changed. */
static size_t carry_out(struct ipvs_book *book)
{
    size_t changes = 0;
    for (struct ipvs_book_route *route; (route = ipvs_book_next(book));) {
        changes += route->held != ipvs_book_wants(route);
        route->held = ipvs_book_wants(route);
        ipvs_book_tidy(book, route);
    }
    return changes;
}

static void votes_decide_on_a_shared_address(void **state)
{
    static const struct {
        enum ipvs_offer_status first, second;
        bool required; /* the second one */
        bool comes, stays;
    } cases[] = {
        {IPVS_OFFER_OFFERED, IPVS_OFFER_QUORUM_LOST, false, true, true},
        {IPVS_OFFER_OFFERED, IPVS_OFFER_QUORUM_LOST, true, false, false},
        {IPVS_OFFER_OFFERED, IPVS_OFFER_DISABLED, true, true, true},
        {IPVS_OFFER_OFFERED, IPVS_OFFER_WAITING, false, true, true},
        {IPVS_OFFER_OFFERED, IPVS_OFFER_WAITING, true, false, true},
        {IPVS_OFFER_NO_REAL_SERVER, IPVS_OFFER_WAITING, false, false, true},
        {IPVS_OFFER_NO_REAL_SERVER, IPVS_OFFER_OFFERED, true, true, true},
        {IPVS_OFFER_NO_REAL_SERVER, IPVS_OFFER_DISABLED, false, false, false},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct ipvs_book book = {0};
        struct ipvs_offer *first = enter(&book, "a", ADDRESS, "");
        ipvs_book_vote(&book, first, cases[i].first);
        ipvs_book_vote(
            &book, enter(&book, "b", ADDRESS, cases[i].required ? "<required>true</required>" : ""),
            cases[i].second);
        struct ipvs_book_route *route = first->claims->route;
        assert_int_equal(book.routes.count, 1);
        assert_int_equal(ipvs_book_wants(route), cases[i].comes);
        route->held = true;
        assert_int_equal(ipvs_book_wants(route), cases[i].stays);
        ipvs_book_clear(&book);
    }
}

static void a_new_range_changes_only_the_routes_that_differ(void **state)
{
#define RANGE(length)                                                                              \
    "<member><name>m</name><address>10.0.0.0</address><prefix-length>" length                      \
    "</prefix-length><port>80</port></member>"
    struct ipvs_book book = {0};
    size_t routes;
    ipvs_book_vote(&book, enter(&book, "a", RANGE("22"), ""), IPVS_OFFER_OFFERED);
    assert_int_equal(carry_out(&book), 1024);
    struct ipvs_offer *offer = enter(&book, "a", RANGE("23"), "");
    assert_int_equal(carry_out(&book), 512);
    offer->claims[7].locality = IPVS_LOCALITY_ELSEWHERE;
    ipvs_book_vote(&book, offer, IPVS_OFFER_OFFERED);
    assert_int_equal(carry_out(&book), 1);
    assert_int_equal(ipvs_book_outcome(offer, &routes), IPVS_OFFER_ADDRESS_ABSENT);
    assert_int_equal(routes, 511);
    ipvs_book_remove(&book, offer);
    assert_int_equal(carry_out(&book), 511);
    assert_int_equal(book.routes.count, 0);
    ipvs_book_clear(&book);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(votes_decide_on_a_shared_address),
        cmocka_unit_test(a_new_range_changes_only_the_routes_that_differ),
    };
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
