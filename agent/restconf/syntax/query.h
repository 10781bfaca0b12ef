/*
 * Query parameters (RFC 8040, 4.8; RFC 8527, 3.2.2). Pure.
 */
#ifndef NORIA_RESTCONF_QUERY_H
#define NORIA_RESTCONF_QUERY_H

#include <stdbool.h>

#include "base/outcome.h"

/** The parameters that the server has. */
enum parameter {
    QUERY_CONTENT,
    QUERY_DEPTH,
    QUERY_FIELDS,
    QUERY_WITH_DEFAULTS,
    QUERY_WITH_ORIGIN,
    QUERY_INSERT,
    QUERY_POINT,
    QUERY_PARAMETERS,
};

/** A parameter in a set of them. */
#define QUERY_BIT(PARAMETER) (1U << (PARAMETER))

/** What a parameter is. */
struct parameter_kind {
    const char *name;
    const char *values[5]; /**< The allowed values, ended by NULL; empty: no fixed set. */
};

/** By enum parameter. */
extern const struct parameter_kind query_parameters[QUERY_PARAMETERS];

/** A query. */
struct query {
    const char *values[QUERY_PARAMETERS]; /**< Decoded; NULL: not given. Borrowed from the text. */
    uint32_t depth;                       /**< 0: unbounded. */
};

/**
 * Read what follows "?".
 * @param text Is changed. May be NULL.
 * @param allowed The parameters that the method and the resource take, by QUERY_BIT().
 * @return REFUSED, invalid-value, for a parameter that is unknown, repeated, misplaced or wrong.
 */
enum outcome query_read(char *text, unsigned allowed, struct query *query, struct error *err);

/** Whether a text is among the values of a parameter. */
bool query_has_value(enum parameter parameter, const char *value);

#endif
