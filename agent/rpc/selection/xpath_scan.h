/*
 * What the tokens of an XPath expression say before it is evaluated. A pure function; any thread.
 */
#ifndef NORIA_RPC_XPATH_SCAN_H
#define NORIA_RPC_XPATH_SCAN_H

#include <stdbool.h>

#include "base/text.h"

/** Facts about an expression. */
struct xpath_facts {
    const char *refusal; /**< Why libyang must not evaluate it, or NULL. Static. */
    bool may_give_root;  /**< The root may be among its results. */
};

/**
 * Read an expression, which need not be valid.
 * @param[out] plain Gets the expression as libyang needs it; may be NULL. Outside of predicates,
 *        relative paths begin at the root, and a last step text() gives the leaf of the text.
 */
struct xpath_facts xpath_scan(const char *expression, struct text *plain);

#endif
