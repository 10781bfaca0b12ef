/*
 * libyang_parse_data() gives the same as libyang's own parser, whatever the order of the elements.
 */
#include "given.h"

#include "agent/schema/libyang.h"

#include <cmocka.h>

#define ELEMENTS 6

/* The same nodes in the same order, and libyang's searches find the same. */
static void assert_same(const struct lyd_node *node, const struct lyd_node *wanted)
{
    for (; node && wanted; node = node->next, wanted = wanted->next) {
        struct lyd_node *found;
        assert_ptr_equal(node->schema, wanted->schema);
        assert_int_equal(node->flags, wanted->flags);
        assert_int_equal(lyd_compare_single(node, wanted, 0), LY_SUCCESS);
        assert_int_equal(lyd_find_sibling_first(node, node, &found), LY_SUCCESS);
        assert_int_equal(lyd_find_sibling_val(node, node->schema, NULL, 0, &found), LY_SUCCESS);
        assert_true(!found->prev->next || found->prev->schema != node->schema);
        assert_same(lyd_child(node), lyd_child(wanted));
    }
    assert_true(!node && !wanted);
}

/* Return whether a virtual server with these elements is accepted. */
static bool compare(const char *const elements[ELEMENTS])
{
    struct lyd_node *tree = NULL, *wanted = NULL;
    char xml[2048], *end = stpcpy(xml, SERVERS "<virtual-server>");
    for (size_t i = 0; i < ELEMENTS; i++)
        end = stpcpy(end, elements[i]);
    stpcpy(end, "</virtual-server>" END);
    const LY_ERR result = lyd_parse_data_mem(schema->ctx, xml, LYD_XML,
                                             LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &wanted);
    assert_int_equal(libyang_parse_data(schema->ctx, xml, &tree), result);
    assert_same(tree, wanted);
    lyd_free_all(tree);
    lyd_free_all(wanted);
    ly_err_clean(schema->ctx, NULL);
    return !result;
}

/* Compare each order of the elements from `first` on. Return how many were accepted. */
static unsigned compare_orders(const char *elements[ELEMENTS], size_t first)
{
    unsigned accepted = first == ELEMENTS && compare(elements);
    for (size_t i = first; i < ELEMENTS; i++) {
        const char *moved = elements[i];
        elements[i] = elements[first];
        elements[first] = moved;
        accepted += compare_orders(elements, first + 1);
        elements[first] = elements[i];
        elements[i] = moved;
    }
    return accepted;
}

static void leaves_and_lists_come_in_any_order(void **state)
{
    static const char disordered[] =
        "<real-server><address>10.0.0.2</address><port>80</port><lower-threshold>1"
        "</lower-threshold><upper-threshold>2</upper-threshold><weight>3</weight></real-server>";
    const char *elements[ELEMENTS] = {
        "<name>web</name>",
        "<port>80</port><address>192.0.2.1</address>",
        "<description>shop</description><tunnel/>",
        disordered,
        "<real-server><address>10.0.0.1</address><port>80</port></real-server>",
        "<extra-port>82</extra-port><extra-port>81</extra-port>"};
    assert_int_equal(compare_orders(elements, 0), 720);
}

static void repeated_leaves_are_kept_for_the_validation(void **state)
{
    const char *elements[ELEMENTS] = {"<name>web</name>",
                                      "<description>a</description>",
                                      "<description>b</description>",
                                      "<firewall-mark>1</firewall-mark>",
                                      "<address>192.0.2.1</address>",
                                      "<scheduler>rr</scheduler>"};
    assert_int_equal(compare_orders(elements, 0), 720);
}

static void keys_in_the_wrong_order_are_refused(void **state)
{
    const char *const elements[ELEMENTS] = {"<name>web</name>",
                                            "<real-server>",
                                            "<weight>1</weight>",
                                            "<port>80</port>",
                                            "<address>10.0.0.1</address>",
                                            "</real-server>"};
    assert_false(compare(elements));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(leaves_and_lists_come_in_any_order),
        cmocka_unit_test(repeated_leaves_are_kept_for_the_validation),
        cmocka_unit_test(keys_in_the_wrong_order_are_refused)};
    return cmocka_run_group_tests(tests, given_schema, forget_schema);
}
