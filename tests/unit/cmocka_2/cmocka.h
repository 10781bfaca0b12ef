/*
 * cmocka 2 for tests that are written for 1.1, which lacks the successors of its deprecated macros.
 */
#define CMOCKA_DISABLE_DEPRECATION_WARNINGS
#include_next <cmocka.h>

/* Tests have functions of this name. */
#undef stop
